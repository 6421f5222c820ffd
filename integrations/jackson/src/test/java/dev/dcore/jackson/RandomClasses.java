package dev.dcore.jackson;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

/// Draws the source of classes as applications write them. Each has a method `draw(Random)` that
/// returns a value. The names of the fields that need not arrive begin with `skip`.
final class RandomClasses {
  /// @param supported whether none of its values may be refused
  /// @param bean whether it can be extended
  record Drawn(String name, boolean supported, boolean bean, List<Field> fields, String source) {}

  /// @param value an expression that uses the `Random r`
  record Type(String source, String value, boolean supported) {}

  record Field(String name, Type type, Mark mark) {}

  enum Mark {
    NONE(""),
    RENAMED("@JsonProperty(\"json_NAME\")"),
    READ_ONLY("@JsonProperty(access = JsonProperty.Access.READ_ONLY)"),
    NON_NULL("@JsonInclude(JsonInclude.Include.NON_NULL)"),
    IGNORED("@JsonIgnore"),
    // These may lose something.
    WRITE_ONLY("@JsonProperty(access = JsonProperty.Access.WRITE_ONLY)"),
    NON_EMPTY("@JsonInclude(JsonInclude.Include.NON_EMPTY)"),
    MINUTES("@JsonFormat(pattern = \"HH:mm\")"),
    NO_ACCESSORS("");

    final String source;

    Mark(String source) {
      this.source = source;
    }

    boolean supported() {
      return compareTo(WRITE_ONLY) < 0;
    }
  }

  private static final Type TIME = new Type("LocalTime", "LocalTime.of(9, 30, r.nextInt(2))", true);
  private static final List<Type> SCALARS =
      List.of(
          TIME,
          new Type("Long", "r.nextLong()", true),
          new Type("String", "\"ab\".substring(r.nextInt(3))", true),
          new Type("BigDecimal", "BigDecimal.valueOf(r.nextInt(), 2)", true),
          new Type("Date", "new Date(r.nextInt())", true),
          new Type("DayOfWeek", "DayOfWeek.of(r.nextInt(1, 8))", true),
          new Type("int[]", "new int[] {r.nextInt()}", true));

  /// Classes nest and extend only those of their group, which bounds a value's size.
  private static final int GROUP = 8;

  private final Random random;
  private final List<Drawn> group = new ArrayList<>();
  private int names;

  RandomClasses(long seed) {
    random = new Random(seed);
  }

  Drawn next() {
    if (group.size() == GROUP) {
      group.clear();
    }
    String name = "C" + names++;
    List<Field> own = new ArrayList<>();
    for (int left = random.nextInt(2, 5); left > 0; left--) {
      own.add(field());
    }
    group.add(random.nextInt(4) == 0 ? record(name, own) : bean(name, own));
    return group.getLast();
  }

  private Field field() {
    boolean supported = random.nextInt(10) > 0;
    Mark mark =
        oneOf(List.of(Mark.values()).stream().filter(m -> m.supported() == supported).toList());
    String name = (mark == Mark.IGNORED ? "skip" : "field") + names++;
    return new Field(name, mark == Mark.MINUTES ? TIME : type(), mark);
  }

  private Type type() {
    Type item = group.isEmpty() || random.nextInt(4) > 0 ? oneOf(SCALARS) : nested(oneOf(group));
    List<String> form =
        switch (random.nextInt(8)) {
          case 0 -> List.of("List<#>", "List.of(#)");
          case 1 -> List.of("HashSet<#>", "new HashSet<>(List.of(#, #))");
          case 2 -> List.of("Map<String, #>", "Map.of(\"a\", #, \"b\", #)");
          default -> List.of("#", "r.nextInt(8) == 0 ? null : #");
        };
    return new Type(
        form.get(0).replace("#", item.source),
        form.get(1).replace("#", item.value),
        item.supported);
  }

  /// A subclass may be declared as its first ancestor.
  private Type nested(Drawn type) {
    Drawn root =
        group.stream()
            .filter(each -> each.fields.contains(type.fields.getFirst()))
            .findFirst()
            .orElseThrow();
    Drawn declared = random.nextBoolean() ? root : type;
    boolean named = declared.equals(type) || root.source.startsWith("@JsonTypeInfo");
    return new Type(declared.name, type.name + ".draw(r)", type.supported && named);
  }

