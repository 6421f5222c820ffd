package dev.dcore.cli.sim.lessons;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.sim.options.Usage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A protocol template for `dcore sim new`.
///
/// @param word the value of `--from` that selects this template
/// @param type the template's class name, which is also the base name of its resource file
public record Starter(String word, String type) {
  public static final List<Starter> ALL =
      List.of(
          new Starter("lease", "Lease"),
          new Starter("two-phase-commit", "TwoPhaseCommit"),
          new Starter("paxos", "Paxos"),
          new Starter("multi-paxos", "MultiPaxos"),
          new Starter("abd", "Abd"),
          new Starter("chain", "Chain"),
          new Starter("broadcast", "Broadcast"),
          new Starter("phi-accrual", "PhiAccrual"));

  public static Starter named(String word) throws CommandFailed {
    for (Starter each : ALL) {
      if (each.word.equalsIgnoreCase(word)) {
        return each;
      }
    }
    throw CommandFailed.unknown("protocol", word, ALL.stream().map(Starter::word).toList());
  }

  public String source() {
    try (InputStream in =
        Starter.class.getResourceAsStream("/dev/dcore/cli/sim/protocols/" + type + ".java.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the template " + type, e);
    }
  }

  /// Returns the source with its class renamed. Comments are left unchanged, because the old name
  /// may be part of a cited paper's title.
  ///
  /// @throws CommandFailed if the code already uses the name for another type
  public String source(String name) throws CommandFailed {
    String source = source();
    boolean namesType = Character.isUpperCase(name.charAt(0));
    Usage.require(
        name.equals(type) || !namesType || !inCode(name).matcher(source).find(),
        "the protocol already uses the name " + name + ": choose another, such as My" + name);
    return inCode(type).matcher(source).replaceAll(Matcher.quoteReplacement(name));
  }

  /// Returns a pattern that matches a whole word, except inside a `//` comment.
  private static Pattern inCode(String word) {
    return Pattern.compile("\\b" + Pattern.quote(word) + "\\b(?<!//.{0,200})");
  }
}
