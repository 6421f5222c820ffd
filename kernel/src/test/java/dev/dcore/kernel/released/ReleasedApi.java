package dev.dcore.kernel.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Checks that module exports keep every release's promises, and add only what
/// `released/additions.txt` lists.
public final class ReleasedApi {
  private ReleasedApi() {}

  /// @param file the name of the promises file in each release's directory
  /// @param modules one class from each module that the file covers
  public static void assertKept(String file, Class<?>... modules) throws Exception {
    List<Class<?>> exported = new ArrayList<>();
    for (Class<?> module : modules) {
      Path place = Path.of(module.getProtectionDomain().getCodeSource().getLocation().toURI());
      exported.addAll(ExportedClasses.of(place, module.getClassLoader()));
    }
    PublicApi today = new PublicApi(exported);
    Promises offered = today.promises();
    offered.recordIfAsked(file);

    SortedMap<String, Promises> releases = Promises.recorded(file);
    for (Map.Entry<String, Promises> release : releases.entrySet()) {
      List<String> breaks = today.breaks(release.getValue());
      for (String withdrawn : Promises.withdrawn(release.getKey())) {
        Predicate<String> covered =
            Pattern.compile(Pattern.quote(withdrawn) + "[$: ].*").asMatchPredicate();
        assertTrue(breaks.removeIf(covered), withdrawn + " is kept: delete it from withdrawn.txt");
      }
      assertEquals(
          "",
          String.join("\n", breaks),
          "programs written for "
              + release.getKey()
              + " rely on these: keep them, deprecated if need be");
    }
    Promises latest = releases.isEmpty() ? new Promises() : releases.lastEntry().getValue();
    assertListed(offered, latest, Promises.additions());
    assertNoNameIsReused(offered.subjects(), latest.subjects());
  }

  /// A program that imports two packages or a whole module would find such a name ambiguous.
  private static void assertNoNameIsReused(Set<String> types, Set<String> released) {
    List<String> taken = released.stream().map(ReleasedApi::withoutPackage).toList();
    assertEquals(
        List.of(),
        types.stream()
            .filter(type -> !released.contains(type) && taken.contains(withoutPackage(type)))
            .toList(),
        "these new types have the simple name of a released one: rename them");
  }

  private static String withoutPackage(String type) {
    return type.substring(type.lastIndexOf('.') + 1);
  }

  /// Asserts that the list names exactly the exports added since the latest release.
  ///
  /// @param list may also contain lines for other modules, which are ignored
  static void assertListed(Promises today, Promises latest, List<String> list) {
    Set<String> added = new TreeSet<>();
    Set<String> modules = new TreeSet<>();
    Set<String> releasedTypes = latest.subjects();
    for (String type : today.subjects()) {
      modules.add(moduleOf(type));
      if (releasedTypes.contains(type)) {
        Set<String> facts = today.of(type);
        facts.removeAll(latest.of(type));
        if (facts.contains("can be extended")) {
          // As with a new type, a single line also covers the accompanying members.
          facts.removeIf(fact -> fact.startsWith("requires ") || fact.equals("protected new()"));
        }
        facts.forEach(fact -> added.add(type + ": " + fact));
      } else {
        added.add(type);
      }
    }
    List<String> listed = list.stream().filter(line -> modules.contains(moduleOf(line))).toList();
    assertEquals(
        "",
        String.join("\n", added.stream().filter(line -> !listed.contains(line)).toList()),
        "these exports are new: hide them, or add these lines to released/additions.txt");
    assertEquals(
        "",
        String.join("\n", listed.stream().filter(line -> !added.contains(line)).toList()),
        "these are not new exports: delete their lines from released/additions.txt");
  }

  private static String moduleOf(String type) {
    return type.split("\\.", 2)[0];
  }
}
