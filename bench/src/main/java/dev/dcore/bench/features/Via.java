package dev.dcore.bench.features;

import java.util.Locale;

/// An interface through which a program uses the cluster.
enum Via {
  MEMBER,
  CLIENT,
  HTTP,
  COMMAND;

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
