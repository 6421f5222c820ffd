package dev.dcore.sim.script;

import dev.dcore.kernel.annotations.Internal;
import java.util.List;

/// A scenario in text form: a list of directives, each followed by its output.
///
/// ```text
/// # n3 is killed, and the others notice.
/// kill n3
/// ----
/// ok
///
/// await all see n3 dead within 30s
/// ----
///   12.345 n1 member-suspected member=n3 incarnation=16777216 accuser=n1
///   ...
/// ```
///
/// A blank line ends a directive's output. A directive whose output is not known yet can stand
/// alone. [Directive] lists all directives.
///
/// @param blocks the directives with their output, in order
@Internal
public record Script(List<Block> blocks) {
  static final String SEPARATOR = "----";

  /// One directive with its comments and output.
  ///
  /// @param comments the comment lines above the directive, including their `#` and any blank lines
  ///   after them
  /// @param directive the line with the command, such as `kill n3`
  /// @param output the lines that the directive prints
  public record Block(List<String> comments, String directive, List<String> output) {
    public Block {
      comments = List.copyOf(comments);
      output = List.copyOf(output);
    }

    // Returns a copy with these lines as its output.
    Block withOutput(List<String> lines) {
      return new Block(comments, directive, lines);
    }

    /// Returns the part of the output that is the same on real and simulated nodes, and for every
    /// seed: the store's responses. It omits trace events and lines such as `@leader is n1`.
    public List<String> answer() {
      return Directive.of(directive).printsStoreResponse()
          ? output.stream().filter(line -> !line.startsWith(" ") && !line.startsWith("@")).toList()
          : List.of();
    }
  }

  public Script {
    blocks = List.copyOf(blocks);
  }

  public static Script parse(String text) {
    return new ScriptFile(text).script();
  }

  /// Returns the script in the format that [#parse] reads.
  public String text() {
    StringBuilder text = new StringBuilder();
    for (Block block : blocks) {
      block.comments.forEach(line -> text.append(line).append('\n'));
      text.append(block.directive).append('\n').append(SEPARATOR).append('\n');
      block.output.forEach(line -> text.append(line).append('\n'));
      text.append('\n');
    }
    return text.toString();
  }

  /// Runs the whole script against `world`, which is a real or simulated cluster.
  ///
  /// @return a copy of this script with the actual output of each directive
  /// @throws ScriptFailed if an awaited condition is not met
  public Script run(World world) {
    ScriptRun run = new ScriptRun(world);
    return new Script(
        blocks.stream().map(block -> block.withOutput(run.perform(block.directive))).toList());
  }
}
