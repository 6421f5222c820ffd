package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Runs the key-value store and several named state machines on one log and one state. The named
/// state machines are built-in ones, such as queues, or user-defined ones. A request selects a
/// state machine by name, and each state machine sees only its own keys.
///
/// This class also executes [StoreTransaction]s, which span several state machines. It refuses a
/// command unless all voters support it.
///
/// ```text
/// Requests (commands and queries)
///   0x00, name length (1 byte), name, body   for the named state machine
///   any other first byte                     for the key-value store
///
/// Storage keys
///   m<name>/<key>   a key of the named state machine
///   v<name>         the highest command version that it has executed (4 bytes)
/// ```
public final class NamedMachines implements StateMachine {
  /// The name of the state machine that stores access rights. The steps of a [StoreTransaction]
  /// must not address this state machine or the [QuotaMachine]. Clients supply those steps, and
  /// could otherwise change their own rights and quotas.
  public static final String ACCESS = ".access";

  /// The name of the state machine of rate limiters. If one of its steps fails, the transaction
  /// ends like one whose comparison failed, so that the caller runs it again.
  public static final String LIMITER = ".limiter";

  /// The first byte of a request to a named state machine. No message of [KvMessages] begins with
  /// it.
  private static final byte NAMED = 0;

  private final KvMachine keyValues;
  private final SortedMap<String, StateMachine> named;

  /// Combines the key-value store with the given state machines.
  ///
  /// @param named the state machines by name; a name has 1 to 127 ASCII characters and no `/`
  public NamedMachines(KvMachine keyValues, SortedMap<String, ? extends StateMachine> named) {
    this.keyValues = keyValues;
    this.named = Collections.unmodifiableSortedMap(new TreeMap<>(named));
  }

  /// Addresses a command or query to the state machine with this name.
  public static byte[] request(String name, byte[] body) {
    byte[] ascii = name.getBytes(StandardCharsets.US_ASCII);
    return Bytes.joined(new byte[] {NAMED, (byte) ascii.length}, ascii, body);
  }

  /// Splits the output of [#request] into the state machine's name and the body. The name is empty
  /// if the bytes are not addressed to a named state machine.
  public static Map.Entry<String, byte[]> addressee(byte[] bytes) {
    Request request = Request.named(bytes);
    return Map.entry(request.name, request.body);
  }

  /// Returns the name of the key-value state machine. The name does not depend on the other state
  /// machines, so a data directory can be opened with or without them.
  @Override
  public String name() {
    return keyValues.name();
  }

