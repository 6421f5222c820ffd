package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The condition on a holder's write: the keys that stand for its grants must still be in the
/// store. A *grant* is a lock, a permit, a leadership or the ownership of a resource. Every replica
/// checks the fence when it applies the [command][Operation.Execute].
///
/// Invariant: a grant's key never returns, so a fence that has failed fails forever. A refused
/// command therefore needs no record in its session.
public record Fence(List<Key> keys) {
  /// The fence of a write that is made under no grant.
  public static final Fence NONE = new Fence(List.of());

  /// The maximum of [#bytes], which each write adds to the log. It is enough for 1,000 locks.
  public static final int BYTES_MAX = 128 << 10;

  private static final int KEY_OVERHEAD_BYTES = 16;

  public static final Refusal LOST =
      new Refusal(
          ErrorCode.LOCK_LOST,
          "the write had no effect, because the lock or ownership under which it was made is lost");

  static final RecordCodec<Key> KEY =
      RecordCodec.<Key>of("key of a grant")
          .bytes(1, Key::name)
          .number(2, Key::created)
          .bytes(3, Key::valuePrefix)
          .build(in -> new Key(in.bytes(1), in.number(2), in.bytes(3)));

  public static final RecordCodec<Fence> CODEC =
      RecordCodec.<Fence>of("fence").list(1, KEY, Fence::keys).build(in -> of(in.list(1, KEY)));

  /// The keys of the contenders for locks, permits and elections.
  static final List<KeyRange> LOCKS =
      Stream.of("lock/", "permits/", "election/")
          .map(directory -> KeyRange.ofPrefix(Bytes.utf8("dcore/" + directory)))
          .toList();

  /// A key that must exist. The arrays must not be modified.
  ///
  /// @param created the revision at which it must have been created, or 0 for any
  /// @param valuePrefix what its value must begin with. The value must be longer
  public record Key(byte[] name, long created, byte[] valuePrefix) {
    public Key {
      KvOp.checkKey(name);
    }

    public Key(byte[] name, long created) {
      this(name, created, new byte[0]);
    }

    public boolean matches(@Nullable KvItem item) {
      return compares().stream().allMatch(each -> each.holds(item));
    }

    private List<KvCompare> compares() {
      List<KvCompare> compares = new ArrayList<>();
      compares.add(
          created == 0
              ? KvCompare.exists(name)
              : new KvCompare(
                  name,
                  KvCompare.Target.CREATE_REVISION,
                  KvCompare.Relation.EQUAL,
                  created,
                  new byte[0]));
      if (valuePrefix.length > 0) {
        compares.add(value(KvCompare.Relation.GREATER, valuePrefix));
        byte[] end = KeyRange.ofPrefix(valuePrefix).to();
        if (end != null) {
          compares.add(value(KvCompare.Relation.LESS, end));
        }
      }
      return compares;
    }

    private KvCompare value(KvCompare.Relation relation, byte[] operand) {
      return new KvCompare(name, KvCompare.Target.VALUE, relation, 0, operand);
    }
  }

  public Fence {
    keys = List.copyOf(keys);
  }

  public static Fence of(List<Key> keys) {
    return keys.isEmpty() ? NONE : new Fence(keys);
  }

  public boolean isEmpty() {
    return keys.isEmpty();
  }

  /// Returns roughly the encoded size.
  public long bytes() {
    long bytes = 0;
    for (Key key : keys) {
      bytes += KEY_OVERHEAD_BYTES + key.name.length + key.valuePrefix.length;
    }
    return bytes;
  }

  /// Returns whether the command needs a holder's fence. Reads do not, and neither do commands on
  /// leases, with which a former holder cleans up.
  public static boolean covers(KvMutation command) {
    return switch (command) {
      case KvOp.Put _, KvOp.Delete _, KvMutation.PutForTime _, KvMutation.DeletePart _ -> true;
      case KvMutation.Txn txn -> writes(txn.then()) || writes(txn.otherwise());
      case KvMutation.GrantLease _,
          KvMutation.RevokeLease _,
          KvMutation.ExpireLease _,
          KvMutation.EndLeasePart _,
          KvMutation.Compact _ ->
          false;
    };
  }

  /// Returns whether any of the steps is a write.
  public static boolean writes(List<KvOp> steps) {
    return steps.stream().anyMatch(KvMutation.class::isInstance);
  }

  /// Returns the fence as the comparisons of a transaction.
  public List<KvCompare> compares() {
    return keys.stream().flatMap(key -> key.compares().stream()).toList();
  }

  /// Checks a fence that comes from outside the cluster. It may name only the keys of contenders,
  /// so it reveals no stored value, and its sender needs no right for it.
  ///
  /// @return this fence
  /// @throws IllegalArgumentException if it names any other key, or too many
  public Fence requireOnlyLocks() {
    if (bytes() > BYTES_MAX) {
      throw new IllegalArgumentException("the write names too many grants");
    }
    for (Key key : keys) {
      if (key.created <= 0
          || key.valuePrefix.length > 0
          || key.name.length > StoreLimits.DEFAULT.keyBytesMax()
          || LOCKS.stream().noneMatch(range -> range.contains(key.name))) {
        throw new IllegalArgumentException("the grant is not that of a lock, permit or election");
      }
    }
    return this;
  }

  /// Returns whether the store has all the grants. A restore brings back the keys of sessions that
  /// may have ended since the backup, so those do not count.
  boolean holds(StateReader state) {
    for (Key key : keys) {
      KvItem item = KvState.item(state, key.name);
      if (item == null
          || !key.matches(item)
          || (item.lease() != 0 && item.createRevision() < state.era())) {
        return false;
      }
    }
    return true;
  }
}
