package dev.dcore.node.internal.base;

import java.util.Objects;

/// The release that this code belongs to.
public final class Release {
  /// The version in the jar's manifest, or `unpackaged` outside a jar.
  public static final String VERSION =
      Objects.requireNonNullElse(
          Release.class.getPackage().getImplementationVersion(), "unpackaged");

  private Release() {}
}
