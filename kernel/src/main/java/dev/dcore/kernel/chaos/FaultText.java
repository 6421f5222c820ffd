package dev.dcore.kernel.chaos;

import dev.dcore.kernel.internal.base.TypedSpan;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the text form of a [Fault], such as `net n2->n3 --delay 200ms`.
final class FaultText {
  private static final String ARROW = "->";
  private static final Pattern PERCENT = Pattern.compile("(\\d{1,3}(?:\\.\\d{1,6})?)%");

  private final List<String> words;

  private FaultText(List<String> words) {
    this.words = words;
  }

  static Fault parse(String text) {
    String normalized = text.strip().replaceAll("\\s+%", "%");
    List<String> words = new ArrayList<>(Arrays.asList(normalized.split("\\s+", -1)));
    String kind = words.removeFirst();
    FaultText parser = new FaultText(words);
    Fault fault =
        switch (kind) {
          case "partition" -> parser.partition();
          case "net" -> parser.net();
          case "disk" -> parser.disk();
          case "pause" -> new Fault.Pause(parser.next("the member to pause"));
          case "kill" -> new Fault.Kill(parser.next("the member to kill"));
          default ->
              throw new IllegalArgumentException(
                  "a fault must be partition, net, disk, pause or kill, not \"" + kind + "\"");
        };
    if (!words.isEmpty()) {
      throw new IllegalArgumentException("unexpected argument \"" + words.getFirst() + "\"");
    }
    return fault;
  }

  private String next(String what) {
    if (words.isEmpty()) {
      throw new IllegalArgumentException("specify " + what);
    }
    return words.removeFirst();
  }

  private Fault partition() {
    String sidesText = String.join(" ", words);
    words.clear();
    List<Set<String>> sides = new ArrayList<>();
    for (String side : sidesText.split("/", -1)) {
      sides.add(names(side));
    }
    return new Fault.Partition(sides);
  }

  private Fault net() {
    StringBuilder linkText = new StringBuilder(next("the link, like n2->n3"));
    while (!words.isEmpty() && !words.getFirst().startsWith("--")) {
      linkText.append(words.removeFirst()); // Allow spaces, as in `n2 -> n3`.
    }
    String link = linkText.toString();
    int arrow = link.indexOf(ARROW);
    if (arrow < 0) {
      throw new IllegalArgumentException(
          "expected a link like n2->n3 (in quotes, because > is a shell redirection), not \""
              + link
              + "\"");
    }
    Link impairment =
        new Link(
            parseDuration(option("--delay")),
            parseDuration(option("--jitter")),
            parsePercentage(option("--drop")));
    return new Fault.Net(
        names(link.substring(0, arrow)), names(link.substring(arrow + ARROW.length())), impairment);
  }

  private Fault disk() {
    String victim = next("the member whose disk is affected");
    String impairment = next("the disk fault: --slow TIME, --full or --fail-sync");
    return switch (impairment) {
      case "--slow" ->
          new Fault.SlowDisk(victim, parseDuration(next("the added latency, like 500ms")));
      case "--full" -> new Fault.FullDisk(victim);
      case "--fail-sync" -> new Fault.FailingDisk(victim);
      default ->
          throw new IllegalArgumentException(
              "a disk fault must be --slow TIME, --full or --fail-sync, not " + impairment);
    };
  }

  /// Consumes an option and returns its value, or an empty string if it is absent.
  private String option(String name) {
    int index = words.indexOf(name);
    if (index < 0) {
      return "";
    }
    words.remove(index);
    if (index == words.size()) {
      throw new IllegalArgumentException(name + " needs a value");
    }
    return words.remove(index);
  }

  private static Set<String> names(String text) {
    Set<String> names = new TreeSet<>();
    for (String name : text.split("[,\\s]+", -1)) {
      if (!name.isEmpty()) {
        names.add(name);
      }
    }
    return names;
  }

  private static Duration parseDuration(String text) {
    return text.isEmpty()
        ? Duration.ZERO
        : TypedSpan.duration(text)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "expected a duration like 200ms or 2s, not \"" + text + "\""));
  }

  private static double parsePercentage(String text) {
    if (text.isEmpty()) {
      return 0;
    }
    Matcher percent = PERCENT.matcher(text);
    if (!percent.matches()) {
      throw new IllegalArgumentException("expected a percentage like 5%, not \"" + text + "\"");
    }
    return new BigDecimal(percent.group(1)).movePointLeft(2).doubleValue();
  }
}
