package dev.dcore.checks.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.checks.architecture.fixture.Offenders;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the class files of all modules against the tables of allowed imports and the determinism
/// rules. Each rule is also tested on a fixture that violates it.
@Tag("static")
class ArchitectureTest {
  private static final List<ClassFacts> CLASSES = Project.mainClasses();

  /// The nested classes of [Offenders], keyed by the name of the rule that each violates.
  private static final Map<String, Class<?>> OFFENDERS =
      new TreeMap<>(
          Map.of(
              "thread", Offenders.StartsThread.class,
              "lock", Offenders.TakesLock.class,
              "socket", Offenders.OpensSocket.class,
              "file", Offenders.OpensFile.class,
              "clock", Offenders.ReadsClock.class,
              "randomness", Offenders.DrawsUnseeded.class,
              "hash order", Offenders.IteratesByHash.class,
              "inexact mathematics", Offenders.ComputesInexactly.class));

  static List<Rule> rules() {
    return Rule.ALL;
  }

  @Test
  void packagesUseOnlyWhatTheTableSays() {
    assertNone(PackageTable.parse(Project.table("packages.txt")).brokenBy(CLASSES));
  }

  @Test
  void modulesUseOnlyWhatTheTableSays() {
    assertNone(brokenModuleEdges(moduleTable(Project.table("modules.txt")), CLASSES));
  }

  @ParameterizedTest
  @MethodSource("rules")
  void noClassBreaksTheRule(Rule rule) {
    List<String> broken = new ArrayList<>();
    for (ClassFacts facts : CLASSES) {
      if (rule.modules().contains(facts.module())) {
        broken.addAll(rule.brokenBy(facts));
      }
    }
    assertNone(broken);
  }

  @ParameterizedTest
  @MethodSource("rules")
  void theRuleFailsForAClassThatBreaksIt(Rule rule) throws IOException {
    ClassFacts offender = facts("kernel", OFFENDERS.get(rule.name()));
    List<String> broken = rule.brokenBy(offender);
    assertEquals(
        Offenders.expectedUses(rule.name()),
        broken.size(),
        () -> "what was found: " + String.join("\n", broken));
    for (Rule other : Rule.ALL) {
      if (!other.equals(rule)) {
        assertEquals(List.of(), other.brokenBy(offender), "a fixture breaks one rule");
      }
    }
  }

  @Test
  void aSynchronizedMethodIsALockToo() throws IOException {
    Rule lock = Rule.ALL.stream().filter(rule -> rule.locks()).findFirst().orElseThrow();
    ClassFacts offender = facts("kernel", Offenders.Synchronized.class);
    assertEquals(1, lock.brokenBy(offender).size());
  }

  @Test
  void anEdgeThatIsNotInTheTableIsFound() throws IOException {
    ClassFacts test = facts("checks", ArchitectureTest.class);
    String user = "checks.architecture";
    String used = "checks.architecture.fixture";
    assertFound(
        "checks.architecture may not use checks.architecture.fixture",
        List.of(row(user, 1), row(used, 0)),
        test);
    assertFound("checks.architecture has no row", List.of(row(used, 0)), test);
    assertFound("gone.by has a row and no classes", List.of(row("gone.by", 1)), test);
    assertFound("which is in a higher layer", List.of(row(user, 0, used), row(used, 1)), test);
    assertFound("which has no row", List.of(row(user, 1, "checks.unknown")), test);
    assertFound("may not use " + used, List.of(row("checks.*", 0, "checks.*"), row(used, 1)), test);
  }

  @Test
  void aModuleEdgeThatIsNotInTheTableIsFound() throws IOException {
    ClassFacts test = facts("kernel", ArchitectureTest.class);
    assertFalse(
        brokenModuleEdges(moduleTable(List.of(List.of("checks"))), List.of(test)).isEmpty());
  }

  private static List<String> row(String name, int layer, String... uses) {
    return Stream.concat(Stream.of(name, Integer.toString(layer)), Stream.of(uses)).toList();
  }

  private static void assertFound(String problem, List<List<String>> table, ClassFacts facts) {
    List<String> broken = PackageTable.parse(table).brokenBy(List.of(facts));
    assertFalse(
        broken.stream().filter(each -> each.contains(problem)).toList().isEmpty(),
        () -> problem + " is not in " + broken);
  }

  private static SortedMap<String, List<String>> moduleTable(List<List<String>> rows) {
    SortedMap<String, List<String>> table = new TreeMap<>();
    rows.forEach(words -> table.put(words.getFirst(), words.subList(1, words.size())));
    return table;
  }

  private static List<String> brokenModuleEdges(
      SortedMap<String, List<String>> table, List<ClassFacts> classes) {
    TreeSet<String> broken = new TreeSet<>();
    for (String module : Project.MODULES) {
      if (!table.containsKey(module)) {
        broken.add(module + " has no row in the table of modules");
      }
    }
    for (ClassFacts each : classes) {
      for (PackageTable.Edge edge : PackageTable.edges(List.of(each)).keySet()) {
        String used = PackageTable.moduleOf(edge.to());
        if (!used.equals(each.module())
            && !table.getOrDefault(each.module(), List.of()).contains(used)) {
          broken.add(each.name() + " may not use module " + used + ": see modules.txt");
        }
      }
    }
    return List.copyOf(broken);
  }

  static ClassFacts facts(String module, Class<?> type) throws IOException {
    String file = type.getName().substring(type.getPackageName().length() + 1) + ".class";
    try (InputStream bytes = type.getResourceAsStream(file)) {
      return ClassFacts.of(module, ClassFile.of().parse(bytes.readAllBytes()));
    }
  }

  static void assertNone(List<String> broken) {
    assertEquals("", String.join("\n", broken));
  }
}
