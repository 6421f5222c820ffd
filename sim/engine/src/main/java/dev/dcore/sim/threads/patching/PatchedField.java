package dev.dcore.sim.threads.patching;

import java.util.List;

/// A static field whose reads and writes are patched, so that each simulated process has its own
/// value.
///
/// @param users the classes whose code uses the field
public record PatchedField(String name, List<String> users) {
  /// The field in which Netty stores why a native transport is unavailable. Several classes declare
  /// it, so `"Netty"` is only a placeholder for the key. The real classes are listed below.
  public static final PatchedField NATIVE_TRANSPORT =
      new PatchedField("UNAVAILABILITY_CAUSE", List.of("Netty"));

  /// The Netty classes that declare `UNAVAILABILITY_CAUSE`. They are matched by suffix, because
  /// libraries often relocate (shade) Netty into another package.
  private static final List<String> NATIVE_TRANSPORTS =
      List.of("/channel/epoll/Epoll", "/channel/kqueue/KQueue", "/channel/uring/IoUring");

  /// Returns a key that identifies this field among all patched fields.
  public String key() {
    return (users.getFirst() + '.' + name).intern();
  }

  static boolean isNativeTransport(String type) {
    for (String end : NATIVE_TRANSPORTS) {
      if (type.endsWith(end)) {
        return true;
      }
    }
    return false;
  }
}
