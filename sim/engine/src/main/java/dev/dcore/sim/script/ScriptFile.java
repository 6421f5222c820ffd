package dev.dcore.sim.script;

import dev.dcore.kernel.annotations.Internal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A simulation script that was read from a file. A script is a list of *blocks*. Each block is a
/// *directive*, such as `kill n3`, followed by its expected output. Errors are reported with their
/// line numbers.
@Internal
public final class ScriptFile {
  /// The one-based line number of each block's directive.
  private final List<Integer> directiveLineNumbers = new ArrayList<>();

  /// The comment lines since the last directive. After parsing, these are the comments at the end
  /// of the file.
  private final List<String> comments = new ArrayList<>();

  private final Script script;
  private final String lineEnd;

  public ScriptFile(String text) {
    lineEnd = text.contains("\r\n") ? "\r\n" : "\n";
    script = new Script(blocks(text.lines().toList()));
  }

  private List<Script.Block> blocks(List<String> text) {
    List<Script.Block> blocks = new ArrayList<>();
    int i = 0;
    while (i < text.size()) {
      String line = text.get(i++).strip();
      if (line.startsWith("#") || (line.isEmpty() && !comments.isEmpty())) {
        comments.add(line);
      } else if (!line.isEmpty()) {
        directiveLineNumbers.add(i);
        List<String> output = new ArrayList<>();
        if (i < text.size() && text.get(i).stripTrailing().equals(Script.SEPARATOR)) {
          i++;
          while (i < text.size() && !text.get(i).isBlank()) {
            output.add(validateOutputLine(text.get(i++), i));
          }
        }
        blocks.add(new Script.Block(comments, line, output));
        comments.clear();
      }
    }
    return blocks;
  }

  /// Validates a line of expected output. It rejects a comment or a directive, which would be lost
  /// when the output is regenerated.
  private static String validateOutputLine(String text, int line) {
    if (text.startsWith("# ") || Directive.isDirectiveWithArguments(text)) {
      throw new ScriptFailed(
          line, "\"" + text.strip() + "\" is inside an output block: leave a blank line before it");
    }
    return text.stripTrailing();
  }

  public Script script() {
    return script;
  }

  /// Returns the one-based line number of a block's directive.
  public int line(int block) {
    return directiveLineNumbers.get(block);
  }

  /// Runs the whole script like [Script#run], and reports the line of any failure.
  ///
  /// @param onBlockRun receives each block with its output as soon as the block has run
  public Script run(World world, Consumer<Script.Block> onBlockRun) {
    ScriptRun run = new ScriptRun(world);
    List<Script.Block> blocks = new ArrayList<>();
    for (int i = 0; i < directiveLineNumbers.size(); i++) {
      Script.Block block = script.blocks().get(i);
      try {
        blocks.add(block.withOutput(run.perform(block.directive())));
      } catch (ScriptFailed e) {
        throw new ScriptFailed(line(i), e);
      } catch (IllegalArgumentException e) {
        // The node rejected an argument of the directive, for example a tag beyond the limit.
        throw new ScriptFailed(line(i), String.valueOf(e.getMessage()));
      }
      onBlockRun.accept(blocks.getLast());
    }
    return new Script(blocks);
  }

  /// Returns the file's content with its expected output replaced.
  ///
  /// @param output the result of running this file's script
  public byte[] with(Script output) {
    String trailingComments = String.join("\n", comments);
    return (output.text() + trailingComments + (trailingComments.isEmpty() ? "" : "\n"))
        .replace("\n", lineEnd)
        .getBytes(StandardCharsets.UTF_8);
  }
}
