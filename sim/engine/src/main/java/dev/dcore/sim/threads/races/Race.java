package dev.dcore.sim.threads.races;

import java.util.stream.Stream;

/// Two accesses that nothing orders.
///
/// @param owner the object that contains the variable
/// @param variable the qualified name of a field, or else the type of an array or a JDK object
public record Race(Object owner, String variable, boolean isField, Access earlier, Access later) {
  private static final String TITLE_PREFIX = "data race on ";

  /// Identifies the race. Races with one title have one remedy, so only the first is reported.
  public String title() {
    return TITLE_PREFIX + variable + (isField ? "" : " in " + name());
  }

  /// Returns the name that accepts the race with this [#title].
  public static String nameIn(String title) {
    return unnumbered(
        title.substring(TITLE_PREFIX.length()).replaceFirst("^[^.]*?\\S+ in (?=\\S+\\.)", ""));
  }

  public String lines() {
    return String.join(
        " and ", Stream.of(earlier.line(), later.line()).distinct().sorted().toList());
  }

  /// Describes both accesses and the remedy, each on a line.
  public String details(long seed) {
    return "  %s\n  %s\n  Nothing orders them in seed %s. Synchronize both, or call Simulated.acceptRace(\"%s\")."
        .formatted(earlier, later, seed, unnumbered(name()));
  }

  /// Describes both accesses for an ordinary test, which knows neither machines nor `Simulated`.
  public String plainDetails(long seed) {
    return "  the thread %s\n  the thread %s\n  Nothing orders them in seed %s. Synchronize both."
        .formatted(earlier.withoutMachine(), later.withoutMachine(), seed);
  }

  /// The field, or else a method that writes.
  private String name() {
    return isField
        ? variable
        : Stream.of(earlier, later)
            .filter(each -> each.has(Access.WRITE))
            .map(each -> enclosing(each.method()))
            .sorted()
            .findFirst()
            .orElseThrow();
  }

  /// Whether the name is well formed. A Kotlin method may have spaces in its name.
  public static boolean isName(String name) {
    return name.matches(
        "\\p{javaJavaIdentifierPart}+(\\.[\\p{javaJavaIdentifierPart}<>-]+)*( [^.]+)?");
  }

  /// Whether the name is that of the field or of an accessing method, or of its class or package.
  public boolean isNamed(String name) {
    return (isField && contains(variable, name))
        || contains(enclosing(earlier.method()), name)
        || contains(enclosing(later.method()), name);
  }

  /// Replaces a lambda with the method that contains it.
  private static String enclosing(String method) {
    return method.replaceFirst("lambda\\$(.+)\\$\\d+$", "$1");
  }

  /// Removes the numbers of anonymous and local classes, which an unrelated edit may change.
  private static String unnumbered(String name) {
    return name.replaceAll("\\$\\d+(?=[.$]|$)", "").replaceAll("\\$\\d+", "\\$");
  }

  private static boolean contains(String qualified, String part) {
    return dotted(qualified).contains(dotted(part))
        || dotted(unnumbered(qualified)).contains(dotted(part));
  }

  private static String dotted(String name) {
    return "." + name.replace('$', '.') + ".";
  }
}
