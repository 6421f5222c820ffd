package dev.dcore.postgres.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The installed server's settings, and the rule for which of them a test may change: the defaults
/// of sessions, and some limits. Any other could open a real port, start background work, or divert
/// the log, and so must keep its value.
final class Settings {
  /// Lists the settings, with tabs between the components of [Setting].
  static final String QUERY =
      """
      select concat_ws(E'\\t', lower(name), setting, current_setting(name), context, vartype)
      from pg_settings""";

  private static final List<String> OF_SERVER = List.of("internal", "postmaster", "sighup");
  private static final List<String> OF_LOG = List.of("log_min_messages", "lc_messages");
  private static final Pattern LIMIT =
      Pattern.compile("shared_buffers|max_(connections|prepared_transactions|.*locks_per_.*)");

  /// @param value the value in the setting's base unit
  /// @param shown the value as `SHOW` prints it
  private record Setting(String name, String value, String shown, String context, String type) {
    boolean allows(String wanted) {
      boolean isFree =
          LIMIT.matcher(name).matches() || !(OF_SERVER.contains(context) || OF_LOG.contains(name));
      String same =
          switch (type.equals("bool") ? wanted.toLowerCase(Locale.ROOT) : "") {
            case "true", "yes", "1" -> "on";
            case "false", "no", "0" -> "off";
            default -> wanted;
          };
      return isFree || same.equalsIgnoreCase(value) || same.equalsIgnoreCase(shown);
    }
  }

  private final Map<String, Setting> byName = new TreeMap<>();

  /// @param rows the result of [#QUERY]
  Settings(List<String> rows) {
    for (String row : rows) {
      String[] cells = row.split("\t", -1);
      byName.put(cells[0], new Setting(cells[0], cells[1], cells[2], cells[3], cells[4]));
    }
  }

  /// Returns the names of the settings that cannot have these values. A name with a dot belongs to
  /// an extension or to the application.
  List<String> refused(Map<String, String> wanted) {
    return wanted.entrySet().stream()
        .filter(
            each ->
                byName.containsKey(each.getKey())
                    ? !byName.get(each.getKey()).allows(each.getValue())
                    : !each.getKey().contains("."))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns what `ALTER SYSTEM` has set in a data directory.
  static Map<String, String> altered(Path data) throws IOException {
    Map<String, String> settings = new TreeMap<>();
    for (String line : Files.readAllLines(data.resolve("postgresql.auto.conf"))) {
      String[] parts = line.split(" = '|'$", 3);
      if (parts.length == 3) {
        settings.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
      }
    }
    return settings;
  }
}
