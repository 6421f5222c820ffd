package dev.dcore.kernel.resources;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.identity.Metadata;

/// A stored record with which a member offers to own resources (units of work, such as shards) of
/// one type.
///
/// @param id the member's name and its session's lease id, separated by `~`. It changes with each
///   restart
/// @param name the member's name
/// @param capacity the maximum total weight of the member's resources; 0 for no limit
/// @param draining whether the member is giving up its resources and accepts no new ones
/// @param writes a counter that the member increments to cancel its in-flight writes that assign
///   resources to owners. Those writes are conditional on this record being unchanged, so they then
///   fail
@Api
public record Host(
    String id, String name, Metadata tags, long capacity, boolean draining, long writes) {
  public Host {
    if (capacity < 0) {
      throw new IllegalArgumentException("the capacity must be 0 or more");
    }
  }

  /// Extracts the member's name from a host id.
  public static String nameOf(String id) {
    return id.substring(0, Math.max(0, id.lastIndexOf('~')));
  }
}
