package dev.dcore.sim.loading;

/// A callback that wraps the user's code, for example by calling it through reflection. The class
/// file of such a callback does not refer to the user's classes, so the simulator needs this
/// interface to find them.
public interface Delegating {
  /// Returns the user's class that this callback invokes.
  Class<?> target();

  /// Returns the class that contains the user's code for this callback.
  static Class<?> originOf(Object callback) {
    return callback instanceof Delegating it ? it.target() : callback.getClass();
  }
}
