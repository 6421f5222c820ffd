package dev.dcore.io.persistence;

import dev.dcore.kernel.annotations.Api;
import java.util.concurrent.CompletableFuture;

/// The result of an append to a [WriteAheadLog].
///
/// Callbacks on `durable` run on a virtual thread, one at a time, in log order. They may block, but
/// that delays the callbacks of later records. A callback that is added after that thread has
/// finished with this record runs immediately on the caller's thread.
///
/// @param sequence the record's position in the log, if the write succeeds
/// @param durable a future that completes when the record is as durable as the sync policy
///   requires. It fails with [LogUnavailable] if durability cannot be confirmed. Callers cannot
///   complete or cancel it
@Api
public record Appended(long sequence, CompletableFuture<Void> durable) {}
