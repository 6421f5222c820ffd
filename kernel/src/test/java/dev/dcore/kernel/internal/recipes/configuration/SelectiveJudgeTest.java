package dev.dcore.kernel.internal.recipes.configuration;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.SettingChange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the races of a judge that does not see the others' verdicts, nor its keys in order.
class SelectiveJudgeTest implements ConfigurationListener, Duty.Writes {
  private final ConfigurationDuty duty = new ConfigurationDuty("p", this, true);
  private final List<KvOp> written = new ArrayList<>();
  private final List<String> judged = new ArrayList<>();

  private void store(byte[] key, byte[] value, long revision) {
    duty.follow("k");
    duty.onKey(new KvItem(key, value, 1, revision, 1, 0));
    duty.review(0, this);
  }

  private void propose(long id, long revision) {
    SettingChange change = new SettingChange(1, id, "ann", 0, false, 0, "", "");
    store(
        ConfigurationKeys.state("k"),
        KeyState.CODEC.encode(KeyState.NONE.propose(change, List.of(), false)),
        revision);
  }

  @Test
  void joiningDuringAVoteInvalidatesADecisionInFlight() {
    propose(101, 10);

    assertArrayEquals(ConfigurationKeys.state("k"), ((KvOp.Put) written.getLast()).key());
  }

  @Test
  void theValueOfAWithdrawnChangeIsNotTakenForThatOfTheNext() {
    store(ConfigurationKeys.judge("k", lease()), Verdict.CODEC.encode(new Verdict("p", 0, "")), 5);
    propose(101, 10);
    propose(102, 12);
    store(ConfigurationKeys.value("k", 1), Bytes.utf8("withdrawn"), 10);
    store(ConfigurationKeys.value("k", 1), Bytes.utf8("next"), 12);

    assertEquals(List.of("next"), judged);
  }

  @Override
  public void judge(String key, long change, byte[] value) {
    judged.add(new String(value, StandardCharsets.UTF_8));
  }

  @Override
  public void changed(String key, SettingChange change, byte[] value) {}

  @Override
  public void decided(Proposal proposal, SettingChange change) {}

  @Override
  public void failed(Proposal proposal, ErrorCode code, String reason) {}

  @Override
  public long lease() {
    return 7;
  }

  @Override
  public boolean free(String subject) {
    return true;
  }

  @Override
  public boolean isOver(String subject) {
    return true;
  }

  @Override
  public void write(String subject, KvMutation.Txn change, Fence fence) {
    written.addAll(change.then());
  }

  @Override
  public void wakeAt(long nanos) {}
}
