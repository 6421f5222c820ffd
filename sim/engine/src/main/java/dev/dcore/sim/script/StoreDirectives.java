package dev.dcore.sim.script;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.KeepAlive;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Executes the script directives that use the replicated store. Each goes through one node's
/// client, as an embedding program would, and prints the response. The output must be the same on
/// real and simulated nodes, so it omits log positions, which depend on the number of elections.
final class StoreDirectives {
  /// The timeout of each call, equal to the default of the client API.
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  private final World world;

  StoreDirectives(World world) {
    this.world = world;
  }

  /// Executes a directive, and returns its output.
  ///
  /// @param arguments the directive's arguments
  String perform(Directive directive, List<String> arguments) {
    return switch (directive) {
      case PUT -> mutate(arguments, put(arguments));
      case GET -> get(arguments.getFirst(), arguments.get(1), level(arguments));
      case CAS ->
          mutate(
              arguments,
              KvMutation.Txn.compareAndSet(
                  bytes(arguments.get(1)), bytes(arguments.get(2)), bytes(arguments.get(3))));
      case DELETE -> mutate(arguments, KvOp.Delete.of(bytes(arguments.get(1))));
      case GRANT ->
          mutate(
              arguments,
              new KvMutation.GrantLease(
                  Long.parseLong(arguments.get(1)),
                  ScriptRun.duration(arguments.get(2)).toNanos()));
      case KEEP_ALIVE -> keepAlive(arguments.getFirst(), Long.parseLong(arguments.get(1)));
      case REVOKE ->
          mutate(arguments, new KvMutation.RevokeLease(Long.parseLong(arguments.get(1))));
      case TRANSFER ->
          request(leader(), new GroupRequest.TransferLeadership(id(arguments.getFirst())));
      case RECONFIGURE ->
          request(
              leader(), new GroupRequest.Reconfigure(arguments.stream().map(this::id).toList()));
      default -> throw new IllegalArgumentException(directive + " is not a store directive");
    };
  }

  /// Parses `NODE KEY VALUE` or `NODE KEY VALUE lease NUMBER`.
  private static KvOp.Put put(List<String> arguments) {
    long lease = arguments.size() == 5 ? Long.parseLong(arguments.get(4)) : 0;
    return new KvOp.Put(bytes(arguments.get(1)), bytes(arguments.get(2)), lease);
  }

  private static ReadLevel level(List<String> arguments) {
    return arguments.size() < 3
        ? ReadLevel.LINEARIZABLE
        : ReadLevel.valueOf(arguments.get(2).toUpperCase(Locale.ROOT));
  }

  /// Returns the leader with the highest term among the running, unpaused nodes.
  String leader() {
    String found = leaderOrNull();
    if (found == null) {
      throw new ScriptFailed("there is no leader");
    }
    return found;
  }

  @Nullable String leaderOrNull() {
    String found = null;
    long term = -1;
    for (String node : world.awake()) {
      GroupAnswer.Status status = status(node);
      if (status != null && status.raft().role() == Role.LEADER && status.raft().term() > term) {
        term = status.raft().term();
        found = node;
      }
    }
    return found;
  }

  /// Returns the first running, unpaused node other than the leader.
  String follower() {
    String leader = leader();
    return world.awake().stream()
        .filter(node -> !node.equals(leader))
        .findFirst()
        .orElseThrow(() -> new ScriptFailed("there is no follower"));
  }

  /// Whether a key has this value in a node's local replica; `-` means absent.
  boolean reads(String node, String key, String value) {
    return get(node, key, ReadLevel.LOCAL).equals(value.equals("-") ? "nothing" : value);
  }

  /// Describes each node's role, term and applied index, for an error message.
  String views() {
    StringBuilder views = new StringBuilder();
    for (String node : world.awake()) {
      GroupAnswer.Status status = status(node);
      if (status == null) {
        views.append(node).append(" is starting; ");
        continue;
      }
      views.append(node).append(' ').append(status.raft().role().label());
      views.append(" term=").append(status.raft().term());
      views.append(" applied=").append(status.state()).append("; ");
    }
    return views.toString();
  }

  /// Returns the status of a node's replica, or null while the node is starting.
  private GroupAnswer.@Nullable Status status(String node) {
    return ask(node, new GroupRequest.AskStatus()) instanceof GroupAnswer.Status status
        ? status
        : null;
  }

  private String request(String node, GroupRequest request) {
    return switch (ask(node, request)) {
      case GroupAnswer.Done _ -> "done";
      case GroupAnswer.Replied(ClientReply.Rejected(var _, String reason)) -> "rejected: " + reason;
      case GroupAnswer.Replied(ClientReply.NotLeader(var _, String reason, var _)) ->
          "not the leader: " + reason;
      case GroupAnswer.Replied(ClientReply.Indeterminate(String reason)) ->
          "indeterminate: " + reason;
      case GroupAnswer other ->
          throw new ScriptFailed(node + " sent an unexpected response: " + other);
    };
  }

  private GroupAnswer ask(String node, GroupRequest request) {
    return ((Delivery.GroupAnswered)
            world.ask(node, requestId -> new Command.UseGroup(requestId, request)))
        .answer();
  }

  private String mutate(List<String> arguments, KvMutation mutation) {
    byte[] command = KvMessages.MUTATIONS.encode(mutation);
    return executeAndFormat(
        arguments.getFirst(), requestId -> new Command.Submit(requestId, command, TIMEOUT_NANOS));
  }

  private String get(String node, String key, ReadLevel level) {
    byte[] query = KvMessages.QUERIES.encode(new KvQuery.Get(bytes(key), 0));
    return executeAndFormat(
        node, requestId -> new Command.Ask(requestId, query, level, TIMEOUT_NANOS));
  }

  private String keepAlive(String node, long lease) {
    byte[] question = KvMessages.KEEP_ALIVES.encode(new KeepAlive(lease));
    return executeAndFormat(
        node, requestId -> new Command.AskLeader(requestId, question, TIMEOUT_NANOS));
  }

  private String executeAndFormat(String node, LongFunction<Command.OfGroup> command) {
    return switch (((Delivery.Completed) world.ask(node, command)).outcome()) {
      case Outcome.Ok(byte[] body) -> text(body);
      case Outcome.Rejected(String reason) -> "rejected: " + reason;
      case Outcome.Indeterminate(String reason) -> "indeterminate: " + reason;
    };
  }

  private static String text(byte[] body) {
    KvAnswer answer;
    try {
      answer = KvMessages.ANSWERS.decode(body);
    } catch (MalformedFrame e) {
      throw new ScriptFailed("the store's answer is malformed: " + e.reason());
    }
    return switch (answer) {
      case KvAnswer.Stored stored -> "stored version=" + stored.version();
      case KvAnswer.Deleted deleted -> "deleted " + deleted.keys();
      case KvAnswer.Found(long _, List<KvItem> items, boolean _) ->
          items.isEmpty()
              ? "nothing"
              : new String(items.getFirst().value(), StandardCharsets.UTF_8);
      case KvAnswer.Decided decided -> decided.succeeded() ? "swapped" : "not swapped";
      case KvAnswer.Granted granted -> "lasts " + granted.ttlNanos() / 1_000_000 + "ms";
      case KvAnswer.Revoked revoked -> "revoked keys=" + revoked.keys();
      case KvAnswer.Compacted _ -> "compacted";
      case KvAnswer.Leases leases -> leases.leases().size() + " leases";
      case KvAnswer.Failed failed -> "failed: " + failed.message();
    };
  }

  private NodeId id(String node) {
    return world.group().id(node);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
