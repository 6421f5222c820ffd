package dev.dcore.checks.released;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Generates the classes and values of [SameResultsIT] as Java source. Each round uses every
/// template once, with random fields, values and containers.
final class GeneratedSamples {
  /// A type, with an expression for its values.
  private record Type(String name, String value) {
    Type around(Type item) {
      return new Type(name.replace("?", item.name), value.replace("?", item.value));
    }
  }

  private record Field(String name, Type type) {}

  private static final List<Type> SCALARS =
      List.of(
          new Type("String", "TEXT"),
          new Type("Long", "-(long) INT << 40"),
          new Type("Double", "INT / 7.0"),
          new Type("BigDecimal", "BigDecimal.valueOf(INT, 3)"),
          new Type("Instant", "Instant.ofEpochSecond(INT, INT)"),
          new Type("LocalDate", "LocalDate.ofEpochDay(INT)"),
          new Type("Duration", "Duration.ofMillis(INT)"),
          new Type("UUID", "new UUID(INT, INT)"),
          new Type("DayOfWeek", "DayOfWeek.MONDAY.plus(INT)"));

  private static final List<Type> CONTAINERS =
      List.of(
          new Type("?", "?"),
          new Type("List<?>", "List.of(?, ?)"),
          new Type("Set<?>", "Set.of(?)"),
          new Type("Optional<?>", "Optional.of(?)"),
          new Type("Map<String, ?>", "Map.of(TEXT, ?)"));

  private static final Pattern LITERAL = Pattern.compile("\\b(INT|TEXT)\\b");

  private final Random random;
  private final StringBuilder declarations = new StringBuilder();
  private final StringBuilder additions = new StringBuilder();
  private int count;

  private GeneratedSamples(long seed) {
    random = new Random(seed);
  }

  static String source(String templates, long seed, int rounds) {
    GeneratedSamples samples = new GeneratedSamples(seed);
    for (int round = 0; round < rounds; round++) {
      Pattern.compile("\n== ").splitAsStream(templates).skip(1).forEach(samples::add);
    }
    return """
    import com.fasterxml.jackson.annotation.*;
    import java.math.*;
    import java.time.*;
    import java.util.*;
    import java.util.regex.*;
    %s
    class Samples {
      static List<Sample> all() { List<Sample> all = new ArrayList<>(); %s return all; }
    }
    """
        .formatted(samples.declarations, samples.additions);
  }

  private void add(String template) {
    String[] parts = template.split("\\s", 3);
    String kind = parts[0];
    String form = parts[1];
    if (form.equals("both")) {
      add(kind, false, parts[2], fields());
    }
    List<Field> fields = fields();
    add(kind, true, form.equals("bean") ? bean(parts[2], fields) : parts[2], fields);
  }

  private void add(String kind, boolean jackson, String template, List<Field> fields) {
    String filled =
        template
            .replace("#", String.valueOf(++count))
            .replace("FIELDS", join(fields, ", ", each -> each.type.name + " " + each.name))
            .replace("VALUES", join(fields, ", ", each -> each.type.value));
    String[] lines = LITERAL.matcher(filled).replaceAll(it -> literal(it.group())).split("\n", 4);
    additions.append(
        "all.add(new Sample(\"%s.%d\", %b, () -> %s, %s.class, %s.class));\n"
            .formatted(kind, count, jackson, lines[2], lines[0], lines[1]));
    declarations.append(lines[3]);
  }

  private String bean(String members, List<Field> fields) {
    Type content = oneOf(CONTAINERS).around(new Type("Bean#", "Bean#.make()"));
    return """
      Holder#
      Holder#
      new Holder#(%s)
      record Holder#(%s content) implements Sample.Shown {
        public String show() { return Sample.show(content); }
      }
      class Bean# implements Sample.Shown {
        public int id;
        %s
        static Bean# make() { Bean# bean = new Bean#(); bean.id = INT; %s bean.use(); return bean; }
        public boolean equals(Object o) { return o instanceof Bean# other && other.id == id; }
        public int hashCode() { return id; }
        public String show() { return Arrays.asList(id, seen(), %s).toString(); }
      }
      """
        .formatted(
            content.value,
            content.name,
            members + join(fields, " ", each -> "public " + each.type.name + " " + each.name + ";"),
            join(fields, " ", each -> "bean." + each.name + " = " + each.type.value + ";"),
            join(fields, ", ", Field::name));
  }

  private List<Field> fields() {
    return IntStream.rangeClosed(0, random.nextInt(3))
        .mapToObj(i -> new Field("field" + i, type()))
        .toList();
  }

  private Type type() {
    Type scalar = oneOf(SCALARS);
    return random.nextInt(8) == 0
        ? new Type(scalar.name, "null")
        : oneOf(CONTAINERS).around(scalar);
  }

  private String literal(String placeholder) {
    int number = random.nextInt(1, 100_000);
    return placeholder.equals("INT")
        ? String.valueOf(number)
        : "\"" + oneOf(List.of("tea", "café ", "a/😀")) + number + "\"";
  }

  private static String join(List<Field> fields, String separator, Function<Field, String> text) {
    return fields.stream().map(text).collect(joining(separator));
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
