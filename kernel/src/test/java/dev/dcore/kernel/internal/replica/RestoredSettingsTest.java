package dev.dcore.kernel.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.recipes.configuration.ConfigurationKeys;
import dev.dcore.kernel.internal.recipes.configuration.KeyState;
import dev.dcore.kernel.internal.store.KvEra;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.SettingChange;
import dev.dcore.kernel.store.StoreLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

/// These tests use closely spaced eras, as restores in quick succession would produce.
class RestoredSettingsTest {
  private static final SettingChange CURRENT =
      new SettingChange(1, 101, "ann", 0, false, 0, "", "");
  private static final byte[] IDLE =
      KeyState.CODEC.encode(new KeyState(1, CURRENT, SettingChange.NONE, List.of()));

  private final KvMachine machine = new KvMachine(StoreLimits.DEFAULT);
  private final GroupState state =
      new GroupState(new MemoryBytes(), machine, ReplicatedState.Config.DEFAULT, _ -> {});

  /// A deletion has no value key, so only the state key shows that it is pending.
  @Test
  void aPendingChangeIsRefusedAndALateDecisionFails() throws Exception {
    byte[] key = ConfigurationKeys.state("k");
    SettingChange deletion = new SettingChange(2, 202, "bob", 0, true, 0, "", "");
    put(key, KeyState.CODEC.encode(new KeyState(1, CURRENT, deletion, List.of())));
    KvCompare undecided = KvCompare.revisionIs(key, get(key).revision());

    restore(100);

    assertFalse(undecided.holds(get(key)));
    assertEquals(
        new KeyState(100, CURRENT, SettingChange.NONE, List.of()),
        KeyState.CODEC.decode(get(key).value()));
    SettingChange past = SettingChange.CODEC.decode(get(ConfigurationKeys.past("k", 2)).value());
    assertEquals(List.of(202L, SettingChange.RESTORE), List.of(past.id(), past.refusedBy()));
  }

  @Test
  void settingsOfAllPagesContinueInTheEraAndOtherBytesStay() throws Exception {
    byte[] foreign = {(byte) 0xff};
    put(ConfigurationKeys.state("a"), foreign);
    for (int i = 0; i <= 1_000; i++) {
      put(ConfigurationKeys.state("k" + i), IDLE);
    }

    restore(2_000);

    assertEquals(1, get(ConfigurationKeys.state("a")).revision());
    for (int i = 0; i <= 1_000; i++) {
      assertEquals(
          2_000, KeyState.CODEC.decode(get(ConfigurationKeys.state("k" + i)).value()).decided());
    }
  }

  @Test
  void aTransactionOfAnEarlierEraIsRefused() {
    assertEquals(0, era());
    assertTrue(refusal(0).isEmpty());
    restore(100);
    restore(200);

    assertEquals(200, era());
    assertEquals(ErrorCode.CONFLICT, refusal(0).code());
    assertEquals(ErrorCode.CONFLICT, refusal(100).code());
    assertTrue(refusal(200).isEmpty());
  }

  private Refusal refusal(long era) {
    KvMutation write = KvEra.fenced(era, List.of(), List.of(new KvOp.Put(Bytes.utf8("k"), IDLE)));
    return machine.codedRefusal(KvMessages.MUTATIONS.encode(write), state.replicated().reader());
  }

  private void restore(long era) {
    state.restore(List.of(new NodeId(1, 1)), GroupRestore.NOTHING, new NewEra(era, 0));
  }

  private void put(byte[] key, byte[] value) {
    Operation put = Operation.Execute.once(KvMessages.MUTATIONS.encode(new KvOp.Put(key, value)));
    byte[] entry = new ReplicatedEntry(0, put).encode();
    state.apply(new Entry(state.position() + 1, 1, Entry.Kind.COMMAND, entry));
  }

  private long era() {
    return KvEra.of(ask(KvEra.query()));
  }

  private KvItem get(byte[] key) {
    return ask(new KvQuery.Get(key, 0)).items().getFirst();
  }

  private KvAnswer.Found ask(KvQuery query) {
    return (KvAnswer.Found) KvMachine.query(query, state.replicated().reader());
  }
}
