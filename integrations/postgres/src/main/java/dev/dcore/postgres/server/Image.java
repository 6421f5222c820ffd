package dev.dcore.postgres.server;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What PostgreSQL's Docker image makes of a container's environment and command: a server with one
/// superuser and one database, in which that user runs the scripts.
///
/// @param password null if the server trusts all clients
/// @param settings the settings on the server's command line, by their names in lower case
/// @param scriptZone the time zone of the scripts' sessions; null for that of the server
public record Image(
    String user,
    @Nullable String password,
    String database,
    Map<String, String> settings,
    @Nullable String scriptZone) {

  /// Returns the SQL that creates the user and the database.
  String setUp() {
    String role = quoted('"', user);
    return "create user %s superuser password %s; %s owner %s %s"
        .formatted(
            role,
            password == null ? "null" : quoted('\'', password),
            (database.equals("postgres") ? "alter" : "create")
                + " database "
                + quoted('"', database),
            database.equals("postgres") ? "to" : "=",
            role);
  }

  private static String quoted(char quote, String text) {
    return quote + text.replace("" + quote, "" + quote + quote) + quote;
  }
}
