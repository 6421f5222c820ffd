package dev.dcore.node.internal.coordination.configuration;

import dev.dcore.io.coordinators.Control;
import dev.dcore.io.coordinators.FencedStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.recipes.configuration.ConfigurationDuty;
import dev.dcore.kernel.internal.recipes.configuration.ConfigurationKeys;
import dev.dcore.kernel.internal.recipes.configuration.ConfigurationListener;
import dev.dcore.kernel.internal.recipes.configuration.KeyState;
import dev.dcore.kernel.internal.recipes.configuration.Proposal;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.KvEra;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.SettingChange;
import dev.dcore.node.ChangeRefused;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Connects one program (a member or a client) to the shared configuration. Thread-safe.
///
/// A change to a key takes effect only if every program that *follows* (subscribes to) the key
/// votes to accept it. This session watches the keys that the program follows, votes on changes by
/// running the program's validators, and proposes the program's own changes. The protocol itself
/// runs in a background task, the *duty*.
public final class ConfigurationSession {
  /// How long a proposal waits for its decision. It exceeds [#VALIDATION_TIMEOUT], so that an
  /// unresponsive member causes a refusal rather than a timeout.
  private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(20);

  /// How long local validators may take. Other members get the same time to vote.
  private static final Duration VALIDATION_TIMEOUT = Duration.ofSeconds(15);

  private final LinearizableStore store;
  private final String member;
  private final Scheduler scheduler;
  private final ConfigurationDuty duty;
  private @Nullable Control startedControl;
  private final FollowedKeys followed;
  private final Map<Long, CompletableFuture<SettingChange>> pendingProposals =
      new ConcurrentHashMap<>();

  /// The keys that this program watches but cannot vote on, for example because it lacks write
  /// permission.
  private final Set<String> nonVotingKeys = ConcurrentHashMap.newKeySet();

  /// Creates a session.
  ///
  /// @param member the name under which other programs see this one
  /// @param selective whether to read only the keys that this program needs
  public ConfigurationSession(
      LinearizableStore store, String member, Scheduler scheduler, boolean selective) {
    this.store = store;
    this.member = member;
    this.scheduler = scheduler;
    this.duty = new ConfigurationDuty(member, new Listener(), selective);
    this.followed =
        new FollowedKeys(scheduler, store, ConfigurationKeys::state, this::follow, this::unfollow);
  }

  public LinearizableStore store() {
    return store;
  }

  public String member() {
    return member;
  }

  /// Returns the size of the configuration, which is known only while the duty runs.
  synchronized CompletableFuture<List<Occupancy>> occupancy() {
    CompletableFuture<List<Occupancy>> tables = new CompletableFuture<>();
    if (startedControl == null
        || !startedControl.run(() -> tables.complete(List.of(duty.occupancy())))) {
      tables.complete(List.of());
    }
    return tables;
  }

  FollowedKeys followed() {
    return followed;
  }

  /// Returns whether this is a verdict that this program is about to delete, because it has
  /// released the key.
  synchronized boolean isResigning(ConfigurationKeys verdict) {
    return startedControl != null
        && verdict.number() == startedControl.lease()
        && followed.get(verdict.name()) == null;
  }

  private void follow(String key) {
    // Voting requires a store session, so open one if necessary.
    boolean _ = control().takePart();
    boolean _ = control().run(() -> duty.follow(key));
  }

  private void unfollow(String key) {
    boolean _ =
        control()
            .run(
                () -> {
                  duty.unfollow(key);
                  nonVotingKeys.remove(key);
                });
  }

