package dev.dcore.node;

import java.time.Instant;

/// A message of a [KeptTopic].
///
/// @param number in its topic, from 1 on. After a restore the numbers jump above all earlier ones
/// @param time at which it was published
/// @param bytes as they were published
/// @param lost number of messages before it that the subscriber has not read, and that the topic no
///   longer keeps: those from `number - lost` to `number - 1`, unless a restore lies between
public record KeptMessage(long number, Instant time, byte[] bytes, long lost) {}
