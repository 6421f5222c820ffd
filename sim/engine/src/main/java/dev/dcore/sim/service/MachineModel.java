package dev.dcore.sim.service;

import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.sim.history.SequentialModel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Uses a state machine as its own sequential specification for the linearizability check. The
/// model's state is a map of keys to values. To apply a request, the model loads that map into a
/// new in-memory instance of the machine, and runs the request there. The given map is never
/// modified.
record MachineModel(Supplier<? extends StateMachine> machine)
    implements SequentialModel<SortedMap<ByteBuffer, ByteBuffer>, MachineModel.Request, Outcome> {
  /// A client's command or query.
  record Request(byte[] bytes, boolean command) {}

  @Override
  public SortedMap<ByteBuffer, ByteBuffer> initial() {
    return Collections.emptySortedMap();
  }

  /// Returns the state after the request, or null if the request cannot produce `output`. A null
  /// `output` means that the outcome is unknown, and matches any result.
  @Override
  public @Nullable SortedMap<ByteBuffer, ByteBuffer> apply(
      SortedMap<ByteBuffer, ByteBuffer> state, Request request, @Nullable Outcome output) {
    StateStore store = new StateStore(new MemoryBytes());
    PreloadedMachine loaded = new PreloadedMachine(machine.get(), state);
    ReplicatedState replica = new ReplicatedState(store, loaded, ReplicatedState.Config.DEFAULT);
    SortedMap<ByteBuffer, ByteBuffer> after = new TreeMap<>(state);
    byte[] answer;
    try {
      // The first entry only loads the state. Its command is ignored.
      Applied _ = replica.apply(1, logEntry(request.bytes));
      if (request.command) {
        Applied.Executed executed = (Applied.Executed) replica.apply(2, logEntry(request.bytes));
        answer = executed.result();
        for (Entry entry : executed.written()) {
          after.remove(ByteBuffer.wrap(entry.key()));
          if (!entry.tombstone()) {
            after.put(ByteBuffer.wrap(entry.key()), ByteBuffer.wrap(entry.value()));
          }
        }
      } else {
        answer = replica.query(request.bytes);
      }
    } catch (UnknownCommand | UnknownQuery e) {
      return null;
    }
    boolean outputMatches = output == null || Arrays.equals(answer, ((Outcome.Ok) output).body());
    return outputMatches ? after : null;
  }

  private static byte[] logEntry(byte[] command) {
    return new ReplicatedEntry(0, Operation.Execute.once(command)).encode();
  }

  @Override
  public String describe(Request request, @Nullable Outcome output) {
    String answer = output instanceof Outcome.Ok(byte[] body) ? format(body) : "?";
    return (request.command ? "submit " : "query ") + format(request.bytes) + " → " + answer;
  }

  /// Formats bytes as text, as a number, or else in hexadecimal.
  private static String format(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    return text.chars().allMatch(c -> c >= ' ' && c <= '~')
        ? '"' + text + '"'
        : bytes.length == Long.BYTES
            ? String.valueOf(ByteBuffer.wrap(bytes).getLong())
            : HexFormat.of().formatHex(bytes);
  }

  /// Wraps the state machine to preload a state. The first command is a dummy that only writes
  /// `state` to the store. Later commands go to the wrapped state machine.
  @SuppressWarnings("ByteBufferBackingArray") // They wrap whole arrays.
  private record PreloadedMachine(StateMachine machine, SortedMap<ByteBuffer, ByteBuffer> state)
      implements StateMachine {
    @Override
    public byte[] apply(byte[] command, StateWriter writer) throws UnknownCommand {
      if (writer.position() > 1) {
        return machine.apply(command, writer);
      }
      state.forEach((key, value) -> writer.put(key.array(), value.array()));
      return command;
    }

    @Override
    public byte[] query(byte[] query, StateHistory history) throws UnknownQuery {
      return machine.query(query, history);
    }

    @Override
    public String refusal(byte[] command, StateReader reader) {
      return ""; // An empty reason accepts the command.
    }
  }
}
