package dev.dcore.node.internal.assembly.options;

import static dev.dcore.node.internal.assembly.options.Misconfigured.check;

import dev.dcore.kernel.cluster.Temporary;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.base.TypedSpan;
import dev.dcore.kernel.internal.base.TypedText;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Parses the `dcore.*` properties that configure a member or a client. Methods take property names
/// without the `dcore.` prefix. An empty value counts as absent, and an invalid one throws
/// [Misconfigured] when it is read. Immutable.
public final class StartProperties {
  private static final Logger LOG = LoggerFactory.getLogger(StartProperties.class);

  /// The prefix of properties that set one tag, as in `tags.zone=a`. Alternatively, the property
  /// `tags` takes a list of `NAME=VALUE`.
  public static final String TAG = "tags.";

  private static final List<String> CLIENT_PROPERTIES =
      List.of("client.agents", "client.authority", "client.directory", "client.token");

  /// All property names, except those that start with [#TAG].
  public static final List<String> NAMES =
      Stream.concat(
              Stream.of(NodeOption.values()).map(NodeOption::property).filter(Objects::nonNull),
              CLIENT_PROPERTIES.stream())
          .toList();

  /// The defaults that Spring fills in. A property with such a value does not count as set.
  private static final Map<String, String> DEFAULTS =
      Map.ofEntries(
          Map.entry("cluster", "dcore"),
          Map.entry("coordinator", "raft"),
          Map.entry("lasting", "false"),
          Map.entry("no-replica", "false"),
          Map.entry("temporary", "false"),
          Map.entry("transport", "tcp"));

