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

/// A page in `sim/mutants` that shows how many seeds it takes to detect each mutant in a set.
///
/// @param file the page's path, relative to the project root
/// @param test the test that writes the page
/// @param head the text before the table
/// @param sorts the kinds of run to try, one per column
/// @param tail the text after the table, or empty
record ZooTable(String file, Class<?> test, String head, List<Sort> sorts, String tail) {
  /// Enough seeds to detect all mutants of the log and the store.
  static final int SEEDS = 200;

  private static final int SEEN_MAX = 120;

  /// @param name the column heading
  /// @param seeds the maximum number of seeds to try
  record Sort(String name, Class<? extends LongFunction<List<String>>> run, int seeds) {}

  /// Regenerates the page if the build is asked to rewrite golden files.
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

  /// The names of the mutants that the page lists, in order.
  List<String> told() {
    return read()
        .lines()
        .filter(line -> line.startsWith("| `"))
        .map(line -> line.substring(3, line.indexOf('`', 3)))
        .toList();
  }

  /// The notice that says how the page is generated.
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
