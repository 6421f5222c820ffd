package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.campaign.seeds.ShellWords;
import java.util.List;

/// How the user has started a campaign. Advice and replay commands must name the options that exist
/// there.
public enum Dialect {
  /// `dcore sim`, with options such as `--seed 7`.
  COMMAND,

  /// A test, with system properties such as `-Ddcore.seed=7`.
  JUNIT;

  /// Returns the name of one of the command's options, such as `timeout`, in this dialect.
  String option(String name) {
    return either("--" + name, name.equals("seed") ? "-Ddcore.seed" : "-Ddcore.seeds." + name);
  }

  /// Returns an option with its value.
  String option(String name, Object value) {
    return either(option(name) + " " + value, ShellWords.join(List.of(option(name) + "=" + value)));
  }

  /// Returns the text for this dialect.
  String either(String forCommand, String forJunit) {
    return this == COMMAND ? forCommand : forJunit;
  }
}
