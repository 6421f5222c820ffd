package dev.dcore.kernel.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NamedMachinesTest {
  private final OrderedBytes bytes = new MemoryBytes();
  private long position;

  /// A state machine that accepts commands up to `version`. A command's first byte is its version,
  /// and its result is the state's version.
  private record Released(int version) implements StateMachine {
    @Override
    public int versionOf(byte[] command) {
      return command[0];
    }

    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      return new byte[] {(byte) state.version()};
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return query;
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return command[0] > version ? "no such command" : "";
    }
  }

  private ReplicatedState state(Map<String, StateMachine> named) {
    return new ReplicatedState(
        new StateStore(bytes),
        new NamedMachines(new KvMachine(StoreLimits.DEFAULT), new TreeMap<>(named)),
        ReplicatedState.Config.DEFAULT);
  }

  private static Operation command(int version) {
    return Operation.Execute.once(NamedMachines.request("m", new byte[] {(byte) version}));
  }

  private int applied(ReplicatedState state, int version) throws UnknownCommand {
    Applied applied = state.apply(++position, new ReplicatedEntry(0, command(version)).encode());
    return assertInstanceOf(Applied.Executed.class, applied).result()[0];
  }

  private static Refusal refusal(ReplicatedState state, int version, String... features) {
    return state.codedRefusal(
        command(version), 0, new Abilities(1, Long.MAX_VALUE, List.of(features)));
  }

  @Test
  void commandNeedsVotersThatKnowItUntilOneOfItsVersionWasExecuted() throws Exception {
    ReplicatedState state = state(Map.of("m", new Released(2)));

    for (int version = 1; version <= 2; version++) {
      assertEquals(ErrorCode.UNSUPPORTED, refusal(state, version).code());
      assertEquals(ErrorCode.UNSUPPORTED, refusal(state, version, "m/1", "n/2").code());
      assertEquals(Refusal.NONE, refusal(state, version, "m/2"));
    }

    int _ = applied(state, 1);
    assertEquals(Refusal.NONE, refusal(state, 1));
    assertEquals(ErrorCode.UNSUPPORTED, refusal(state, 2).code());
  }

  @Test
  void allReplicasExecuteACommandAtOneVersion() throws Exception {
    ReplicatedState state = state(Map.of("m", new Released(2)));
    assertEquals(1, applied(state, 1));
    assertEquals(1, applied(state, 2));
    assertEquals(2, applied(state, 1));

    ReplicatedState older = state(Map.of("m", new Released(1)));

    UnknownCommand unknown = assertThrows(UnknownCommand.class, () -> applied(older, 1));
    assertTrue(String.valueOf(unknown.getMessage()).contains("start it with the newer program"));
  }

  @Test
  void arbitraryRequestsAreRefusedOrDispatched() throws Exception {
    ReplicatedState state = state(Map.of("m", new Released(1)));
    for (byte[] strange : new byte[][] {{}, {0}, {0, 0}, {0, -1, 'm'}, {0, 2, 'm'}, {0, 1, 'n'}}) {
      Operation command = Operation.Execute.once(strange);
      assertTrue(!state.codedRefusal(command, 0, StateHistory.UNLIMITED).sentence().isEmpty());
      assertThrows(UnknownQuery.class, () -> state.query(strange));
    }
    byte[] question = "text".getBytes(UTF_8);
    assertArrayEquals(question, state.query(NamedMachines.request("m", question)));
  }
}
