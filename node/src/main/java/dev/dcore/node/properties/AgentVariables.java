package dev.dcore.node.properties;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets an embedded member accept the environment variables of `dcore agent`, which users often
/// copy from an agent's container. Only variables whose property has a different name are mapped
/// here. The others, such as `DCORE_NAME` and `DCORE_EXPECT`, already match a property.
final class AgentVariables {
  private static final Logger LOG = LoggerFactory.getLogger(AgentVariables.class);

  private static final String DATA_DIR = "DCORE_DATA_DIR";

  private static final List<Map.Entry<String, String>> PROPERTIES =
      List.of(
          Map.entry(DATA_DIR, "data-directory"),
          Map.entry("DCORE_JOIN", "seeds"),
          Map.entry("DCORE_JOIN_DNS", "seeds"),
          Map.entry("DCORE_STATE", "storage-engine"),
          Map.entry("DCORE_TAG", "tags"));

  private static final List<String> AGENT_ONLY_VARIABLES =
      List.of(
          "DCORE_AUTHORITY_DIR",
          "DCORE_CERTIFICATE_HOST",
          "DCORE_CONFIG",
          "DCORE_CRDT_REPLICAS",
          "DCORE_ELECTION_TIMEOUT",
          "DCORE_HISTORY",
          "DCORE_HISTORY_SIZE",
          "DCORE_JOIN_FILE",
          "DCORE_MEMORY",
          "DCORE_PROTECTION");

  private AgentVariables() {}

  /// Returns the properties, with unset ones filled in from the variables.
  static StartProperties fill(
      StartProperties properties, Function<String, @Nullable String> environment) {
    Function<String, String> variables =
        name -> Objects.requireNonNullElse(environment.apply(name), "").strip();
    AGENT_ONLY_VARIABLES.stream()
        .filter(name -> !variables.apply(name).isEmpty())
        .forEach(name -> LOG.warn("{} is ignored, because only an agent has that option", name));
    StartProperties filled = properties;
    for (Map.Entry<String, String> each : PROPERTIES) {
      String value = variables.apply(each.getKey());
      if (value.isEmpty()) {
        continue;
      }
      StartProperties next = filled.with(each.getValue(), value);
      if (filled.isSet(each.getValue())) {
        LOG.warn("{} is ignored, because dcore.{} is set", each.getKey(), each.getValue());
      } else if (each.getKey().equals(DATA_DIR) && wouldAbandonData(next)) {
        LOG.warn("{} is ignored until you move the member's data there from .dcore", DATA_DIR);
      } else {
        filled = next;
      }
    }
    return filled;
  }

  /// Returns whether using `DCORE_DATA_DIR` would leave this member's existing data behind. Earlier
  /// releases ignored the variable, so the directory that it names may be empty while the data is
  /// in the default directory.
  private static boolean wouldAbandonData(StartProperties properties) {
    Path directory = properties.path("data-directory");
    String name = properties.text("name");
    return directory != null
        && children(directory).allMatch("lost+found"::equals)
        && children(MemberStart.DIRECTORIES)
            .anyMatch(
                each ->
                    name == null
                        ? each.matches(".+-\\d+") || each.equals(ThisMachine.hostName())
                        : each.equals(name));
  }

  private static Stream<String> children(Path directory) {
    String[] names = new File(directory.toString()).list();
    return names == null ? Stream.empty() : Stream.of(names);
  }
}
