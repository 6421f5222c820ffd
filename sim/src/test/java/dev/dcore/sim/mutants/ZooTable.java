package dev.dcore.sim.mutants;

import dev.dcore.kernel.testing.ProjectRoot;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// A page in `sim/mutants` that shows how many seeds it takes to find each mutant of a zoo.
///
/// @param file from the project's root
/// @param test that writes it
/// @param head what it begins with
/// @param sorts the runs that look for the mistakes, each a column
/// @param tail what it ends with, or empty
record ZooTable(String file, Class<?> test, String head, List<Sort> sorts, String tail) {
  /// So many find all mistakes in the log and in the store.
  static final int SEEDS = 200;

  private static final int SEEN_MAX = 120;

  /// @param name of the column
  /// @param seeds that are tried at most
  record Sort(String name, Class<? extends LongFunction<List<String>>> run, int seeds) {}

  /// Writes it anew when the build is asked to rewrite golden files.
  void rewriteIfAsked(List<Mutant> mutants) {
    if ("rewrite".equals(System.getProperty("dcore.golden"))) {
      try {
        Files.writeString(path(), of(mutants));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  String read() {
    try {
      return Files.readString(path());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The mistakes that it tells of, in their order.
  List<String> told() {
    return read()
        .lines()
        .filter(line -> line.startsWith("| `"))
        .map(line -> line.substring(3, line.indexOf('`', 3)))
        .toList();
  }

  /// Says where the page comes from.
  String written() {
    return "Written by `./dcore test -Ddcore.golden=rewrite -pl kernel,sim -Dtest="
        + test.getSimpleName()
        + "`; not to be edited.";
  }

  private Path path() {
    return ProjectRoot.find().resolve(file);
  }

  private String of(List<Mutant> mutants) {
    List<String> columns = new ArrayList<>(List.of("mistake"));
    sorts.forEach(sort -> columns.add(sort.name()));
    columns.add("the first thing seen");
    List<Long> places = ParallelSeeds.range(0, mutants.size());
    return head
        + "\n"
        + written()
        + "\n\n"
        + line(columns)
        + "|---".repeat(columns.size())
        + "|\n"
        + String.join("", ParallelSeeds.run(places, place -> row(mutants.get((int) place))))
        + (tail.isEmpty() ? "" : "\n" + tail);
  }

  private String row(Mutant mutant) {
    List<String> cells = new ArrayList<>(List.of("`" + mutant.name() + "`"));
    String seen = "-";
    for (Sort sort : sorts) {
      Zoo.@Nullable Killed killed =
          Zoo.hunt(mutant, sort.run(), ParallelSeeds.range(1, sort.seeds()));
      cells.add(killed == null ? ">" + sort.seeds() : String.valueOf(killed.seeds()));
      if (killed != null && seen.equals("-")) {
        seen = killed.violation().replaceFirst("^(at )?[0-9.]+ s:? ", "");
      }
    }
    String plain = seen.replace("|", "/").replace('\n', ' ');
    cells.add(plain.length() > SEEN_MAX ? plain.substring(0, SEEN_MAX) + "…" : plain);
    return line(cells);
  }

  private static String line(List<String> cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }
}
