package dev.dcore.node.internal.assembly.options;

import java.io.File;
import java.nio.file.Path;
import java.util.Locale;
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

  private static final String AGENT_ONLY = "{} is ignored, because only an agent has that option";

  private AgentVariables() {}

  /// Returns the properties, with unset ones filled in from the variables.
  static StartProperties fill(
      StartProperties properties, Function<String, @Nullable String> environment) {
    Function<String, String> variables =
        name -> Objects.requireNonNullElse(environment.apply(name), "").strip();
    Stream.of("DCORE_CONFIG", "DCORE_MEMORY")
        .filter(variable -> !variables.apply(variable).isEmpty())
        .forEach(variable -> LOG.warn(AGENT_ONLY, variable));
    StartProperties filled = properties;
    for (NodeOption option : NodeOption.values()) {
      String flag = option.flag();
      // A seed's host name stands for all of its addresses too.
      String property = option == NodeOption.SEED_NAMES ? "seeds" : option.property();
      if (flag == null || flag.equals("--" + property)) {
        continue;
      }
      String variable = "DCORE_" + flag.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
      String value = variables.apply(variable);
      if (value.isEmpty()) {
        continue;
      }
      if (property == null) {
        LOG.warn(AGENT_ONLY, variable);
      } else if (filled.isSet(property)) {
        LOG.warn("{} is ignored, because dcore.{} is set", variable, property);
      } else if (option == NodeOption.DATA_DIRECTORY
          && wouldAbandonData(filled.with(property, value))) {
        LOG.warn("{} is ignored until you move the member's data there from .dcore", variable);
      } else {
        filled = filled.with(property, value);
      }
    }
    return filled;
  }

  /// Returns whether using `DCORE_DATA_DIR` would leave this member's existing data behind. That is
  /// the case if its directory is empty, while the default directory has data.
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