  private Drawn record(String name, List<Field> fields) {
    String source =
        """
        record %1$s(%2$s) {
          %1$s() { this(%3$s); }
          static %1$s draw(Random r) { return new %1$s(%4$s); }
          %5$s
        }
        """
            .formatted(
                name,
                each(fields, ", ", f -> annotation(f) + " " + declaration(f)),
                each(fields, ", ", _ -> "null"),
                each(fields, ", ", f -> f.type.value),
                equality(name, fields));
    return new Drawn(name, supported(fields), false, fields, source);
  }

  private Drawn bean(String name, List<Field> own) {
    List<Drawn> beans = group.stream().filter(Drawn::bean).toList();
    Drawn parent = beans.isEmpty() || random.nextInt(3) > 0 ? null : oneOf(beans);
    List<Field> all = new ArrayList<>(parent == null ? List.of() : parent.fields);
    all.addAll(own);
    String source =
        """
        %2$sclass %1$s extends %3$s {
          %4$s
          transient int skipVisits;
          private String skipText;
          public String toString() { return skipText == null ? skipText = "%1$s" : skipText; }
          public %1$s() {}
          %5$s
          static %1$s draw(Random r) {
            %1$s v = new %1$s(); %6$s v.skipVisits = 1;
            if (r.nextBoolean()) v.toString();
            return v;
          }
          %7$s
        }
        """
            .formatted(
                name,
                parent == null && random.nextInt(3) == 0
                    ? "@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) "
                    : "",
                parent == null ? "Object" : parent.name,
                each(own, "\n  ", this::member),
                constructors(name, all),
                each(all, " ", f -> "v." + f.name + " = " + f.type.value + ";"),
                equality(name, all));
    return new Drawn(name, supported(all), true, all, source);
  }

  private String member(Field field) {
    String property = Character.toUpperCase(field.name.charAt(0)) + field.name.substring(1);
    String plain = declaration(field) + "; ";
    String getter =
        "public %s get%s() { return %s; } ".formatted(field.type.source, property, field.name);
    String setter =
        "public void set%s(%s v) { %s = v; }".formatted(property, field.type.source, field.name);
    String mark = annotation(field) + " ";
    return field.mark == Mark.NO_ACCESSORS
        ? plain
        : oneOf(
            List.of(
                mark + "public " + plain,
                mark + plain + getter + setter,
                plain + mark + getter + setter,
                plain + mark + getter));
  }

  private String constructors(String name, List<Field> fields) {
    Function<List<Field>, String> of =
        some ->
            "public %s(%s) { %s }"
                .formatted(
                    name,
                    each(some, ", ", RandomClasses::declaration),
                    each(some, " ", f -> "this." + f.name + " = " + f.name + ";"));
    String full = of.apply(fields);
    String partial = of.apply(fields.subList(0, 1));
    return oneOf(List.of("", full, full + partial, "@JsonCreator " + full + partial));
  }

  /// Returns an `equals` that compares identities, the first field, or many fields.
  private String equality(String name, List<Field> fields) {
    List<Field> used =
        fields.stream()
            .filter(f -> f.mark != Mark.IGNORED)
            .limit(oneOf(List.of(0, 1, 1, 1, 9)))
            .toList();
    return used.isEmpty()
        ? "public boolean equals(Object o) { return o == this; }"
        : "public boolean equals(Object o) { return o instanceof %s x && %s; } public int hashCode() { return Objects.hash(%s); }"
            .formatted(
                name,
                each(used, " && ", f -> "Objects.equals(" + f.name + ", x." + f.name + ")"),
                each(used, ", ", Field::name));
  }

  private static boolean supported(List<Field> fields) {
    return fields.stream().allMatch(f -> f.mark.supported() && f.type.supported);
  }

  private static String annotation(Field field) {
    return field.mark.source.replace("NAME", field.name);
  }

  private static String declaration(Field field) {
    return field.type.source + " " + field.name;
  }

  private static String each(List<Field> fields, String separator, Function<Field, String> text) {
    return fields.stream().map(text).collect(joining(separator));
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
