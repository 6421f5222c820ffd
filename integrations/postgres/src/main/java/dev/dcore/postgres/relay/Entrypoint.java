package dev.dcore.postgres.relay;

import dev.dcore.postgres.server.Image;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Reads a container's environment and command, as the entry point of PostgreSQL's image does.
final class Entrypoint {
  /// The options of `initdb` that ask for what the simulated server has anyway.
  private static final Pattern OWN_INITDB_OPTIONS =
      Pattern.compile("(\\s*((--encoding[= ]|-E ?)(?i:UTF-?8)|--lc-collate[= ]C|--no-sync))*\\s*");

  private static final List<String> CHECKS_PASSWORD = List.of("scram-sha-256", "md5", "password");

  private Entrypoint() {}

  /// @param refuse receives the name of each variable and argument that cannot be applied
  static Image read(Map<?, ?> environment, List<String> command, Consumer<String> refuse) {
    Map<String, String> variables = new TreeMap<>();
    environment.forEach(
        (name, value) -> {
          if (value != null && !value.equals("")) {
            variables.put(name.toString(), value.toString());
          }
        });
    String user = Objects.requireNonNullElse(variables.remove("POSTGRES_USER"), "postgres");
    String database = Objects.requireNonNullElse(variables.remove("POSTGRES_DB"), user);
    String password = variables.remove("POSTGRES_PASSWORD");
    if (variables.remove("POSTGRES_HOST_AUTH_METHOD", "trust")) {
      password = null;
    } else if (password == null) {
      refuse.accept("an empty POSTGRES_PASSWORD");
    }
    // PostgreSQL's default, which a server without a container does not have.
    Map<String, String> settings = new TreeMap<>(Map.of("max_prepared_transactions", "0"));
    String zone = variables.remove("TZ");
    if (zone != null) {
      settings.put("timezone", zone);
    }
    String scriptZone = variables.remove("PGTZ");
    variables.forEach(
        (name, value) -> {
          if (!changesNothing(name, value)) {
            refuse.accept(name);
          }
        });
    readCommand(new ArrayDeque<>(command), settings, refuse);
    return new Image(user, password, database, settings, scriptZone);
  }

  private static boolean changesNothing(String variable, String value) {
    return switch (variable) {
      case "PGDATA" -> true;
      case "POSTGRES_HOST_AUTH_METHOD" -> CHECKS_PASSWORD.contains(value);
      case "POSTGRES_INITDB_ARGS" -> OWN_INITDB_OPTIONS.matcher(value).matches();
      default -> false;
    };
  }

  private static void readCommand(
      Deque<String> words, Map<String, String> settings, Consumer<String> refuse) {
    if ("postgres".equals(words.peek())) {
      words.remove();
    }
    while (!words.isEmpty()) {
      String word = words.remove();
      String option = word.equals("-c") && !words.isEmpty() ? word + words.remove() : word;
      String[] setting = option.split("=", 2);
      if (setting.length < 2 || !setting[0].matches("-[c-].+")) {
        refuse.accept("the command from '" + option + "' on");
        return;
      }
      settings.put(setting[0].substring(2).replace('-', '_').toLowerCase(Locale.ROOT), setting[1]);
    }
  }
}
