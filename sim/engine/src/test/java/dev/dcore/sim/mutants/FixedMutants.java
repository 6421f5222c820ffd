package dev.dcore.sim.mutants;

import dev.dcore.kernel.testing.ProjectRoot;
import java.util.List;

/// The table of the mutants that `check` runs.
final class FixedMutants {
  static final String FILE = "sim/mutants/fixed.txt";

  /// @param checker the simple name of the class that must kill the mutant
  /// @param message a part of the violation that this class reports
  record Row(String checker, String mutant, String message) {}

  static final List<Row> ROWS =
      MutantCompiler.read(ProjectRoot.find().resolve(FILE))
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(FixedMutants::row)
          .toList();

  private FixedMutants() {}

  static boolean contains(Mutant mutant) {
    return ROWS.stream().anyMatch(row -> row.mutant().equals(mutant.name()));
  }

  /// Whether this violation kills the mutant. Any violation kills a mutant without a row.
  static boolean kills(Mutant mutant, String violation) {
    return ROWS.stream()
        .filter(row -> row.mutant().equals(mutant.name()))
        .allMatch(row -> violation.contains(row.message()));
  }

  private static Row row(String line) {
    String[] cells = line.strip().split(" +", 3);
    if (cells.length < 3) {
      throw new AssertionError(FILE + " needs a checker, a mutant and a message in: " + line);
    }
    return new Row(cells[0], cells[1], cells[2]);
  }
}
