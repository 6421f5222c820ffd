package dev.dcore.kernel.internal.store.access;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvOp;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Describes keys for "permission denied" messages. Internal keys, which start with `dcore/`, store
/// objects such as locks and settings. Such a key is described by its object's name, because that
/// is the name that callers and grants use.
public final class KeyNames {
  /// How to recognize and describe the keys of one kind of object.
  ///
  /// @param keys matches the start of a key; group 1 captures the object's name
  /// @param escaped whether the name is [escaped][NamedRules#escaped]
  /// @param before the text to print before the name
  /// @param after the text to print after the name
  private record Layout(Pattern keys, boolean escaped, String before, String after) {
    Layout(String keys, boolean escaped, String before, String after) {
      this(Pattern.compile("dcore/" + keys), escaped, before, after);
    }
  }

  /// The first match wins.
  private static final List<Layout> LAYOUTS =
      List.of(
          new Layout("election/scheduled%2F([^/]+)", true, "the scheduled method ", ""),
          new Layout("scheduled(?:-run|-copy)?/(.+)", false, "the scheduled method ", ""),
          new Layout("vertx/([^/]+)", false, "the Vert.x cluster ", ""),
          new Layout(
              "(?:" + String.join("|", NamedRules.PRIMITIVES) + ")/([^/]+)", true, "", " in locks"),
          new Layout("(?:config|setting)/([^/]+)", true, "", " in settings"),
          new Layout("service/([^/]+)", false, "", " in services"));

  private KeyNames() {}

  public static String of(byte[] key) {
    return describeObject(text(key)).orElseGet(() -> "the key " + quoted(text(key)));
  }

  /// Describes a key range, for example as `all keys with the prefix "a/"`.
  ///
  /// @param quantifier the first word: `all` or `any`
  public static String of(String quantifier, KeyRange keys) {
    if (KvOp.isOnly(keys)) {
      return of(keys.from());
    }
    String from = text(keys.from());
    byte[] to = keys.to();
    Optional<String> objectDescription = describeObject(from);
    if (Arrays.equals(to, KeyRange.ofPrefix(keys.from()).to())) {
      String prefixText = from.isEmpty() ? "" : " with the prefix " + quoted(from);
      return objectDescription.orElse(quantifier + " keys" + prefixText);
    }
    // A range without an upper bound is described as `all keys from "a" on`.
    String end = to == null ? " on" : " to " + quoted(text(to));
    return objectDescription
        .filter(_ -> to != null && objectDescription.equals(describeObject(text(to))))
        .orElse(quantifier + " keys from " + quoted(from) + end);
  }

  private static Optional<String> describeObject(String key) {
    for (Layout layout : LAYOUTS) {
      Matcher found = layout.keys.matcher(key);
      if (found.lookingAt()) {
        String stored = found.group(1);
        String name = layout.escaped ? stored.replace("%2F", "/").replace("%25", "%") : stored;
        return Optional.of(layout.before + quoted(name) + layout.after);
      }
    }
    return Optional.empty();
  }

  private static String text(byte[] key) {
    return new String(key, StandardCharsets.UTF_8);
  }

  private static String quoted(String name) {
    boolean fits = name.codePointCount(0, name.length()) <= NamedRules.NAME_MAX;
    String truncated =
        fits ? name : name.substring(0, name.offsetByCodePoints(0, NamedRules.NAME_MAX)) + "…";
    return "\"" + ShownText.of(truncated) + "\"";
  }
}
