package dev.dcore.sim.program;

import dev.dcore.node.internal.base.Role;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the manual lets each credential do. It uses none of the product's code for rights.
final class AccessModel {
  /// The names that `access grant` is used for.
  static final List<String> HOLDERS = List.of("alice", "billing", "shop");

  /// The names of etcd's users.
  static final List<String> USERS = List.of("app", "batch");

  /// The name of the [Kind#ANONYMOUS] client.
  static final String ANYONE = "anyone";

  /// @param read prefixes, as `access grant` takes them
  record Terms(@Nullable Role role, List<String> read, List<String> write) {
    static Terms of(@Nullable Role role) {
      return new Terms(role, List.of(), List.of());
    }

    boolean has(Role needed) {
      return role != null && role.compareTo(needed) >= 0;
    }

    boolean writes(String kind, String name) {
      return has(Role.OPERATE) || covers(write, kind, name);
    }

    boolean reads(String kind, String name) {
      return has(Role.READ) || covers(read, kind, name) || writes(kind, name);
    }

    private static boolean covers(List<String> prefixes, String kind, String name) {
      return prefixes.stream()
          .anyMatch(each -> name.startsWith(each) || (kind + ":" + name).startsWith(each));
    }
  }

  /// An interval of virtual time.
  record Span(long fromNanos, long toNanos) {
    static final Span NEVER = new Span(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  /// An acknowledged grant or revocation.
  ///
  /// @param number rises with time, across all installations
  /// @param terms null for a revocation
  /// @param expiry contains the moment of expiry on every agent's clock
  record Change(int number, String name, @Nullable Terms terms, Span expiry) {}

  enum Kind {
    TOKEN,
    /// Has only the role of the token that it was derived from.
    DASHBOARD,
    CERTIFICATE,
    /// The password of one of etcd's users.
    PASSWORD,
    /// A client of the etcd port without a name. Enabling authentication revokes it.
    ANONYMOUS;

    boolean isToken() {
      return this == TOKEN || this == DASHBOARD;
    }
  }

  /// @param origin null for a credential that follows whatever its name is granted
  record Credential(Kind kind, String name, String secret, @Nullable Change origin) {
    @Override
    public String toString() {
      return kind + " of " + name + (origin == null ? "" : " from change " + origin.number);
    }
  }

  record Lease(long id, String holder, List<String> keys) {}

  sealed interface Call {
    /// Whether it is refused even at an agent that has not heard of a withdrawal.
    default boolean isLinearizable() {
      return !(this instanceof Inspect || this instanceof Watch);
    }
  }

  record Get(String key) implements Call {}

  record Put(String key) implements Call {}

  record Watch(String key) implements Call {}

  record Enqueue(String queue) implements Call {}

  record Take(String queue) implements Call {}

  record Renew(Lease lease) implements Call {}

  record Revoke(Lease lease) implements Call {}

  /// A query about the cluster itself.
  record Inspect(String path, Role needed) implements Call {}

  /// All but the first two are reasons for a refusal.
  enum Verdict {
    ALLOWED,
    /// The manual permits both outcomes.
    EITHER,
    WITHDRAWN,
    /// Withdrawn, although a backup from before the withdrawal was restored.
    WITHDRAWN_SINCE_BACKUP,
    /// Granted in an installation that is lost, and not brought back by a restore.
    LOST,
    EXPIRED,
    OUT_OF_SCOPE,
    FOREIGN_LEASE,
    FOREIGN_KEY_ON_LEASE
  }

  /// The latest changes that an installation or a backup knows, by name.
  static final class Knowledge {
    private final Map<String, Change> grants = new TreeMap<>();
    private Map<String, Change> accounts = new TreeMap<>();

    /// When etcd's accounts were last written, on the scale of [Change#number].
    private int accountsWritten;

    private Map<String, Change> about(String name) {
      return HOLDERS.contains(name) ? grants : accounts;
    }

    private @Nullable Change latest(String name) {
      return about(name).get(name);
    }
  }

  private Knowledge known = new Knowledge();
  private Knowledge restored = new Knowledge();
  private int clock;

  /// Whether the running store is another one than that of the backups.
  private boolean reinstalled;

  /// Whether this installation has done nothing to etcd's accounts but add to them.
  private boolean onlyAdded = true;

  Change change(String name, @Nullable Terms terms, Span expiry) {
    Change change = new Change(++clock, name, terms, expiry);
    Change before = known.about(name).put(name, change);
    if (!HOLDERS.contains(name)) {
      known.accountsWritten = clock;
      onlyAdded &= before == null;
    }
    return change;
  }

  boolean isGranted(String name) {
    Change change = known.latest(name);
    return change != null && change.terms != null;
  }

  boolean isRevoked(String name) {
    return known.latest(name) != null && !isGranted(name);
  }

  Knowledge backUp() {
    Knowledge copy = new Knowledge();
    copy.grants.putAll(known.grants);
    copy.accounts.putAll(known.accounts);
    copy.accountsWritten = known.accountsWritten;
    return copy;
  }

  void reinstall() {
    known = new Knowledge();
    restored = new Knowledge();
    reinstalled = true;
    onlyAdded = true;
  }

  /// Follows the table in `docs/reference/restores.md#rights-after-a-restore`.
  void restore(Knowledge backup) {
    backup.grants.forEach(
        (name, saved) -> known.grants.merge(name, saved, (a, b) -> a.number > b.number ? a : b));
    if (backup.accountsWritten >= known.accountsWritten) {
      known.accounts = new TreeMap<>(backup.accounts);
      known.accountsWritten = backup.accountsWritten;
    } else {
      if (reinstalled && onlyAdded) {
        backup.accounts.forEach(known.accounts::putIfAbsent);
      }
      known.accountsWritten = ++clock;
    }
    restored = backup;
    reinstalled = false;
  }

  /// @param time during which the call may take effect
  Verdict verdict(Credential who, Call call, Span time) {
    Change now = known.latest(who.name);
    if (now == null) {
      return who.origin == null ? Verdict.ALLOWED : Verdict.LOST;
    }
    if (now.terms == null || (who.origin != null && !who.origin.equals(now))) {
      return who.origin != null && who.origin.equals(restored.latest(who.name))
          ? Verdict.WITHDRAWN_SINCE_BACKUP
          : Verdict.WITHDRAWN;
    }
    if (time.fromNanos > now.expiry.toNanos) {
      return Verdict.EXPIRED;
    }
    Verdict verdict = verdict(who, now.terms, call);
    return verdict == Verdict.ALLOWED && time.toNanos >= now.expiry.fromNanos
        ? Verdict.EITHER
        : verdict;
  }

  /// Whether the grant that a credential came from allowed a call.
  static boolean wasAllowed(Credential who, Call call) {
    Terms terms = who.origin == null ? null : who.origin.terms;
    return terms != null && verdict(who, terms, call) == Verdict.ALLOWED;
  }

  private static Verdict verdict(Credential who, Terms granted, Call call) {
    Terms terms = who.kind == Kind.DASHBOARD ? Terms.of(granted.role) : granted;
    return switch (call) {
      case Get(String key) -> inScope(terms.reads("keys", key));
      case Watch(String key) -> inScope(terms.reads("keys", key));
      case Put(String key) -> inScope(terms.writes("keys", key));
      case Enqueue(String queue) -> inScope(terms.writes("queues", queue));
      case Take(String queue) -> inScope(terms.writes("queues", queue));
      case Inspect(String _, Role needed) -> inScope(terms.has(needed));
      case Renew(Lease lease) -> onLease(who.name, terms, lease);
      case Revoke(Lease lease) -> onLease(who.name, terms, lease);
    };
  }

  private static Verdict onLease(String name, Terms terms, Lease lease) {
    if (terms.has(Role.OPERATE)) {
      return Verdict.ALLOWED;
    }
    if (terms.write.isEmpty()) {
      return Verdict.OUT_OF_SCOPE;
    }
    if (!lease.holder.equals(name)) {
      return Verdict.FOREIGN_LEASE;
    }
    return lease.keys.stream().allMatch(key -> terms.writes("keys", key))
        ? Verdict.ALLOWED
        : Verdict.FOREIGN_KEY_ON_LEASE;
  }

  private static Verdict inScope(boolean covered) {
    return covered ? Verdict.ALLOWED : Verdict.OUT_OF_SCOPE;
  }
}