  /// Proposes a change to a key whose current state is `state`, and waits for the decision.
  ///
  /// @param restores the number of the change to roll back to, or 0 if this is not a rollback
  /// @param enteredByHand whether a person may have entered the value by hand. If so, validators
  ///   reject unknown fields as typos
  /// @return the change, which is now in effect
  /// @throws ChangeRefused if a member rejects the change, or a concurrent change came first
  public SettingChange propose(
      String key,
      KeyState state,
      boolean deletes,
      long restores,
      byte[] value,
      boolean enteredByHand,
      String by)
      throws KvStoreFailed, InterruptedException {
    // After a restore from a backup, a key that the backup lacks must not reuse its old change
    // numbers. Each restore raises the store's *era* number, so changes are numbered above the era.
    long era =
        KvEra.of(
            StoreCalls.await(
                store.store().ask(KvEra.query(), ReadLevel.LINEARIZABLE), KvAnswer.Found.class));
    if (!deletes) {
      validateUnlessVoting(key, value, enteredByHand);
    }
    long previousNumber = state.inEra(era).decided();
    // The sign of the id passes `enteredByHand` to the voters. Positive means true.
    long id = (enteredByHand ? 1 : -1) * scheduler.random().nextLong(1, Long.MAX_VALUE);
    long atMillis = scheduler.currentMillis();
    CompletableFuture<SettingChange> decided = new CompletableFuture<>();
    Function<Fence, CompletableFuture<SettingChange>> start =
        fence -> {
          var proposal =
              new Proposal(key, previousNumber, id, by, atMillis, deletes, restores, value, fence);
          if (!control().run(() -> duty.propose(proposal, era))) {
            throw new IllegalStateException("the node is stopped");
          }
          return scheduler.timeout(decided, DECISION_TIMEOUT);
        };
    pendingProposals.put(id, decided);
    try {
      SettingChange change =
          FencedStore.of(store.store()).holders().write(start, KvStoreFailed::new).get();
      SettingGroup localSettings = followed.get(key);
      if (localSettings != null && change.id() == id && !change.isRefused()) {
        localSettings.awaitApplied(change.number(), DECISION_TIMEOUT);
      }
      return requireAccepted(key, id, change);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof KvStoreFailed failed) {
        throw failed;
      }
      String lastError = control().trouble();
      throw new KvStoreFailed(
          ErrorCode.INDETERMINATE,
          "timed out waiting for the vote on the change"
              + (lastError.isEmpty() ? "" : ": " + lastError));
    } finally {
      pendingProposals.remove(id);
      // After an interrupt, the release of a grant must not wait for the decision.
      decided.cancel(false);
      boolean _ = control().run(() -> duty.forget(key, id));
    }
  }

  /// Runs this program's validators on its own change, if the vote will not run them. That is the
  /// case if the program cannot vote on the key, or is still registering as a voter. Registration
  /// is complete once the key's value is known.
  private void validateUnlessVoting(String key, byte[] value, boolean enteredByHand)
      throws ChangeRefused, InterruptedException {
    SettingGroup localSettings = followed.get(key);
    if (localSettings != null && (!localSettings.isKnown() || nonVotingKeys.contains(key))) {
      Refusal refusal = localSettings.validate(value, enteredByHand, VALIDATION_TIMEOUT);
      if (!refusal.isEmpty()) {
        throw refused(key, member, refusal.sentence());
      }
    }
  }

  private static SettingChange requireAccepted(String key, long id, SettingChange change)
      throws ChangeRefused {
    if (change.id() != id) {
      throw new ChangeRefused(
          change.by(),
          "its change came first",
          change.by() + " is changing \"" + key + "\" concurrently; read its value, and retry");
    }
    if (change.isRefused()) {
      throw refused(key, change.refusedBy(), change.reason());
    }
    return change;
  }

  static ChangeRefused refused(String key, String member, String reason) {
    return new ChangeRefused(
        member, reason, member + " refuses the change of \"" + key + "\": " + reason);
  }

  /// Returns the handle of the background task, and starts the task on first use. It starts lazily
  /// because plain reads do not need it.
  private synchronized Control control() {
    Control control = startedControl;
    if (control == null) {
      control = store.control(ConfigurationKeys.ALL, duty);
      startedControl = control;
    }
    return control;
  }

  /// Called on the duty's thread.
  private final class Listener implements ConfigurationListener {
    /// Validates a proposed value, and casts this program's vote. A positive `changeId` means that
    /// the value may have been entered by hand.
    @Override
    public void judge(String key, long changeId, byte[] value) {
      SettingGroup group = followed.get(key);
      if (group == null) {
        return; // The duty is about to resign from the vote.
      }
      group.validateAsync(
          value,
          changeId > 0,
          refusal -> {
            boolean _ = control().run(() -> duty.judged(key, changeId, refusal.sentence()));
          });
    }

    @Override
    public void changed(String key, SettingChange change, byte[] value) {
      SettingGroup group = followed.get(key);
      if (group != null) {
        group.apply(change.number(), change.hasValue() ? value : null);
      }
    }

    @Override
    public void observes(String key) {
      nonVotingKeys.add(key);
    }

    @Override
    public void decided(Proposal proposal, SettingChange change) {
      CompletableFuture<SettingChange> pending = pendingProposals.get(proposal.id());
      if (pending != null) {
        pending.complete(change);
      }
    }

    @Override
    public void failed(Proposal proposal, ErrorCode code, String reason) {
      CompletableFuture<SettingChange> pending = pendingProposals.get(proposal.id());
      if (pending != null) {
        pending.completeExceptionally(new KvStoreFailed(code, reason));
      }
    }
  }
}
