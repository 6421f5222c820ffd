package dev.dcore.cli.crdt;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.crdt.CrdtApi;
import dev.dcore.node.internal.crdt.CrdtApi.ObjectInfo;
import dev.dcore.node.internal.crdt.CrdtApi.ObjectPage;
import dev.dcore.node.internal.crdt.CrdtApi.Target;
import dev.dcore.node.internal.crdt.CrdtNames;
import dev.dcore.node.internal.endpoints.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/// The base class of the `dcore crdt` commands that act on one named object. A command sends all
/// its requests to the same agent.
abstract class ObjectCommand extends AskingCommand {
  static final List<Kind> ALL = List.of(Kind.values());
  static final List<Kind> KEYED = ALL.stream().filter(Kind::keyed).toList();

  static final String TYPE =
      "The object's type. Needed only if objects of several types have this name.";

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the object.")
  private String name = "";

  private @Nullable AdminClient agent;

  final AdminClient agent() throws CommandFailed {
    if (agent == null) {
      agent = agents.any();
    }
    return agent;
  }

  final <Q, A> A call(Endpoint<Q, A> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    return AgentCalls.callStore(agent(), endpoint, request);
  }

  final Target target(Kind type) throws CommandFailed {
    try {
      return Target.of(CrdtNames.id(name, type));
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
  }

  /// Determines which object the command acts on. Objects of different types can have the same
  /// name, so without `--type` this asks the agent which of them exist.
  ///
  /// @param typeOption the value of `--type`, or null if it was omitted
  /// @param acceptedTypes the types that the command works on
  final Optional<Target> find(@Nullable String typeOption, List<Kind> acceptedTypes)
      throws CommandFailed, InterruptedException {
    if (typeOption != null) {
      List<String> typeNames = acceptedTypes.stream().map(CrdtNames::word).toList();
      if (!typeNames.contains(typeOption)) {
        throw CommandFailed.usage(
            "--type for this command must be one of: " + String.join(", ", typeNames));
      }
      return Optional.of(target(acceptedTypes.get(typeNames.indexOf(typeOption))));
    }
    List<Kind> found = typesAtAgent().stream().filter(acceptedTypes::contains).toList();
    if (found.size() > 1) {
      throw CommandFailed.usage(
          "\"%s\" names objects of several types (%s): choose one with --type"
              .formatted(name, String.join(", ", found.stream().map(CrdtNames::word).toList())));
    }
    return found.isEmpty() ? Optional.empty() : Optional.of(target(found.getFirst()));
  }

  /// Like [#find], but fails if the object does not exist. The object may simply not have been
  /// replicated to the agent yet. If the consistency level is above `one`, this method therefore
  /// reads from other replicas before giving up.
  ///
  /// @param key the key that the command accesses in a set or map, or null if it accesses the whole
  ///   object
  final Target existing(@Nullable String typeOption, @Nullable String key, LevelOptions level)
      throws CommandFailed, InterruptedException {
    List<Kind> acceptedTypes = key == null ? ALL : KEYED;
    Optional<Target> found = find(typeOption, acceptedTypes);
    if (found.isEmpty() && !level.isOne()) {
      for (Kind each : acceptedTypes) {
        if (each.keyed() == (key != null)) {
          // As a side effect, the read copies the data from the other replicas to this agent.
          var _ = call(CrdtApi.GET, new CrdtApi.Key(target(each), key, level.level()));
        }
      }
      found = find(null, acceptedTypes);
    }
    if (found.isEmpty()) {
      throw missing((key == null ? "object" : "set or map") + " \"" + name + "\"", "");
    }
    return found.get();
  }

  final CommandFailed missing(String what, String advice) throws CommandFailed {
    return new CommandFailed(ErrorCode.NOT_FOUND, agent().name() + " has no " + what + advice);
  }

  /// Returns the types of the agent's objects that have this name. The agent lists objects by name
  /// prefix, with exact matches first, so the search stops at the first different name.
  private List<Kind> typesAtAgent() throws CommandFailed, InterruptedException {
    // Any type will do here, because only the validated name is needed.
    String wanted = target(Kind.COUNTER).name();
    List<Kind> types = new ArrayList<>();
    String from = null;
    do {
      ObjectPage page = call(CrdtApi.LIST, new CrdtApi.ListObjects(wanted, from));
      for (ObjectInfo each : page.objects()) {
        if (!each.name().equals(wanted)) {
          return types;
        }
        types.add(each.type());
      }
      from = page.next();
    } while (from != null);
    return types;
  }
}
