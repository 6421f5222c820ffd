package dev.dcore.sim.campaign.suite;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.sim.base.Html;
import dev.dcore.sim.campaign.suite.Outcome.Treatment;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes the page that lists a module's findings. Surefire, Failsafe and their forks each run a
/// part of the tests, so a file beside the page keeps the latest outcome of each test.
final class Index {
  private static final String HEAD =
      """
      <!doctype html>
      <html lang="en">
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <title>Simulated tests</title>
      <style>
      :root { color-scheme: light dark; font: 0.9375rem/1.45 system-ui, sans-serif; }
      body { max-width: 64rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere; }
      h3 { font-size: inherit; margin-bottom: 0; }
      pre { white-space: pre-wrap; background: #8882; padding: 0.5rem; }
      </style>
      """;

  private Index() {}

  /// Returns the path of the page.
  ///
  /// @param isReplay whether the tests have run only one chosen seed
  static synchronized Path update(Path directory, Map<String, Outcome> latest, boolean isReplay)
      throws IOException {
    Files.createDirectories(directory);
    try (FileChannel file = FileChannel.open(directory.resolve("outcomes"), CREATE, READ, WRITE);
        FileLock _ = file.lock()) {
      Map<String, Outcome> outcomes = read(file);
      // A class or a method has an outcome of its own only until its tests run again.
      Outcome failed = Outcome.of(Treatment.FAILED_PLAINLY);
      for (String test : latest.keySet()) {
        Pattern.compile("[.$\\[]")
            .matcher(test)
            .results()
            .forEach(end -> outcomes.remove(test.substring(0, end.start()), failed));
      }
      latest.forEach(
          (test, it) ->
              outcomes.merge(test, it, isReplay ? Outcome::withReplay : (_, next) -> next));
      Properties encoded = new Properties();
      outcomes.forEach((test, outcome) -> encoded.setProperty(test, outcome.encode()));
      encoded.store(Channels.newOutputStream(file.truncate(0)), null);
      byte[] page = page(new Overview(outcomes)).getBytes(StandardCharsets.UTF_8);
      return Files.write(directory.resolve("index.html"), page);
    }
  }

  private static Map<String, Outcome> read(FileChannel file) throws IOException {
    Map<String, Outcome> outcomes = new TreeMap<>();
    try {
      Properties encoded = new Properties();
      encoded.load(Channels.newInputStream(file));
      encoded.forEach((test, text) -> outcomes.put("" + test, Outcome.decode("" + text)));
    } catch (IllegalArgumentException _) {
      outcomes.clear(); // A build was killed while it wrote the file.
    }
    return outcomes;
  }

  private static String page(Overview overview) {
    StringBuilder page = new StringBuilder(HEAD);
    page.append(element("h1", overview.findings())).append(element("p", overview.tests()));
    Set<String> acceptances = new LinkedHashSet<>();
    for (var section : overview.sections().entrySet()) {
      page.append(element("h2", section.getKey()));
      for (Map<String, Finding> byTest : section.getValue()) {
        page.append(describe(byTest));
        byTest.values().forEach(each -> acceptances.add(each.acceptance()));
      }
    }
    acceptances.remove("");
    if (!acceptances.isEmpty()) {
      page.append(
          element(
              "p",
              "To accept a finding, copy its line to "
                  + Accepted.FILE
                  + ". A line with \"flaky:\" hides all simulated failures of its test, so use it only if the test is at fault."));
      page.append(element("pre", String.join("\n", acceptances) + "\n"));
    }
    page.append(
        section(
            "Failed in every simulated run",
            "These fail at the same line even without preemption, so they keep their plain verdict."
                + " Each run has one test alone: if it needs an earlier one, that is the cause.",
            overview.with(Treatment.ALWAYS_FAILS)));
    page.append(
        section(
            "Ran only outside the simulator",
            "The simulator has refused these, or has not finished them.",
            overview.with(Treatment.OUTSIDE)));
    String named = Accepted.FILE + " names these.";
    page.append(section("Accepted as flaky", named, overview.with(Treatment.FLAKY)));
    page.append(section("Left out", named, overview.with(Treatment.SKIPPED)));
    page.append(
        section("Got no seed", "Other shards have their seeds.", overview.with(Treatment.NO_SEED)));
    return page.append(warnings(overview.withWarnings())).append("</html>\n").toString();
  }

  /// Lists each warning once, with its tests.
  private static String warnings(Map<String, Outcome> outcomes) {
    Map<String, Set<String>> tests = new TreeMap<>();
    outcomes.forEach(
        (test, outcome) ->
            outcome
                .notes()
                .forEach(it -> tests.computeIfAbsent(it, _ -> new TreeSet<>()).add(test)));
    StringBuilder section =
        new StringBuilder(element("h2", "Warnings") + element("p", "These could hide a bug."));
    tests.forEach((warning, names) -> section.append(element("h3", warning)).append(list(names)));
    return tests.isEmpty() ? "" : section.toString();
  }

  private static Finding reported(Map<String, Finding> byTest) {
    return byTest.values().stream()
        .min(Comparator.comparing(each -> each.report().isEmpty()))
        .orElseThrow();
  }

  private static String describe(Map<String, Finding> byTest) {
    Finding finding = reported(byTest);
    String title = Html.escape(finding.title());
    return (finding.report().isEmpty()
            ? "<h3>" + title + "</h3>\n"
            : "<h3><a href=\"%s\">%s</a></h3>\n".formatted(Html.escape(finding.report()), title))
        + list(byTest.keySet())
        + element("pre", finding.replay());
  }

  private static String section(String heading, String advice, Map<String, Outcome> tests) {
    List<String> lines =
        tests.entrySet().stream()
            .map(it -> (it.getKey() + ": " + it.getValue().note()).replaceFirst(": $", ""))
            .toList();
    return lines.isEmpty() ? "" : element("h2", heading) + element("p", advice) + list(lines);
  }

  private static String list(Collection<String> lines) {
    return lines.stream()
        .map(each -> element("li", each))
        .collect(Collectors.joining("", "<ul>\n", "</ul>\n"));
  }

  private static String element(String name, String text) {
    return "<" + name + ">" + Html.escape(text) + "</" + name + ">\n";
  }
}
