package dev.dcore.cli.released;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.kernel.released.Promises;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Extracts the parts of JSON output that programs depend on: the path and type of each value, as
/// in `.members[].name string`.
///
/// A null value has the type `any`, which promises only that the field exists.
public final class JsonFields {
  private static final String ANY = " any";

  /// Objects whose keys are data, such as names of members. All their keys have the path `*`.
  private static final List<String> MAPS =
      List.of(
          ".tags",
          ".schemas",
          ".properties",
          ".needs",
          ".labels",
          ".silent",
          ".refused",
          ".failures",
          ".lag",
          ".faults",
          ".buggify");

  private JsonFields() {}

  /// @param text JSON values, one after another
  public static SortedSet<String> of(String text) throws IOException {
    SortedSet<String> fields = new TreeSet<>();
    try (JsonParser parser = JSON.std.createParser(text)) {
      while (parser.nextToken() != null) {
        add("", JSON.std.anyFrom(parser), fields);
      }
    }
    return fields;
  }

  /// Drops the `any` fact of each path that was also seen with a concrete type.
  public static Promises promises(Promises seen) {
    Promises promises = new Promises();
    for (String subject : seen.subjects()) {
      Set<String> facts = seen.of(subject);
      List<String> typed = facts.stream().filter(each -> !each.endsWith(ANY)).toList();
      facts.removeAll(typed.stream().map(JsonFields::untyped).toList());
      promises.addAll(subject, facts);
    }
    return promises;
  }

  /// Returns the released promises that are missing from `seen`, each as `SUBJECT: FACT`.
  public static List<String> breaks(Promises released, Promises seen) {
    Promises offered = new Promises();
    for (String subject : seen.subjects()) {
      List<String> facts = new ArrayList<>(seen.of(subject));
      facts.addAll(seen.of(subject).stream().map(JsonFields::untyped).toList());
      offered.addAll(subject, facts);
    }
    return released.missingFrom(offered);
  }

  /// Whether the object's keys are absolute paths, as in the output of `dcore identity`.
  private static boolean isByFile(Map<?, ?> object) {
    return object.keySet().stream().allMatch(key -> key.toString().startsWith("/"));
  }

  private static String untyped(String fact) {
    return fact.replaceFirst(" \\S+$", ANY);
  }

  private static void add(String path, Object value, Set<String> fields) {
    String type =
        switch (value) {
          case null -> ANY;
          case Map<?, ?> object -> {
            boolean isMap = MAPS.stream().anyMatch(path::endsWith) || isByFile(object);
            object.forEach((key, each) -> add(path + "." + (isMap ? "*" : key), each, fields));
            yield " object";
          }
          case List<?> array -> {
            array.forEach(each -> add(path + "[]", each, fields));
            yield " array";
          }
          case Number _ -> " number";
          case Boolean _ -> " boolean";
          default -> " string";
        };
    fields.add((path.startsWith(".") ? path : "." + path) + type);
  }
}
