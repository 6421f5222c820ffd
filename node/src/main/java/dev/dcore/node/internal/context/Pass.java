package dev.dcore.node.internal.context;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.KeyNames;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The name and permissions of an authenticated caller. Thread-safe.
///
/// A caller has a *role*, which covers the whole cluster, or *rights* to particular keys and named
/// objects, or both. The permissions of a pass never change. When an operator changes the caller's
/// access, the pass is [withdrawn][#withdraw] (revoked), and the caller must authenticate again.
///
/// The `refusal` methods check a permission, and return [Refusal#NONE] if access is allowed. Their
/// error messages name the key or object that was requested, but never reveal whether it exists.
public final class Pass {
  private static final ScopedValue<Pass> CURRENT = ScopedValue.newInstance();

  private static final Pass NOBODY = new Pass("nobody", null, Rights.NONE, List.of(), null);

  private final String name;
  private final @Nullable Role role;
  private final Rights rights;
  private final byte @Nullable [] guard;
  private final @Nullable Instant expiry;

  // The actions to run when the pass is withdrawn. Access is synchronized on the set.
  private final Set<Runnable> listeners = new LinkedHashSet<>();

  private volatile boolean withdrawn;

  /// @param role the role for operations on the cluster as a whole, or null if the caller has none
  /// @param premises the versions of the access grants that this pass is based on. They accompany
  ///   requests to the store as a *guard*, and the store rejects a request if they are outdated. An
  ///   empty list disables this check.
  /// @param expiry the expiry time, or null if the pass does not expire
  public Pass(
      String name,
      @Nullable Role role,
      Rights rights,
      List<AccessMachine.Premise> premises,
      @Nullable Instant expiry) {
    this.name = name;
    this.role = role;
    this.rights = rights;
    this.guard = premises.isEmpty() ? null : AccessMachine.guard(premises);
    this.expiry = expiry;
  }

  /// Returns a pass that is never withdrawn.
  public static Pass lasting(String name, Role role) {
    return new Pass(name, role, rightsOf(role).build(), List.of(), null);
  }

  /// Returns the read and write permissions that a role implies. They apply to all keys and to all
  /// named objects, such as queues.
  public static Rights.Builder rightsOf(@Nullable Role role) {
    Rights.Builder rights = new Rights.Builder();
    if (role == null || role == Role.METRICS) {
      return rights;
    }
    return role == Role.READ ? rights.all(Action.READ) : rights.all(Action.READ).all(Action.WRITE);
  }

  public String name() {
    return name;
  }

  public @Nullable Role role() {
    return role;
  }

  public Rights rights() {
    return rights;
  }

  public @Nullable Instant ends() {
    return expiry;
  }

  /// Returns whether the store verifies that this pass is still current when it handles a request;
  /// see [#call].
  public boolean isGuarded() {
    return guard != null;
  }

  // ------------------------------------------------------------------------------------- decisions

  public boolean mayRead(Kind kind, String objectName) {
    return rights.allows(Action.READ, kind, objectName);
  }

  /// Returns why an operation on the cluster as a whole is refused, or [Refusal#NONE].
  public Refusal refusal(Role needed) {
    if (role != null && role.compareTo(needed) >= 0) {
      return Refusal.NONE;
    }
    String roleDescription = role == null ? "has only rights by name" : "has the role " + role;
    return denied(
        "this needs a token with the role %s, and %s %s".formatted(needed, name, roleDescription));
  }

  public Refusal refusal(Action action, Kind kind, String objectName) {
    return rights.allows(action, kind, objectName)
        ? Refusal.NONE
        : notGranted(action, "\"" + objectName + "\" in " + kind);
  }

  public Refusal refusal(Action action, byte[] key) {
    return rights.allows(action, key) ? Refusal.NONE : notGranted(action, KeyNames.of(key));
  }

  public Refusal refusal(Action action, KeyRange keys) {
    return rights.allows(action, keys)
        ? Refusal.NONE
        : notGranted(action, KeyNames.of("all", keys));
  }

  /// Returns the error for a caller who tries to list or watch a range, but may not read any key in
  /// it.
  public Refusal lacksAny(KeyRange keys) {
    return notGranted(Action.READ, KeyNames.of("any", keys));
  }

  private Refusal notGranted(Action action, String target) {
    return lacks(action, target + ": use a name that its grant covers, or extend the grant");
  }

