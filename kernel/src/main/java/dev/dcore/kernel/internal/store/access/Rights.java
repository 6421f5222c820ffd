package dev.dcore.kernel.internal.store.access;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.internal.store.mvcc.FrameworkKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.Lease;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A caller's permissions on keys and named objects. All APIs authorize calls with this class.
/// Immutable; a check is a binary search.
///
/// Locks, settings, services and resources are stored as keys below `dcore/`, which clients access
/// directly. A right on such an object therefore includes the object's keys. A right on [Kind#KEYS]
/// never includes keys below `dcore/`, whatever its range.
///
/// The keys of a Vert.x cluster hold its web sessions and the private key of its event bus. Whoever
/// reads them can act in that cluster, so reading them needs the right to write them.
///
/// Leases have no names. Instead, a lease's id contains a hash of the name of its *holder*, the
/// caller that owns the lease:
///
/// ```text
/// bit  63  62  61            32  31       0
///      0   1   hash of the name  random
/// ```
public final class Rights {
  private static final int KINDS = Kind.values().length;

  private static final long RANDOM_BITS = 0xFFFF_FFFFL;

  private static final List<KeyRange> KEYS_WITHOUT_VERTX =
      List.of(
          new KeyRange(new byte[0], Bytes.utf8("dcore/vertx/")),
          new KeyRange(Bytes.utf8("dcore/vertx0"), null));

  public static final Rights NONE = new Builder().build();
  public static final Rights ALL = new Builder().all(Action.READ).all(Action.WRITE).build();

  /// The allowed ranges of names, with one element for each combination of action and kind.
  /// [#index] computes an element's position.
  private final List<Ranges> names;

  private final boolean readsAll;
  private final boolean writesAll;

  /// The lowest id that a lease of this holder can have, or 0 if the holder cannot own leases.
  private final long firstLease;

  private Rights(Builder builder) {
    names = builder.ranges.stream().map(Ranges::new).toList();
    readsAll = builder.readsAll;
    writesAll = builder.writesAll;
    firstLease = builder.firstLease;
  }

  @SuppressWarnings("EnumOrdinal") // The index is never stored.
  private static int index(Action action, Kind kind) {
    return action.ordinal() * KINDS + kind.ordinal();
  }

  /// Whether the action is allowed on everything, so that checks and filters can be skipped.
  public boolean allowsAll(Action action) {
    return writesAll && (action == Action.WRITE || readsAll);
  }

  /// Whether the action is allowed on the named object. Names of services and state machines cannot
  /// contain a slash, so for those kinds the prefix `billing/` also matches the name `billing`.
  public boolean allows(Action action, Kind kind, String name) {
    boolean flat = kind == Kind.SERVICES || kind == Kind.MACHINES;
    return allowsAll(action)
        || names.get(index(action, kind)).contains(Bytes.utf8(flat ? name + "/" : name));
  }

  public boolean allows(Action action, byte[] key) {
    return allowsAll(action) || names.get(index(action, Kind.KEYS)).contains(key);
  }

  /// Whether the rights cover every key of the range.
  public boolean allows(Action action, KeyRange keys) {
    return allowsAll(action) || names.get(index(action, Kind.KEYS)).covers(keys);
  }

  /// Like [#allows(Action, KeyRange)], but ignores the keys below `dcore/`, because etcd's API
  /// hides them. An empty range is allowed only if its start key is allowed.
  public boolean allowsThroughEtcd(Action action, KeyRange keys) {
    KeyRange requested = Arrays.equals(keys.from(), keys.to()) ? KvOp.only(keys.from()) : keys;
    return allowsAll(action)
        || EtcdKeys.visible(requested).stream().allMatch(part -> allows(action, part));
  }

  /// Returns the parts of a range of keys or names that may be read, in order.
  public List<KeyRange> readable(Kind kind, KeyRange range) {
    return allowsAll(Action.READ)
        ? List.of(range)
        : names.get(index(Action.READ, kind)).within(range);
  }

  /// Whether the holder may create leases. Any write permission allows that.
  public boolean allowsLeases() {
    return writesAll || firstLease != 0;
  }

  /// Whether the holder may use a lease of the native API. `READ` covers listing the lease; `WRITE`
  /// covers renewing it, revoking it and attaching keys.
  public boolean allowsLease(Action action, long lease) {
    return (action == Action.READ ? readsAll : writesAll)
        || (firstLease != 0 && (lease & ~RANDOM_BITS) == firstLease);
  }

  /// Returns the id for a new lease of this holder, or 0 if the store should choose the id.
  public long newLease(int random) {
    return writesAll || firstLease == 0 ? 0 : firstLease | Integer.toUnsignedLong(random);
  }

