package dev.dcore.node.internal.base;

/// Supports test fakes of the API's abstract classes, such as `Node`. A method that fakes need not
/// override has a default body that throws.
public final class Fakes {
  private Fakes() {}

  /// Returns the exception to throw when a method is called that the fake has not overridden.
  public static IllegalStateException notOverridden(Object fake) {
    return new IllegalStateException(fake.getClass().getName() + " does not override this method");
  }
}
