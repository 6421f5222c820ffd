package dev.dcore.vertx;

import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import dev.dcore.node.internal.assembly.options.StartProperties;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects the `dcore.*` properties for a [DcoreClusterManager] that starts its own member or
/// client. They come from a file, then from the environment, then from system properties. A later
/// source overrides an earlier one.
final class PropertySources {
  static final String CLUSTER = "vertx.cluster";
  static final String LEASE = "vertx.lease";

  /// The system property that names the file, by analogy with `vertx.hazelcast.config`.
  private static final String CONFIG = "vertx.dcore.config";

  private static final String FILE = "dcore.properties";
  private static final String CLASS_PATH = "classpath:";
  private static final String PREFIX = "dcore.";

  /// Maximum size of the file. No real configuration comes close, so a larger file must be a
  /// mistake.
  private static final int FILE_BYTES_MAX = 1 << 20;

  /// `${NAME}` or `${NAME:DEFAULT}`.
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}:]+)(?::([^}]*))?}");

  private static final List<String> NAMES =
      Stream.concat(StartProperties.NAMES.stream(), Stream.of(CLUSTER, LEASE)).toList();

  private final Properties system;
  private final Map<String, String> environment;
  private final ClassLoader loader;

  PropertySources(Properties system, Map<String, String> environment, ClassLoader loader) {
    this.system = system;
    this.environment = environment;
    this.loader = loader;
  }

  /// Reads all sources. An unknown name is an error only in the file, because other tools also use
  /// the `dcore` prefix for environment variables and system properties.
  StartProperties read() {
    Map<String, String> values = new HashMap<>();
    Properties file = file();
    for (String key : file.stringPropertyNames()) {
      String name = name(key);
      if (name == null) {
        throw new Misconfigured(
            "The cluster manager has no property " + key, "correct it, or delete its line");
      }
      values.put(name, PLACEHOLDER.matcher(file.getProperty(key)).replaceAll(this::resolve));
    }
    environment.forEach(
        (variable, value) ->
            put(values, variable.toLowerCase(Locale.ROOT).replace('_', '.'), value));
    system.stringPropertyNames().forEach(key -> put(values, key, system.getProperty(key)));
    return new StartProperties(values);
  }

  private static void put(Map<String, String> values, String key, String value) {
    String name = name(key);
    if (name != null) {
      values.put(name, value);
    }
  }

  /// Returns the canonical property name for a key, ignoring case and separators, or null if it is
  /// unknown.
  private static @Nullable String name(String key) {
    if (key.startsWith(PREFIX + StartProperties.TAG)) {
      return key.substring(PREFIX.length());
    }
    return NAMES.stream()
        .filter(name -> stripSeparators(PREFIX + name).equalsIgnoreCase(stripSeparators(key)))
        .findFirst()
        .orElse(null);
  }

  private static String stripSeparators(String key) {
    return key.replaceAll("[._-]", "");
  }

  /// Resolves a placeholder from the system properties, the environment or its default, in that
  /// order. An unresolved placeholder is left as it is, and causes an error when the property is
  /// used.
  private String resolve(MatchResult placeholder) {
    String name = placeholder.group(1);
    String fallback = Objects.requireNonNullElse(placeholder.group(2), placeholder.group());
    return Matcher.quoteReplacement(
        system.getProperty(name, environment.getOrDefault(name, fallback)));
  }

  private Properties file() {
    String configured = StartProperties.unquoted(system.getProperty(CONFIG, ""));
    String location = configured.isEmpty() ? defaultLocation() : configured;
    Properties file = new Properties();
    if (location != null) {
      try (InputStream in = open(location)) {
        byte[] bytes = in.readNBytes(FILE_BYTES_MAX);
        if (in.read() >= 0) {
          throw new IOException("it has more than " + FILE_BYTES_MAX + " bytes");
        }
        file.load(new StringReader(TypedText.decode(bytes)));
      } catch (TypedText.NotUtf8 e) {
        throw new Misconfigured(location + " is not UTF-8 text", "save the file as UTF-8", e);
      } catch (IOException | IllegalArgumentException e) {
        throw new Misconfigured(
            location + " cannot be read (" + e + ")", "correct the file or -D" + CONFIG, e);
      }
    }
    return file;
  }

  private @Nullable String defaultLocation() {
    if (Files.exists(Path.of(FILE))) {
      return FILE;
    }
    return loader.getResource(FILE) == null ? null : CLASS_PATH + FILE;
  }

  private InputStream open(String location) throws IOException {
    if (!location.startsWith(CLASS_PATH)) {
      return Files.newInputStream(Path.of(StartProperties.expanded(location)));
    }
    InputStream in = loader.getResourceAsStream(location.replaceFirst(CLASS_PATH + "/?", ""));
    if (in == null) {
      throw new FileNotFoundException("it is not on the class path");
    }
    return in;
  }
}
