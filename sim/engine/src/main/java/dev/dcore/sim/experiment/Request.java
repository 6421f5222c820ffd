package dev.dcore.sim.experiment;

import dev.dcore.kernel.annotations.Api;

/// A read or a write of one register. Every register initially holds 0.
///
/// @param key the register's number, starting at 0. In a skewed workload, lower numbers are
///   requested more often
/// @param value the value to write, or 0 for a read. No two writes of a run have the same value
@Api
public record Request(long key, long value) {
  /// Returns whether this request is a read.
  public boolean isRead() {
    return value == 0;
  }
}
