package dev.dcore.sim.base;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Member;
import java.util.ServiceLoader;

/// A modular project opens its packages to `dev.dcore.sim`, but it is the engine's module that uses
/// reflection. Only `dev.dcore.sim` can pass that right on, so it provides this service.
public interface Openings {
  /// Opens the type's package to the engine, if it is open to the provider's module.
  void passOn(Class<?> type);

  /// As `setAccessible`, for a member of a user's class.
  static <M extends AccessibleObject & Member> void access(M member) {
    if (!member.trySetAccessible()) {
      ServiceLoader.load(Openings.class, Openings.class.getClassLoader())
          .forEach(provider -> provider.passOn(member.getDeclaringClass()));
      member.setAccessible(true);
    }
  }
}
