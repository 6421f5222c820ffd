package dev.dcore.cli.sim.lessons;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.sim.source.ProtocolFile;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.CheckResult.Verdict.Violated;
import dev.dcore.sim.check.Effort;

/// Loads and model-checks protocols that are given as source text.
final class Searches {
  private Searches() {}

  static ProtocolFile load(String type, String source) throws CommandFailed {
    return (ProtocolFile) Lessons.load(type + ".java", source);
  }

  static CheckResult of(ProtocolFile file, Bounds bounds) throws CommandFailed {
    return file.check(bounds, Effort.DEFAULT, _ -> {});
  }

  static Violated violation(ProtocolFile file, Bounds bounds) throws CommandFailed {
    CheckResult result = of(file, bounds);
    return assertInstanceOf(Violated.class, result.verdict(), result::toString);
  }
}
