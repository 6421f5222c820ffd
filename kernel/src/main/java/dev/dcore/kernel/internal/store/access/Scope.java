package dev.dcore.kernel.internal.store.access;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Selects the objects to which an access right applies, by their kind and a prefix of their name.
/// Users write a scope as `billing/` or `queues:billing/`.
///
/// @param kind the kind of object, such as queues, or null for all kinds
/// @param prefix the start of the objects' names, or empty for all names
public record Scope(@Nullable Kind kind, String prefix) {
  /// The qualifier for "all kinds". It is required if the prefix is empty or itself starts with a
  /// kind and a colon.
  private static final String ALL = "all:";

  /// Parses `[KIND:]PREFIX`. If the text before a colon is neither a kind nor `all`, it is part of
  /// the prefix.
  ///
  /// @throws IllegalArgumentException if the text is probably a mistake, such as the empty string
  ///   from an unset shell variable
  public static Scope parse(String text) {
    if (text.isBlank()) {
      throw new IllegalArgumentException("a prefix must not be empty: for all names, use " + ALL);
    }
    if (text.endsWith("*")) {
      throw new IllegalArgumentException(
          "a prefix is not a pattern: remove the * from \"" + text + "\"");
    }
    if (text.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("a prefix must not have control characters");
    }
    Kind named = parseKind(text);
    boolean qualified = named != null || text.startsWith(ALL);
    return new Scope(named, qualified ? text.substring(text.indexOf(':') + 1) : text);
  }

  /// Returns a warning if [#parse] accepts the text but the user probably meant something else,
  /// such as a list of prefixes. Such text cannot be rejected, because names may contain colons,
  /// commas and spaces.
  public static Optional<String> warning(String text) {
    String intro = "\"" + text + "\" is treated as a single name prefix: ";
    if (text.contains(",") || text.contains("/ ") || text.contains("/;")) {
      return Optional.of(intro + "specify each prefix separately");
    }
    String prefix = parse(text).prefix;
    if (!prefix.equals(prefix.strip())) {
      return Optional.of(intro + "remove the space unless it is part of the names");
    }
    int colon = text.indexOf(':');
    if (colon < 0 || !prefix.equals(text) || text.lastIndexOf('/', colon) >= 0) {
      return Optional.empty();
    }
    String kinds = Stream.of(Kind.values()).map(Kind::toString).collect(Collectors.joining(", "));
    return Optional.of(
        "%s\"%s\" is not one of the kinds %s; if the colon is part of the prefix, write %s%s"
            .formatted(intro, text.substring(0, colon), kinds, ALL, text));
  }

  private static @Nullable Kind parseKind(String text) {
    for (Kind each : Kind.values()) {
      if (text.startsWith(each + ":")) {
        return each;
      }
    }
    return null;
  }

  List<Kind> kinds() {
    return kind == null ? List.of(Kind.values()) : List.of(kind);
  }

  /// Returns text that [#parse] reads.
  @Override
  public String toString() {
    if (kind != null) {
      return kind + ":" + prefix;
    }
    boolean ambiguous = prefix.isBlank() || prefix.startsWith(ALL) || parseKind(prefix) != null;
    return ambiguous ? ALL + prefix : prefix;
  }
}
