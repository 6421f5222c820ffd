package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.testing.ProjectRoot;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The table of [FixedMutants] covers every checker, and names only what exists.
final class FixedMutantsTest {
  private static final List<String> MODULES = List.of("sim/engine/", "sim/scenarios/", "kernel/");

  @Test
  void everyCheckerHasARow() throws IOException {
    List<String> checkers =
        new ArrayList<>(classes("src/main/java/dev/dcore/sim", "\\w+Check(er)?"));
    assertFalse(checkers.isEmpty());
    checkers.addAll(classes("src/test/java/dev/dcore/sim/coordinators", "\\w+Checker"));

    checkers.removeAll(FixedMutants.ROWS.stream().map(FixedMutants.Row::checker).toList());

    assertEquals(List.of(), checkers, "give each a mutant in " + FixedMutants.FILE);
  }

  @Test
  void everyRowNamesAClass() throws IOException {
    List<String> named = new ArrayList<>();
    FixedMutants.ROWS.forEach(row -> named.add(row.checker()));

    named.removeAll(classes("src/main/java/dev/dcore/sim", "\\w+"));
    named.removeAll(classes("src/test/java", "\\w+"));

    assertEquals(List.of(), named, FixedMutants.FILE + " names classes that do not exist");
  }

  @Test
  void everyRowNamesExactlyOneMutant() throws Exception {
    List<String> names = all().stream().map(Mutant::name).toList();

    for (FixedMutants.Row row : FixedMutants.ROWS) {
      assertEquals(1, Collections.frequency(names, row.mutant()), "mutants named " + row.mutant());
    }
  }

  /// Otherwise a misspelt option would pass without running a mutant.
  @Test
  void someMutantIsTried() throws Exception {
    assertFalse(Zoo.tried(all()).isEmpty(), "-D" + Zoo.PROPERTY + " matches no mutant");
  }

  /// The mutants of the searches, and those in the constants of this package.
  private static List<Mutant> all() throws IOException, ReflectiveOperationException {
    Set<Mutant> constants = new LinkedHashSet<>();
    for (String name : classes("src/test/java/dev/dcore/sim/mutants", "\\w+Mutants(Test)?")) {
      for (Field field : Class.forName("dev.dcore.sim.mutants." + name).getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers())) {
          field.setAccessible(true);
          Object value = field.get(null);
          Stream<?> values = value instanceof List<?> list ? list.stream() : Stream.of(value);
          values.filter(Mutant.class::isInstance).map(Mutant.class::cast).forEach(constants::add);
        }
      }
    }
    List<Mutant> all = new ArrayList<>(constants);
    SearchedMutantsTest.all().forEach(planted -> all.add(planted.mutant()));
    return all;
  }

  /// The simple names of the top-level classes below a directory of each module that match a
  /// pattern.
  private static List<String> classes(String directory, String pattern) throws IOException {
    List<String> names = new ArrayList<>();
    for (String module : MODULES) {
      Path root = ProjectRoot.find().resolve(module + directory);
      try (Stream<Path> files = Files.exists(root) ? Files.walk(root) : Stream.empty()) {
        files
            .map(file -> file.getFileName().toString())
            .filter(name -> name.matches(pattern + "\\.java"))
            .map(name -> name.substring(0, name.indexOf('.')))
            .sorted()
            .forEach(names::add);
      }
    }
    return names;
  }
}
