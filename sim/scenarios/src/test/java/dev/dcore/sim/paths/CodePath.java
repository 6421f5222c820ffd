package dev.dcore.sim.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.internal.base.tracing.TraceText;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.testing.ProjectRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A golden file in `sim/paths` that traces one operation through the code and lists the methods to
/// read.
///
/// @param name the file name
/// @param header the text at the top of the file; each line starts with `#`
record CodePath(String name, String header) {
  /// The part of the header that all files share.
  static final String LEGEND =
      """
      #   input => Protocol.step     an input reaches a protocol
      #     effect -> method         what is to be done, and who does it
      #     * event field=value      what is told to whoever watches
      """;

  /// Formats an event as one line.
  ///
  /// @param nanos the time since the operation began
  static String line(long nanos, String node, TraceEvent event) {
    String text =
        switch (event) {
          case RuntimeTrace.Stepped(String protocol, String input) ->
              input + " => " + protocol + ".step";
          case RuntimeTrace.Routed(String effect, String to) -> "  " + effect + " -> " + to;
          default -> "  * " + TraceText.of(event);
        };
    return String.format(Locale.ROOT, "%6.3f ms %s  %s", nanos / 1e6, node, text);
  }

  /// Fails if the file differs from these lines. `-Ddcore.golden=rewrite` updates the file.
  void assertIs(List<String> lines) throws IOException {
    String now = header + "\n" + String.join("\n", lines) + "\n";
    if ("rewrite".equals(System.getProperty("dcore.golden"))) {
      Files.createDirectories(file().getParent());
      Files.writeString(file(), now);
    }
    assertEquals(
        read(), now, "to rewrite: ./dcore test -pl sim/scenarios -am -Ddcore.golden=rewrite");
  }

  void assertNamesOnlyMethodsThatExist() throws IOException {
    Map<String, String> sources = sources();
    List<MatchResult> names =
        Pattern.compile("(?<![-\\w])([A-Z]\\w+)\\.([a-z]\\w+)").matcher(read()).results().toList();

    assertFalse(names.isEmpty());
    List<String> missing = new ArrayList<>();
    for (MatchResult name : names) {
      String source = sources.getOrDefault(name.group(1), "");
      if (!Pattern.compile("\\b" + name.group(2) + "\\(").matcher(source).find()) {
        missing.add(name.group());
      }
    }
    assertEquals(List.of(), missing, "renamed? Write the new names into the test's header");
  }

  void assertNamesOnlyInputsAndEffectsThatExist() throws IOException {
    String all = String.join("\n", sources().values());
    List<String> missing = new ArrayList<>();
    read()
        .lines()
        .filter(line -> line.matches(" *\\d.*( => | -> ).*"))
        .map(line -> line.replaceFirst("^.*? ms n\\d +", "").replaceFirst(" (=>|->) .*", ""))
        .flatMap(line -> Stream.of(line.split(" ")))
        .filter(each -> !all.contains("record " + each + "("))
        .forEach(missing::add);

    assertEquals(List.of(), missing);
  }

  private Path file() {
    return ProjectRoot.find().resolve("sim/paths").resolve(name);
  }

  private String read() throws IOException {
    return Files.readString(file());
  }

  /// The source text of each class, by simple name.
  private static Map<String, String> sources() throws IOException {
    Map<String, String> sources = new TreeMap<>();
    for (String module : List.of("kernel", "node", "cli", "io")) {
      Path root = ProjectRoot.find().resolve(module + "/src/main/java");
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
          String name = file.getFileName().toString().replace(".java", "");
          sources.merge(name, Files.readString(file), String::concat);
        }
      }
    }
    return sources;
  }
}
