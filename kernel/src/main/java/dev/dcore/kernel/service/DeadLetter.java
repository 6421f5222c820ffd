package dev.dcore.kernel.service;

import dev.dcore.kernel.annotations.Api;

/// A message that its sender has stopped trying to deliver.
///
/// @param number the sequence number that the sender gave the message
/// @param to the receiver's name or id
/// @param name the message's type
/// @param unsure whether the message may have been handled after all. This is true if it was sent
///   and the receiver has not reported the outcome
@Api
public record DeadLetter(
    long number,
    String channel,
    String to,
    String name,
    byte[] body,
    String reason,
    boolean unsure) {}