  private static final Pattern QUOTED =
      Pattern.compile("([\"'])((?:(?!\\1).)*+)\\1", Pattern.DOTALL);
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]*}");

  private final SortedMap<String, String> values;

  public StartProperties(Map<String, String> values) {
    this.values = new TreeMap<>(values);
  }

  /// Returns a copy in which the named property has the given value.
  StartProperties with(String name, String value) {
    StartProperties copy = new StartProperties(values);
    copy.values.put(name, value);
    return copy;
  }

  /// Whether the properties describe a client instead of a member.
  public boolean isClient() {
    return CLIENT_PROPERTIES.stream().anyMatch(this::isSet);
  }

  /// Returns the member's options that are set.
  NodeOptions options() {
    NodeOptions options = new NodeOptions(option -> "dcore." + option.property());
    for (NodeOption option : NodeOption.values()) {
      String name = option.property();
      if (name != null && isSet(name)) {
        options.set(option, value(option, name));
      }
    }
    return options;
  }

  private @Nullable Object value(NodeOption option, String name) {
    Class<?> type = option.type();
    if (type == Boolean.class) {
      return flag(name);
    } else if (type == Integer.class) {
      return get(name, Integer::valueOf);
    } else if (type == Duration.class) {
      return get(name, StartProperties::duration);
    } else if (type == Path.class) {
      return path(name);
    } else if (type == String[].class) {
      return addresses(name).isEmpty() ? null : addresses(name).toArray(String[]::new);
    } else if (type == Metadata.class) {
      return check("dcore.tags", () -> Metadata.of(tags()));
    }
    return option.isKeyword() ? keyword(name) : text(name);
  }

  /// Whether a property differs from its default.
  boolean isSet(String name) {
    String value = unquoted(values.getOrDefault(name, ""));
    // The cluster's label is the only default that is not a keyword.
    String compared = name.equals("cluster") ? value : value.toLowerCase(Locale.ROOT);
    return (!value.isEmpty() && !compared.equals(DEFAULTS.get(name)))
        || (name.equals("tags") && !singleTags().isEmpty());
  }

  /// Returns the property's value, or its default if it is not set. Returns null if it has no
  /// default either.
  public @Nullable String text(String name) {
    String value = resolved("dcore." + name, unquoted(values.getOrDefault(name, "")));
    return value.isEmpty() ? DEFAULTS.get(name) : value;
  }

  /// Returns the converted value, or null if the property is absent. The converter must throw
  /// [IllegalArgumentException] for an invalid value.
  public <T> @Nullable T get(String name, Function<String, T> converter) {
    String value = text(name);
    return value == null ? null : check("dcore." + name, () -> converter.apply(value));
  }

  private @Nullable String keyword(String name) {
    return get(name, value -> value.toLowerCase(Locale.ROOT));
  }

  boolean flag(String name) {
    return switch (Objects.requireNonNullElse(keyword(name), "false")) {
      case "true", "yes", "on", "1" -> true;
      case "false", "no", "off", "0" -> false;
      default -> throw new Misconfigured("dcore." + name + " is invalid", "write true or false");
    };
  }

  List<String> addresses(String name) {
    return elements(List.of(Objects.requireNonNullElse(text(name), "").split("[\\s,;]+")));
  }

  /// Returns a property as a path, with a leading `~` or `file:` expanded. If the unexpanded path
  /// exists, that path is returned instead, because the member's data may be there.
  @Nullable Path path(String name) {
    String raw = values.getOrDefault(name, "").strip();
    if (isSet(name) && exists(raw)) {
      if (!raw.equals(expanded(unquoted(raw))) || PLACEHOLDER.matcher(raw).find()) {
        LOG.warn("dcore.{} is taken literally, because {} exists", name, raw);
      }
      return Path.of(raw);
    }
    return get(name, value -> Path.of(expanded(value)));
  }

  private static boolean exists(String raw) {
    try {
      return Files.exists(Path.of(raw));
    } catch (InvalidPathException _) {
      return false; // On Windows, no path has quotes or begins with `file:`.
    }
  }

  /// Replaces a leading `~` with the user's home directory, and converts a `file:` URI to a plain
  /// path.
  public static String expanded(String path) {
    if (path.equals("~") || path.startsWith("~/") || path.startsWith("~" + File.separator)) {
      return System.getProperty("user.home") + path.substring(1);
    }
    if (path.startsWith("file:/")) {
      return Path.of(URI.create(path.replace(" ", "%20"))).toString();
    }
    return path.replaceFirst("^file:", "");
  }

  Map<String, String> tags() {
    Map<String, String> tags = new TreeMap<>();
    for (String pair : elements(List.of(values.getOrDefault("tags", "").split("[,\\n]")))) {
      addPair(tags, pair);
    }
    SortedMap<String, String> single = singleTags();
    // A YAML list arrives with numeric keys: [zone=a] as key "0" with value "zone=a", and [zone: a]
    // as key "0.zone" with value "a".
    boolean isYamlList =
        single.keySet().stream().allMatch(key -> key.matches("\\d+(\\..+)?"))
            && single.keySet().stream().anyMatch(key -> key.matches("0(\\..+)?"));
    single.forEach(
        (key, value) -> {
          if (isYamlList && !key.contains(".")) {
            addPair(tags, unquoted(value));
          } else {
            tags.put(isYamlList ? key.substring(key.indexOf('.') + 1) : key, unquoted(value));
          }
        });
    tags.forEach((key, value) -> resolved("dcore." + TAG + key, value));
    return tags;
  }

  private SortedMap<String, String> singleTags() {
    SortedMap<String, String> tags = new TreeMap<>();
    values
        .subMap(TAG, TAG + Character.MAX_VALUE)
        .forEach((name, value) -> tags.put(name.substring(TAG.length()), value));
    return tags;
  }

  private static void addPair(Map<String, String> tags, String pair) {
    String[] parts = pair.split("=", 2);
    if (parts.length < 2) {
      throw new Misconfigured("dcore.tags lists " + pair + " without a value", "write NAME=VALUE");
    }
    tags.put(TypedText.word(parts[0]), unquoted(parts[1]));
  }

  /// Strips surrounding whitespace and one pair of quotes. Unlike a shell, properties files and
  /// `--env-file` leave quotes in the value.
  public static String unquoted(String raw) {
    String text = TypedText.word(raw);
    Matcher quoted = QUOTED.matcher(text);
    return quoted.matches() ? TypedText.word(quoted.group(2)) : text;
  }

  /// Strips whitespace and quotes from the elements of a split list, and drops empty elements. The
  /// quotes may surround each element or the whole list.
  public static List<String> elements(List<String> raw) {
    String joined = String.join("\n", raw);
    return unquoted(joined)
        .lines()
        .map(StartProperties::unquoted)
        .filter(each -> !each.isEmpty())
        .toList();
  }

  /// Returns the value, or throws [Misconfigured] if it contains a `${…}` placeholder. Spring
  /// leaves a placeholder unresolved when its variable is not set.
  ///
  /// @param subject the property or annotation that has the value, for the error message
  public static String resolved(String subject, String value) {
    Matcher placeholder = PLACEHOLDER.matcher(value);
    if (placeholder.find()) {
      throw new Misconfigured(
          subject + " has the unresolved placeholder " + placeholder.group(),
          "set that variable, or correct the placeholder");
    }
    return value;
  }

  /// Parses `1m30s`, `1.5m`, `30 s` or `PT30S`. As in Spring, a number alone is in milliseconds.
  ///
  /// @throws IllegalArgumentException for any other text
  public static Duration duration(String raw) {
    String text = raw.replace(" ", "").toLowerCase(Locale.ROOT);
    try {
      return TypedSpan.duration(text.matches("[\\d.]+") ? text + "ms" : text)
          .orElseGet(() -> Duration.parse(text));
    } catch (DateTimeParseException _) {
      throw new IllegalArgumentException(raw + " is not a duration such as 500ms or 1m30s");
    }
  }

  /// Parses the option `temporary`, which is a flag or the time until the write-off. A time needs a
  /// unit, because a misread number would write members off at once.
  ///
  /// @return the time, or nothing for a lasting member
  /// @throws IllegalArgumentException for any other text
  public static Optional<Duration> temporary(String raw) {
    return switch (raw.strip().toLowerCase(Locale.ROOT)) {
      case "", "true", "yes", "on" -> Optional.of(Temporary.GRACE);
      case "false", "no", "off" -> Optional.empty();
      case String time when time.matches(".*\\d.*[a-z]") ->
          Temporary.grace(Temporary.mark(Metadata.EMPTY, duration(time)));
      default ->
          throw new IllegalArgumentException(
              raw + " is not true, false or a time such as 10m, which a temporary member needs");
    };
  }
}
