package dev.dcore.cli.agents;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.remote.AgentChoice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// The agents that the user listed in `--agent` or `DCORE_AGENT`. For each agent that turns out to
/// be unavailable, the list also records the error.
final class AgentList {
  private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");
  private static final Pattern SCHEME = Pattern.compile("(?i)^https?://");

  /// Makes the client for a name or an address.
  @FunctionalInterface
  interface Lookup {
    AdminClient client(String entry) throws CommandFailed;
  }

  /// Rejects an empty value, so that a script's unset variable does not select an arbitrary agent.
  static final class Converter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      if (entries(text).isEmpty()) {
        throw new TypeConversionException("the value is empty: name an agent, or omit the option");
      }
      return text;
    }
  }

  private final List<AdminClient> agents = new ArrayList<>();

  /// The error of each unavailable agent, keyed by the agent's display name.
  private final Map<String, CommandFailed> failures = new LinkedHashMap<>();

  /// Creates a client for each entry. A stopped agent is only recorded as unavailable.
  ///
  /// @throws CommandFailed if an entry is invalid
  AgentList(List<String> entries, Lookup lookup) throws CommandFailed {
    for (String entry : entries) {
      try {
        agents.add(lookup.client(entry));
      } catch (CommandFailed e) {
        if (e.code() != ErrorCode.UNAVAILABLE) {
          throw e;
        }
        failures.put(entry, e);
      }
    }
  }

  /// Splits a list into distinct names and addresses. An address may be a URL copied from a
  /// browser.
  static List<String> entries(String text) {
    return SEPARATOR
        .splitAsStream(text)
        .map(TypedText::word)
        .filter(entry -> !entry.isEmpty())
        .map(entry -> isAddress(entry) ? entry.replaceFirst("(?<=\\d)/+$", "") : entry)
        .map(entry -> SCHEME.matcher(entry).replaceFirst(it -> it.group().toLowerCase(Locale.ROOT)))
        .distinct()
        .toList();
  }

  static boolean isAddress(String entry) {
    return entry.indexOf(':') >= 0;
  }

  /// Returns the agents that are not known to be stopped. They may still be unreachable.
  List<AdminClient> agents() {
    return List.copyOf(agents);
  }

  /// Selects an available agent with [AgentChoice#amongListed].
  ///
  /// @param lastChoice the name of an agent to use only if no other responds
  AdminClient choose(AgentChoice choice, String lastChoice) throws CommandFailed {
    return choice
        .amongListed(agents, lastChoice, this::recordFailure)
        .orElseThrow(() -> failure("none of the listed agents is available"));
  }

  /// Asks the agents for their member names, and returns the first agent named `member`.
  Optional<AdminClient> find(String member) {
    for (AdminClient agent : agents) {
      try {
        if (AgentChoice.greet(agent).facts().name().equals(member)) {
          return Optional.of(agent);
        }
      } catch (IOException e) {
        recordFailure(agent, e);
      }
    }
    return Optional.empty();
  }

  private void recordFailure(AdminClient agent, IOException failure) {
    failures.put(agent.name(), AgentCalls.unreachable(agent.name(), agent, failure));
  }

  /// Returns a failure whose message is `summary` followed by each agent's error. If all agents
  /// failed with the same error code, the result has that code too.
  CommandFailed failure(String summary) {
    List<ErrorCode> codes = failures.values().stream().map(CommandFailed::code).distinct().toList();
    List<String> reasons = failures.values().stream().map(Throwable::getMessage).toList();
    return reasons.isEmpty()
        ? CommandFailed.usage(summary)
        : new CommandFailed(
            codes.size() == 1 ? codes.getFirst() : ErrorCode.UNAVAILABLE,
            summary + ": " + String.join("; ", reasons));
  }
}
