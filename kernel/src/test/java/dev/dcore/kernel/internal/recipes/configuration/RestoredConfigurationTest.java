package dev.dcore.kernel.internal.recipes.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.recipes.locks.Controller;
import dev.dcore.kernel.internal.recipes.locks.HolderEffect;
import dev.dcore.kernel.internal.recipes.locks.HolderInput;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.SettingChange;
import dev.dcore.kernel.store.WatchNotice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests a program that follows a key while the store is restored from a backup.
class RestoredConfigurationTest implements ConfigurationListener {
  private static final long LEASE = 7;
  private static final long NEW_ERA = 1L << 32;

  private final List<String> told = new ArrayList<>();
  private final ConfigurationDuty duty = new ConfigurationDuty("p", this, false);
  private final Controller controller = new Controller(ConfigurationKeys.ALL, duty);
  private final List<KvMutation> written = new ArrayList<>();
  private int reading;
  private int watching;
  private long nowNanos;

  @BeforeEach
  void followUntilTheSecondChange() {
    duty.follow("k");
    step(new HolderInput.Begin());
    step(new HolderInput.Joined(LEASE));
    read(21, state(2, 202, 21), value(1, "good", 10), value(2, "bad", 20));
    step(new HolderInput.Noticed(watching, List.of(new WatchNotice.Resync(NEW_ERA))));
  }

  @Test
  void aProgramRevertsToTheBackupsValue() {
    read(NEW_ERA, state(1, 101, 11), value(1, "good", 10));
    assertEquals(List.of("bad", "good"), told);
  }

  @Test
  void aProgramRevertsEvenIfNoRevisionDecreases() {
    read(NEW_ERA + 1, state(1, 101, NEW_ERA + 1), value(1, "good", 10));
    assertEquals(List.of("bad", "good"), told);
  }

  /// A version 0.2 agent reuses change numbers.
  @Test
  void aProgramAppliesADifferentChangeWithTheSameNumber() {
    read(NEW_ERA + 2, state(2, 303, NEW_ERA + 2), value(2, "newer", NEW_ERA + 1));
    assertEquals(List.of("bad", "newer"), told);
  }

  /// A ZooKeeper failover also makes revisions jump, and must not be mistaken for a restore.
  @Test
  void aJumpOfTheRevisionDoesNotRefuseAPendingChange() throws Exception {
    SettingChange pending = new SettingChange(2, 202, "ann", 0, false, 0, "", "");
    SettingChange current = new SettingChange(1, 101, "ann", 0, false, 0, "", "");
    byte[] state = KeyState.CODEC.encode(new KeyState(1, current, pending, List.of()));
    KvItem stored = new KvItem(ConfigurationKeys.state("k"), state, 1, 20, 1, 0);
    read(NEW_ERA, stored, value(1, "good", 10), value(2, "bad", 20));
    written.clear();

    nowNanos += 2_000_000_000L;
    step(new HolderInput.Woken());

    KvOp.Put decision =
        written.stream()
            .flatMap(each -> ((KvMutation.Txn) each).then().stream())
            .map(KvOp.Put.class::cast)
            .filter(put -> Arrays.equals(put.key(), ConfigurationKeys.past("k", 2)))
            .findAny()
            .orElseThrow();
    assertEquals(pending, SettingChange.CODEC.decode(decision.value()));
  }

  /// The change may have been in effect between the backup and the restore.
  @Test
  void theOutcomeOfItsOwnChangeThatTheRestoreRefusedIsUnknown() {
    duty.propose(new Proposal("k", 2, 303, "p", 0, true, 0, new byte[0], Fence.NONE), 0);
    byte[] refused =
        SettingChange.CODEC.encode(
            new SettingChange(3, 303, "p", 0, true, 0, SettingChange.RESTORE, "x"));
    KvItem past = new KvItem(ConfigurationKeys.past("k", 3), refused, NEW_ERA, NEW_ERA, 1, 0);
    read(NEW_ERA, state(2, 202, 21), past, value(2, "bad", 20));
    assertEquals(List.of("bad", "unknown"), told);
  }

  private void read(long revision, KvItem... items) {
    step(new HolderInput.Answered(reading, new KvAnswer.Found(revision, List.of(items), false)));
  }

  private void step(HolderInput input) {
    controller.step(
        nowNanos,
        input,
        effect -> {
          if (effect instanceof HolderEffect.Ask ask) {
            reading = ask.request();
          } else if (effect instanceof HolderEffect.Watch watch) {
            watching = watch.request();
          } else if (effect instanceof HolderEffect.Execute(int _, KvMutation command, var _)) {
            written.add(command);
          }
        });
  }

  private static KvItem state(long number, long id, long revision) {
    SettingChange current = new SettingChange(number, id, "ann", 0, false, 0, "", "");
    KeyState state =
        new KeyState(number, current, SettingChange.NONE, List.of(new KeyState.Judge(LEASE)));
    return new KvItem(
        ConfigurationKeys.state("k"), KeyState.CODEC.encode(state), 1, revision, 1, 0);
  }

  private static KvItem value(long number, String text, long revision) {
    byte[] key = ConfigurationKeys.value("k", number);
    return new KvItem(key, Bytes.utf8(text), revision, revision, 1, 0);
  }

  @Override
  public void changed(String key, SettingChange change, byte[] value) {
    told.add(new String(value, StandardCharsets.UTF_8));
  }

  @Override
  public void judge(String key, long change, byte[] value) {}

  @Override
  public void decided(Proposal proposal, SettingChange change) {}

  @Override
  public void failed(Proposal proposal, ErrorCode code, String reason) {
    told.add(code.indeterminate() ? "unknown" : "failed");
  }
}