  public Refusal newLeaseRefusal() {
    return rights.allowsLeases()
        ? Refusal.NONE
        : lacks(Action.WRITE, "anything, which a lease requires");
  }

  /// Returns why the caller may not renew or revoke a lease, or attach a key to it.
  public Refusal leaseRefusal(long lease) {
    return rights.allowsLease(Action.WRITE, lease)
        ? Refusal.NONE
        : lacks(Action.WRITE, "leases of others");
  }

  /// Builds the refusal that says that the caller may not perform `action` on `target`.
  public Refusal lacks(Action action, String target) {
    // If the caller has a role but may write nothing (and so may hold no leases), the most useful
    // message names the role that it needs.
    boolean roleIsIrrelevant = role == null || rights.allowsLeases();
    return roleIsIrrelevant
        ? denied("%s has no right to %s %s".formatted(name, action, target))
        : refusal(Role.OPERATE).or(denied(name + " may not " + action + " " + target));
  }

  private static Refusal denied(String message) {
    return new Refusal(ErrorCode.PERMISSION_DENIED, message);
  }

  // ----------------------------------------------------------------------------- the store's check

  /// Runs work on behalf of this caller. If the pass was withdrawn at any agent, the store rejects
  /// the work's linearizable requests with [ErrorCode#PERMISSION_DENIED]. Only requests sent *from
  /// this thread* are checked.
  public <T extends @Nullable Object, X extends Throwable> T call(ScopedValue.CallableOp<T, X> work)
      throws X {
    return ScopedValue.where(CURRENT, this).call(work);
  }

  /// Returns the pass of the enclosing [#call].
  ///
  /// @throws java.util.NoSuchElementException if there is no enclosing call
  public static Pass current() {
    return CURRENT.get();
  }

  /// Like [#current], but returns an empty optional if the thread is not working on behalf of a
  /// caller.
  public static Optional<Pass> find() {
    return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
  }

  /// Wraps work so that it runs with this thread's current pass, if any, on whichever thread calls
  /// it.
  public static <T extends @Nullable Object, X extends Throwable>
      ScopedValue.CallableOp<T, X> carried(ScopedValue.CallableOp<T, X> work) {
    Pass pass = find().orElse(null);
    return pass == null ? work : () -> pass.call(work);
  }

  /// Runs work without the current pass. Use it for work that several callers share, which must not
  /// fail because one caller's pass was withdrawn.
  public static <T extends @Nullable Object, X extends Throwable> T none(
      ScopedValue.CallableOp<T, X> work) throws X {
    return NOBODY.call(work);
  }

  /// Returns the guard for this thread's requests to the store, or null if they need none.
  public static byte @Nullable [] currentGuard() {
    return CURRENT.isBound() ? CURRENT.get().guard : null;
  }

  // ------------------------------------------------------------------------------------ withdrawal

  /// Whether the pass has neither expired nor, as far as this agent knows, been withdrawn.
  public boolean isValid(Scheduler clock) {
    return !withdrawn && (expiry == null || !expiry.isBefore(clock.now()));
  }

  /// Registers an action to run once when the pass is withdrawn, for example to end a watch. If the
  /// pass is already withdrawn, the action runs immediately. It does not run when the pass merely
  /// expires. The action must not block.
  public Subscription onWithdrawn(Runnable action) {
    // Wrap the action, so that registering it twice creates two entries in the set.
    Runnable wrapper = () -> action.run();
    synchronized (listeners) {
      if (!withdrawn) {
        listeners.add(wrapper);
        return () -> {
          synchronized (listeners) {
            listeners.remove(wrapper);
          }
        };
      }
    }
    action.run();
    return () -> {};
  }

  /// Like [#onWithdrawn], but also runs the action when the pass expires.
  public Subscription onEnded(Scheduler clock, Runnable action) {
    Subscription withdrawal = onWithdrawn(action);
    if (expiry == null) {
      return withdrawal;
    }
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    var _ =
        clock
            .timeout(closed, Duration.between(clock.now(), expiry))
            .exceptionally(
                _ -> {
                  clock.execute(action);
                  return false;
                });
    return () -> {
      withdrawal.close();
      closed.complete(true);
    };
  }

  /// Invalidates the pass now, and runs its listeners on the scheduler's threads.
  public void withdraw(Scheduler scheduler) {
    List<Runnable> waiting;
    synchronized (listeners) {
      withdrawn = true;
      waiting = new ArrayList<>(listeners);
      listeners.clear();
    }
    waiting.forEach(scheduler::execute);
  }
}
