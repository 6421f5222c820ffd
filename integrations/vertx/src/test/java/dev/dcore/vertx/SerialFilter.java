package dev.dcore.vertx;

import java.io.ObjectInputFilter;

/// The JVM's filter for all tests of this module, since it can be set only once.
final class SerialFilter {
  private SerialFilter() {}

  static synchronized void install() {
    if (ObjectInputFilter.Config.getSerialFilter() == null) {
      ObjectInputFilter.Config.setSerialFilter(
          ObjectInputFilter.Config.createFilter(
              "dev.dcore.vertx.MapsTest$*;!dev.dcore.vertx.ValuesTest$Forbidden*"));
    }
  }
}
