package dev.dcore.checks.architecture;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The allowed dependencies of each package, as listed and explained in `packages.txt`.
final class PackageTable {
  private static final String BASE = "dev.dcore.";
  private static final String MARKS = "kernel.annotations";

  /// @param uses packages or whole modules, without the `dev.dcore.` prefix
  record Row(int layer, String name, List<String> uses) {
    String module() {
      return moduleOf(name);
    }

    private boolean allows(String used) {
      return used.equals(MARKS) || uses.contains(used) || uses.contains(moduleOf(used) + ".*");
    }
  }

  private final Map<String, Row> rows = new LinkedHashMap<>();
  private final List<String> problems = new ArrayList<>();

  private PackageTable() {}

  static PackageTable parse(List<List<String>> lines) {
    PackageTable table = new PackageTable();
    for (List<String> words : lines) {
      Row row =
          new Row(Integer.parseInt(words.get(1)), words.getFirst(), words.subList(2, words.size()));
      if (table.rows.put(row.name, row) != null) {
        table.problems.add("two rows for " + row.name);
      }
    }
    table.rows.values().forEach(table::checkLayers);
    return table;
  }

  /// @return one message for each dependency not in the table, and for each extra or missing row
  List<String> brokenBy(List<ClassFacts> classes) {
    List<String> broken = new ArrayList<>(problems);
    SortedSet<String> packages = new TreeSet<>();
    classes.forEach(each -> packages.add(local(each.packageName())));
    for (String each : packages) {
      if (rowOf(each) == null) {
        broken.add(each + " has no row: add it to packages.txt");
      }
    }
    for (String each : rows.keySet()) {
      if (!packages.contains(each) && !each.endsWith(".*")) {
        broken.add(each + " has a row and no classes: remove it from packages.txt");
      }
    }
    edges(classes)
        .forEach(
            (edge, example) -> {
              Row row = rowOf(edge.from);
              if (row != null && !allows(row, edge.to)) {
                broken.add(
                    edge.from
                        + " may not use "
                        + edge.to
                        + ", but "
                        + example
                        + ": turn the edge round by an input, an effect or a port, or add it to"
                        + " packages.txt if the design wants it");
              }
            });
    return broken;
  }

  private @Nullable Row rowOf(String name) {
    return rows.getOrDefault(name, rows.get(moduleOf(name) + ".*"));
  }

  private boolean allows(Row row, String used) {
    Row other = rowOf(used);
    boolean above = other != null && other.module().equals(row.module()) && other.layer > row.layer;
    return row.allows(used) && !above;
  }

  /// A dependency of one package on another.
  record Edge(String from, String to) implements Comparable<Edge> {
    @Override
    public int compareTo(Edge other) {
      int byFrom = from.compareTo(other.from);
      return byFrom != 0 ? byFrom : to.compareTo(other.to);
    }
  }

  /// All dependencies between our packages, each with an example class.
  static SortedMap<Edge, String> edges(List<ClassFacts> classes) {
    SortedMap<Edge, String> edges = new TreeMap<>();
    for (ClassFacts each : classes) {
      for (String type : each.types()) {
        if (type.startsWith(BASE) && !ClassFacts.packageOf(type).equals(each.packageName())) {
          Edge edge = new Edge(local(each.packageName()), local(ClassFacts.packageOf(type)));
          edges.putIfAbsent(edge, each.name() + " names " + type);
        }
      }
    }
    return edges;
  }

  static String moduleOf(String localPackage) {
    int dot = localPackage.indexOf('.');
    return dot < 0 ? localPackage : localPackage.substring(0, dot);
  }

  private void checkLayers(Row row) {
    for (String used : row.uses) {
      Row below = rowOf(used);
      boolean whole = used.endsWith(".*");
      if (below == null && !whole) {
        problems.add(row.name + " may use " + used + ", which has no row");
      } else if (!whole && below.module().equals(row.module()) && below.layer > row.layer) {
        problems.add(row.name + " may use " + used + ", which is in a higher layer");
      }
    }
  }

  private static String local(String packageName) {
    return packageName.startsWith(BASE) ? packageName.substring(BASE.length()) : packageName;
  }
}
