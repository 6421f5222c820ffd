package dev.dcore.cli.sim.script;

import static dev.dcore.cli.sim.options.Usage.require;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Spelling;
import dev.dcore.cli.script.RealWorld;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.script.Directive;
import dev.dcore.sim.script.Script;
import dev.dcore.sim.script.ScriptFailed;
import dev.dcore.sim.script.ScriptFile;
import dev.dcore.sim.script.ShippedScripts;
import dev.dcore.sim.script.SimulatedWorld;
import dev.dcore.sim.script.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `dcore sim script`, which runs a script of directives against a cluster and compares
/// the results with the expected output in the script.
@Command(
    name = "script",
    description = {
      "Runs a script with one directive per line, such as `kill n1`.",
      "`dcore sim script list` lists all directives and the built-in scripts.",
      "Exits 1 if the results differ from those in the file."
    })
public final class ScriptCommand implements Callable<Integer> {
  private static final long SEED = 1;

  /// The size limit of a script file.
  private static final long BYTES_MAX = 16 << 20;

  @Mixin private Output output = new Output();

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      hideParamSyntax = true,
      description = "A script file, such as story.txt, or the name of a built-in script.")
  private @Nullable String scriptName;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description =
          "Random seed (default: 1). With any other seed, only the store's responses are compared.")
  private long seed = SEED;

  @Option(
      names = "--real",
      description =
          "Runs in real time with real sockets and files, and compares the store's responses.")
  private boolean real;

  @Option(names = "--write", description = "Writes the actual results to the script file.")
  private boolean write;

  private final List<Map<String, Object>> steps = new ArrayList<>();
  private boolean passed = true;
  private boolean compared;

  @Override
  public Integer call() throws CommandFailed {
    require(
        scriptName != null && !scriptName.isEmpty(),
        "name a script, such as story.txt; `dcore sim script list` shows more");
    String name = name();
    if (name.equals("list")) {
      System.out.print(output.json() ? Output.prettyJson(listAsJson()) + "\n" : list());
      return 0;
    }
    require(!write || !real, "--write records simulated results: leave out --real");
    require(!write || seed == SEED, "--write records the results of seed 1: leave out --seed");
    require(!real || seed == SEED, "--real has no seed: leave out --seed");
    ScriptFile script = parse(read());
    check(script);
    Script actual = run(script);
    if (write) {
      write(script.with(actual));
    }
    if (output.json()) {
      System.out.println(
          Output.prettyJson(
              new JsonObject()
                  .with("file", name)
                  .with("seed", seed)
                  .with("real", real)
                  .with("verdict", SimReport.verdict(passed))
                  .with("steps", steps)));
    } else if (passed && compared) {
      System.err.println("dcore: the results match " + name);
    } else if (!passed) {
      System.err.println("dcore: the results differ from " + name + " (- expected, + actual)");
    }
    return passed ? 0 : 1;
  }

  private String name() {
    return Objects.requireNonNull(scriptName);
  }

  private ScriptFile parse(byte[] text) throws CommandFailed {
    try {
      return new ScriptFile(TypedText.decode(text));
    } catch (TypedText.NotUtf8 e) {
      throw CommandFailed.usage(name() + ": " + e.getMessage());
    } catch (ScriptFailed e) {
      throw CommandFailed.usage(name() + ":" + e.line() + ": " + e.getMessage());
    }
  }

  private byte[] read() throws CommandFailed {
    String name = name();
    Path file = Path.of(name);
    Optional<byte[]> builtIn = Files.exists(file) ? Optional.empty() : ShippedScripts.read(name);
    if (builtIn.isPresent()) {
      require(
          !write,
          name + " is built in; `dcore sim script " + name + " > FILE` makes an editable copy");
      return builtIn.get();
    }
    if (!Files.exists(file)) {
      String hint = Spelling.suggestion(name, ShippedScripts.NAMES);
      throw new CommandFailed(
          "there is no file "
              + name
              + (hint.isEmpty() ? "; `dcore sim script list` shows the built-in scripts" : hint));
    }
    try {
      if (!Files.isRegularFile(file) || Files.size(file) > BYTES_MAX) {
        throw new CommandFailed(name + " must be a text file of at most 16 MiB");
      }
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new CommandFailed(name + " cannot be read: " + e, e);
    }
  }

  private void write(byte[] text) throws CommandFailed {
    String name = name();
    try {
      Files.write(Path.of(name), text);
      System.err.println("dcore: wrote the results to " + name);
    } catch (IOException e) {
      throw new CommandFailed(name + " cannot be written: " + e, e);
    }
  }

  /// Validates all directives before the first one runs.
  private void check(ScriptFile script) throws CommandFailed {
    List<Script.Block> blocks = script.script().blocks();
    require(!blocks.isEmpty(), name() + " has no directive; begin with `start n1 n2 n3`");
    for (int i = 0; i < blocks.size(); i++) {
      String line = blocks.get(i).directive();
      String where = name() + ":" + script.line(i) + ": ";
      try {
        boolean simulated = Directive.of(line).simulated();
        require(
            !real || !simulated,
            where + "\"" + line + "\" can only be done in the simulator: leave out --real");
      } catch (ScriptFailed e) {
        String word = line.split("\\s", 2)[0].toLowerCase(Locale.ROOT);
        List<String> known = Arrays.stream(Directive.values()).map(Directive::word).toList();
        String hint = known.contains(word) ? "" : Spelling.suggestion(word, known);
        throw CommandFailed.usage(where + e.getMessage() + hint);
      }
    }
  }

  private Script run(ScriptFile script) throws CommandFailed {
    try (World world = real ? new RealWorld() : new SimulatedWorld(seed)) {
      return script.run(
          world,
          block ->
              compareAndPrint(
                  script.line(steps.size()), expected(script).get(steps.size()), block));
    } catch (ScriptFailed e) {
      throw new CommandFailed(name() + ":" + e.line() + ": " + e.getMessage(), e);
    } catch (IOException e) {
      throw new CommandFailed("cannot create the nodes' data directory: " + e, e);
    }
  }

  private static List<Script.Block> expected(ScriptFile script) {
    return script.script().blocks();
  }

  private void compareAndPrint(int line, Script.Block expected, Script.Block block) {
    // The expected output was recorded in the simulator with the default seed. In any other run,
    // only the store's responses have to match.
    boolean compareFullOutput = !real && seed == SEED;
    List<String> difference =
        write || expected.output().isEmpty()
            ? List.of()
            : compareFullOutput
                ? Difference.of(expected.output(), block.output())
                : Difference.of(expected.answer(), block.answer());
    passed &= difference.isEmpty();
    compared |= !write && !expected.output().isEmpty();
    Map<String, Object> step = new LinkedHashMap<>();
    step.put("line", line);
    step.put("directive", block.directive());
    step.put("output", block.output());
    step.put("difference", difference);
    steps.add(step);
    if (!output.json()) {
      List<String> lines = difference.isEmpty() ? block.output() : difference;
      Script.Block each = new Script.Block(block.comments(), block.directive(), lines);
      System.out.print(ShownText.lines(new Script(List.of(each)).text()));
    }
  }

  private static JsonObject listAsJson() {
    Map<String, String> directives = new LinkedHashMap<>();
    Arrays.stream(Directive.values()).forEach(each -> directives.put(each.form(), each.does()));
    return new JsonObject().with("directives", directives).with("scripts", ShippedScripts.NAMES);
  }

  private static String list() {
    List<List<String>> rows =
        Arrays.stream(Directive.values())
            .map(each -> List.of(each.form(), each.does() + (each.simulated() ? " *" : "")))
            .toList();
    return Output.table(rows)
        + "* in the simulator only\n"
        + "N is a node name such as n1, or one of @leader, @follower, @awake and @gone. "
        + "@gone is the node most recently killed or paused.\n"
        + "Built-in scripts: "
        + String.join(", ", ShippedScripts.NAMES)
        + "\n";
  }
}