  @Override
  public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
    if (StoreTransaction.isIn(command)) {
      return apply(
          KvMessages.TRANSACTIONS.decodeOrThrow(command, "a transaction", UnknownCommand::new),
          state);
    }
    Request request = Request.of(command);
    if (request == null) {
      return keyValues.apply(command, state);
    }
    StateWriter machineState = writerOf(request, state);
    byte[] result = apply(request, machineState, state);
    state.add(request.keys(), machineState);
    return result;
  }

  private byte[] apply(StoreTransaction transaction, StateWriter state) throws UnknownCommand {
    byte[] encodedAnswer =
        transaction.isExtended()
            ? KvMachine.applyExtended(transaction, state)
            : keyValues.apply(KvMessages.MUTATIONS.encode(transaction.keys()), state);
    KvAnswer answer =
        KvMessages.ANSWERS.decodeOrThrow(encodedAnswer, "an answer", UnknownCommand::new);
    if (!(answer instanceof KvAnswer.Decided outcome && outcome.succeeded())) {
      return encodedAnswer;
    }
    // One writer for each state machine, so that its later steps see its earlier ones.
    SortedMap<String, StateWriter> writers = new TreeMap<>();
    for (StoreTransaction.Step step : transaction.steps()) {
      Request request = Request.named(step.command());
      StateWriter machineState =
          writers.computeIfAbsent(request.name, _ -> writerOf(request, state));
      byte[] result = apply(request, machineState, state);
      if (step.required().length > 0 && !Arrays.equals(result, step.required())) {
        state.discard();
        if (request.name.equals(LIMITER)) {
          return KvMessages.ANSWERS.encode(new KvAnswer.Decided(0, false, List.of()));
        }
        // The empty answer tells the caller that a step failed and nothing was written.
        return new byte[0];
      }
    }
    writers.forEach((name, machineState) -> state.add(Request.keys(name), machineState));
    return encodedAnswer;
  }

  /// See [Metered#withoutOptionalData].
  byte @Nullable [] withoutOptionalData(byte[] command) {
    Request request = Request.of(command);
    if (request == null || !(named.get(request.name) instanceof Metered machine)) {
      return null;
    }
    byte[] body = machine.withoutOptionalData(request.body);
    return body == null ? null : request(request.name, body);
  }

  boolean isForUserMachine(byte[] command) {
    Request request = Request.of(command);
    return request != null && named.get(request.name) instanceof UserMachine;
  }

  private static StateWriter writerOf(Request request, StateWriter state) {
    return state.of(request.keys(), Math.max(1, request.version(state)));
  }

  /// Applies a command to a named state machine, and records the command's version if it is the
  /// highest so far.
  ///
  /// @param machineState the writer for that state machine's keys
  private byte[] apply(Request request, StateWriter machineState, StateWriter state)
      throws UnknownCommand {
    StateMachine machine = named.get(request.name);
    if (machine == null) {
      throw new UnknownCommand(request.missingOn("this node").sentence());
    }
    int versionInUse = request.version(state);
    if (versionInUse > machine.version()) {
      throw new UnknownCommand(
          "the group uses newer commands of the state machine \""
              + request.name
              + "\" than this node knows: start it with the newer program");
    }
    byte[] result = machine.apply(request.body, machineState);
    int version = machine.versionOf(request.body);
    if (version > versionInUse) {
      var _ = state.overwrite(request.versionKey(), ByteBuffer.allocate(4).putInt(version).array());
    }
    return result;
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    Request request = Request.of(query);
    if (request == null) {
      return keyValues.query(query, state);
    }
    StateMachine machine = named.get(request.name);
    if (machine == null) {
      Refusal missing = request.missingOn("the node that was asked");
      throw new UnknownQuery(missing.code(), missing.sentence());
    }
    return machine.query(request.body, state.of(request.keys()));
  }

  @Override
  public String refusal(byte[] command, StateReader state) {
    return codedRefusal(command, state).sentence();
  }

  @Override
  public Refusal codedRefusal(byte[] command, StateReader state) {
    if (StoreTransaction.isIn(command)) {
      try {
        return refusal(KvMessages.TRANSACTIONS.decode(command), state);
      } catch (MalformedFrame e) {
        return new Refusal(ErrorCode.UNSUPPORTED, "a transaction cannot be read: " + e.reason());
      }
    }
    Request request = Request.of(command);
    return request == null ? keyValues.codedRefusal(command, state) : refusal(request, state);
  }

  private Refusal refusal(StoreTransaction transaction, StateReader state) {
    int steps = transaction.steps().size();
    if (steps > StoreTransaction.STEPS_MAX) {
      return new Refusal(
          ErrorCode.LIMIT_EXCEEDED,
          "the transaction has %s jobs and messages; the limit is %s"
              .formatted(steps, StoreTransaction.STEPS_MAX));
    }
    Refusal refusal =
        transaction.isExtended()
            ? keyValues.extendedRefusal(transaction, state)
            : keyValues.codedRefusal(KvMessages.MUTATIONS.encode(transaction.keys()), state);
    for (int i = 0; i < steps && refusal.isEmpty(); i++) {
      Request step = Request.named(transaction.steps().get(i).command());
      refusal =
          step.name.equals(ACCESS) || step.name.equals(QuotaMachine.NAME)
              ? new Refusal(
                  ErrorCode.PERMISSION_DENIED, "a transaction cannot change rights or quotas")
              : refusal(step, state);
    }
    return refusal;
  }

  private Refusal refusal(Request request, StateReader state) {
    StateMachine machine = named.get(request.name);
    if (machine == null) {
      return request.missingOn("the leader");
    }
    StateHistory wholeState = (StateHistory) state;
    Refusal refusal = machine.codedRefusal(request.body, wholeState.of(request.keys()));
    boolean supported =
        !refusal.isEmpty()
            || machine.versionOf(request.body) <= request.version(state)
            || votersKnow(wholeState, request.name, requiredVersion(request, machine));
    return supported
        ? refusal
        : new Refusal(
            ErrorCode.UNSUPPORTED,
            "not all voters have this state machine \""
                + request.name
                + "\": start each of them with the same program");
  }

  /// Returns the version of the state machine that all voters must support.
  ///
  /// Built-in state machines have names that begin with a dot. They require only the version of
  /// this command, so that older commands keep working during a rolling upgrade. User-defined state
  /// machines require the version that the leader runs, because an application deploys them to all
  /// nodes together.
  private static int requiredVersion(Request request, StateMachine machine) {
    return request.name.startsWith(".") ? machine.versionOf(request.body) : machine.version();
  }

  /// Returns whether all voters support this version of the named state machine.
  ///
  /// @param state the state that is passed to [StateMachine#refusal]
  public static boolean votersKnow(StateReader state, String name, int version) {
    return state instanceof StateHistory history && history.allHave(feature(name, version));
  }

  private static String feature(String name, int version) {
    return name + "/" + version;
  }

  @Override
  public List<String> features() {
    return named.entrySet().stream()
        .map(each -> feature(each.getKey(), each.getValue().version()))
        .toList();
  }

  @Override
  public List<String> featuresInUse(StateReader state) {
    KeyRange versions = KeyRange.ofPrefix(new Request("", new byte[0]).versionKey());
    return state.list(versions, Integer.MAX_VALUE, OrderedView.Order.ASCENDING).stream()
        .map(
            each ->
                new String(each.key(), 1, each.key().length - 1, StandardCharsets.US_ASCII)
                    + "/"
                    + Bytes.getInt(each.value(), 0))
        .toList();
  }

  @Override
  public long heldBytesMax() {
    return keyValues.heldBytesMax();
  }

  @Nullable QuotaMachine quotas() {
    return named.get(QuotaMachine.NAME) instanceof QuotaMachine quotas ? quotas : null;
  }

  HistoryLimits historyLimits() {
    return keyValues.historyLimits();
  }

  @Override
  public int version() {
    return keyValues.version();
  }

  @Override
  public int versionRequired() {
    return keyValues.versionRequired();
  }

  @Override
  public int versionOf(byte[] command) {
    return Request.of(command) == null ? keyValues.versionOf(command) : 1;
  }

  @Override
  public Companion companion() {
    SortedMap<String, Companion> companions = new TreeMap<>();
    named.forEach(
        (name, machine) -> {
          Companion companion = machine.companion();
          if (!companion.equals(Companion.NONE)) {
            companions.put(name, companion);
          }
        });
    return companions.isEmpty()
        ? keyValues.companion()
        : new NamedCompanions(keyValues.companion(), companions);
  }

  /// A command or query addressed to a named state machine. A malformed request gets the empty
  /// name, which no state machine has, and is therefore refused.
  record Request(String name, byte[] body) {
    /// Parses a request.
    ///
    /// @return null if the bytes are a request for the key-value store
    static @Nullable Request of(byte[] bytes) {
      if (bytes.length < 2 || bytes[0] != NAMED) {
        return null;
      }
      int end = 2 + Byte.toUnsignedInt(bytes[1]);
      return end > bytes.length
          ? new Request("", bytes)
          : new Request(
              new String(bytes, 2, end - 2, StandardCharsets.US_ASCII),
              Arrays.copyOfRange(bytes, end, bytes.length));
    }

    /// Like [#of], but treats a request for the key-value store as malformed.
    static Request named(byte[] bytes) {
      Request request = of(bytes);
      return request == null ? new Request("", bytes) : request;
    }

    KeySpace keys() {
      return keys(name);
    }

    static KeySpace keys(String name) {
      return new KeySpace(("m" + name + "/").getBytes(StandardCharsets.US_ASCII));
    }

    byte[] versionKey() {
      return ("v" + name).getBytes(StandardCharsets.US_ASCII);
    }

    /// Returns the highest command version that the state machine has executed, or 0 before its
    /// first command.
    int version(StateReader state) {
      byte[] version = state.get(versionKey());
      return version == null ? 0 : Bytes.getInt(version, 0);
    }

    /// Returns the refusal to send if a replica lacks the state machine.
    ///
    /// @param replica how the message refers to that replica, such as "the leader"
    Refusal missingOn(String replica) {
      return new Refusal(
          ErrorCode.UNSUPPORTED,
          replica
              + " has no state machine \""
              + name
              + "\": start it with NodeBuilder.stateMachine(\""
              + name
              + "\", …)");
    }
  }
}