  /// Returns the lowest id that [#allowsLease] may allow. The holder's ids are contiguous.
  public long firstLease() {
    return readsAll ? 0 : firstLease;
  }

  /// Returns the start of a holder's range of lease ids. It is derived from a hash, so the caller
  /// must ensure that two holders do not collide.
  public static long firstLeaseOf(String holder) {
    long hash = Mix.combine(0, holder);
    return Lease.OWNED_IDS | (hash & (Lease.OWNED_IDS - 1) & ~RANDOM_BITS);
  }

  /// Builds the union of several rights.
  public static final class Builder {
    private final List<List<KeyRange>> ranges = new ArrayList<>();
    private boolean readsAll;
    private boolean writesAll;
    private long firstLease;

    public Builder() {
      for (int i = 0; i < Action.values().length * KINDS; i++) {
        ranges.add(new ArrayList<>());
      }
    }

    /// Allows an action on everything, including the keys below `dcore/`. `READ` alone leaves out
    /// the keys of Vert.x.
    public Builder all(Action action) {
      readsAll |= action == Action.READ;
      writesAll |= action == Action.WRITE;
      for (Kind kind : Kind.values()) {
        ranges
            .get(index(action, kind))
            .addAll(kind == Kind.KEYS ? KEYS_WITHOUT_VERTX : List.of(KeyRange.ALL));
      }
      return this;
    }

    /// Allows an action on a range of keys, except for those below `dcore/`.
    public Builder keys(Action action, KeyRange keys) {
      ranges.get(index(action, Kind.KEYS)).addAll(EtcdKeys.visible(keys));
      return this;
    }

    public Builder names(Action action, Scope scope) {
      for (Kind kind : scope.kinds()) {
        // The names of services are case-insensitive, and stored in lower case.
        String prefix =
            kind == Kind.SERVICES ? scope.prefix().toLowerCase(Locale.ROOT) : scope.prefix();
        KeyRange range = KeyRange.ofPrefix(Bytes.utf8(prefix));
        if (kind == Kind.KEYS) {
          var _ = keys(action, range);
        } else {
          ranges.get(index(action, kind)).add(range);
          storagePrefixes(action, kind, prefix).forEach(each -> allowReservedPrefix(action, each));
        }
      }
      // Only a right to write all kinds covers the keys of Vert.x.
      if (scope.kind() == null && action == Action.WRITE) {
        for (String prefix : FrameworkKeys.ofVertx(scope.prefix())) {
          allowReservedPrefix(Action.READ, prefix);
          allowReservedPrefix(Action.WRITE, prefix);
        }
      }
      // Every client may read the following keys, because it needs them to detect a restore from a
      // backup and to compute fencing tokens.
      List<KeyRange> read = ranges.get(index(Action.READ, Kind.KEYS));
      read.add(KvOp.only(Bytes.utf8("dcore/resource/token-base")));
      read.add(KvOp.only(Bytes.utf8("dcore/era")));
      allowReservedPrefix(Action.READ, "era/");
      read.add(KvOp.only(Bytes.utf8("dcore/large"))); // LargePut's marker key; never stored.
      return this;
    }

    /// Lets the holder create leases, and access the `guard/` keys that locks store for those
    /// leases.
    public Builder leases(String holder) {
      firstLease = firstLeaseOf(holder);
      for (Action action : Action.values()) {
        allowReservedPrefix(action, "guard/" + Long.toHexString(firstLease >>> Integer.SIZE));
      }
      return this;
    }

    private void allowReservedPrefix(Action action, String prefix) {
      byte[] key = Bytes.joined(EtcdKeys.reservedPrefix(), Bytes.utf8(prefix));
      ranges.get(index(action, Kind.KEYS)).add(KeyRange.ofPrefix(key));
    }

    /// Returns the key prefixes, below `dcore/`, that store the objects whose names start with
    /// `prefix`. The keys of resources are read-only, because only members write them.
    private static List<String> storagePrefixes(Action action, Kind kind, String prefix) {
      String escaped = NamedRules.escaped(prefix);
      return switch (kind) {
        case LOCKS ->
            Stream.concat(
                    NamedRules.PRIMITIVES.stream().map(each -> each + "/" + escaped),
                    FrameworkKeys.ofSchedules(prefix, escaped).stream())
                .toList();
        case SETTINGS -> List.of("config/" + escaped, "setting/" + escaped);
        case SERVICES -> List.of("service/" + prefix);
        case RESOURCES ->
            action == Action.READ
                ? List.of("resource/at/" + prefix, "resource-state/" + prefix)
                : List.of();
        case KEYS, QUEUES, TOPICS, VALUES, MACHINES, REQUESTS, AGGREGATES -> List.of();
      };
    }

    public Rights build() {
      return new Rights(this);
    }
  }
}
