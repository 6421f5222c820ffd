package dev.dcore.kernel.released;

import dev.dcore.kernel.testing.ProjectRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The compatibility facts that programs rely on, grouped by subject: a type, a command or a route.
/// Thread-safe.
///
/// Each release's files are under `released/promises/VERSION` in the `checks` module. A file lists
/// each subject on its own line, followed by its facts on indented lines. With
/// `-Ddcore.release=VERSION`, the tests generate a new release's files from the current code.
public final class Promises {
  private static final Path RELEASES =
      ProjectRoot.find().resolve("checks/src/test/resources/released/promises");
  private static final String INDENT = "  ";

  private final SortedMap<String, SortedSet<String>> facts = new TreeMap<>();

  /// Returns the promises of every release that has this file, keyed by version.
  public static SortedMap<String, Promises> released(String file) throws IOException {
    SortedMap<String, Promises> releases = recorded(file);
    if (releases.isEmpty()) {
      throw new AssertionError("no release in " + RELEASES + " has " + file);
    }
    return releases;
  }

  /// Like [#released], but empty for a module that is newer than all releases.
  static SortedMap<String, Promises> recorded(String file) throws IOException {
    SortedMap<String, Promises> releases = new TreeMap<>();
    try (Stream<Path> versions = Files.list(RELEASES)) {
      for (Path version : versions.filter(each -> Files.exists(each.resolve(file))).toList()) {
        releases.put(
            version.getFileName().toString(), parse(Files.readAllLines(version.resolve(file))));
      }
    }
    return releases;
  }

  /// Returns the entries of a release's `withdrawn.txt`, which lists the promises that a later
  /// release dropped, and why.
  public static SortedSet<String> withdrawn(String version) throws IOException {
    Path file = RELEASES.resolve(version).resolve("withdrawn.txt");
    return parse(Files.exists(file) ? Files.readAllLines(file) : List.of()).subjects();
  }

  /// Returns the lines of `additions.txt`, which lists the exports added since the latest release.
  static List<String> additions() throws IOException {
    return List.copyOf(
        parse(Files.readAllLines(RELEASES.resolveSibling("additions.txt"))).subjects());
  }

  private static Promises parse(List<String> lines) {
    Promises promises = new Promises();
    String subject = "";
    for (String line : lines) {
      if (line.startsWith(INDENT)) {
        promises.add(subject, line.strip());
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        subject = line;
        promises.addAll(subject, List.of());
      }
    }
    return promises;
  }

  /// If `dcore.release` is set, records these promises for that release.
  ///
  /// @throws java.nio.file.FileAlreadyExistsException if that release already has the file
  public void recordIfAsked(String file) throws IOException {
    String version = System.getProperty("dcore.release");
    if (version != null) {
      Path directory = Files.createDirectories(RELEASES.resolve(version));
      Files.write(directory.resolve(file), lines(), StandardOpenOption.CREATE_NEW);
    }
  }

  public void add(String subject, String fact) {
    addAll(subject, List.of(fact));
  }

  public synchronized void addAll(String subject, Collection<String> more) {
    facts.computeIfAbsent(subject, _ -> new TreeSet<>()).addAll(more);
  }

  public synchronized SortedSet<String> subjects() {
    return new TreeSet<>(facts.keySet());
  }

  public synchronized Set<String> of(String subject) {
    return new TreeSet<>(facts.getOrDefault(subject, Collections.emptySortedSet()));
  }

  /// Returns the facts that `other` lacks, formatted as `SUBJECT: FACT`.
  public List<String> missingFrom(Promises other) {
    List<String> missing = new ArrayList<>();
    for (String subject : subjects()) {
      Set<String> kept = other.of(subject);
      of(subject).stream()
          .filter(fact -> !kept.contains(fact))
          .forEach(fact -> missing.add(subject + ": " + fact));
    }
    return missing;
  }

  private synchronized List<String> lines() {
    List<String> lines = new ArrayList<>();
    facts.forEach(
        (subject, ofSubject) -> {
          lines.add(subject);
          ofSubject.forEach(fact -> lines.add(INDENT + fact));
        });
    return lines;
  }
}
