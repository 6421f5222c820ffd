package dev.dcore.kernel.internal.store;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Compare;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Op;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Range;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Txn;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.testing.Soak;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Fuzzes the store with etcd requests that have extreme field values or corrupted bytes, mixed
/// with native commands. Any member can send such bytes, and an exception in `apply` would stop
/// every replica.
@Tag("soak")
class EtcdDrawsTest {
  private static final int COMMANDS = Soak.size("dcore.etcdDraws", 10_000, 300_000);
  private static final List<String> KEYS = List.of("\0", "a", "b", "c", "dcore/x", "e", "f");
  private static final byte[] NUL = {0};

  private final Choice choice = Choices.seeded(1, "etcd").choice("draws");
  private final EtcdReplica replica = new EtcdReplica();

  EtcdDrawsTest() throws Exception {}

  @Test
  void whatALeaderAcceptsIsAppliedAndAFailureChangesNothing() throws Exception {
    int succeeded = 0;
    for (int i = 0; i < COMMANDS; i++) {
      byte[] command = EtcdMessages.COMMANDS.encode(command());
      if (choice.chance(0.2)) {
        command[choice.below(command.length)] ^= (byte) (1 << choice.below(8));
      }
      if (EtcdMessages.isRequest(command) && replica.refusal(command).isEmpty()) {
        byte[] before = contents();
        if (EtcdMessages.RESPONSES.decode(replica.execute(command))
            instanceof EtcdResponse.Failed) {
          assertArrayEquals(before, contents());
        } else {
          succeeded++;
        }
      }
      if (choice.chance(0.1)) {
        replica.write(nativeCommand());
        replica.pass(choice.below(500_000_000));
      }
      assertReadsAgree(range());
    }
    assertTrue(succeeded > COMMANDS / 4, succeeded + " succeeded");
  }

  /// Reads on the event loop, from a snapshot and inside a command take different code paths.
  private void assertReadsAgree(Range range) throws Exception {
    EtcdResponse read = replica.read(range);
    byte[] expected = EtcdMessages.RESPONSES.encode(read);
    if (choice.chance(0.1)) {
      assertArrayEquals(expected, EtcdMessages.RESPONSES.encode(replica.readSnapshot(range)));
      EtcdResponse written = replica.write(new Txn(List.of(), List.of(range), List.of()));
      EtcdResponse step =
          written instanceof EtcdResponse.Txn txn ? txn.responses().getFirst() : written;
      assertArrayEquals(expected, EtcdMessages.RESPONSES.encode(step));
    }
  }

  private byte[] contents() {
    List<KeyValue> kvs =
        ((EtcdResponse.Range) replica.readSnapshot(Range.of(NUL, NUL, 0, 0))).kvs();
    return EtcdMessages.RESPONSES.encode(new EtcdResponse.Range(0, kvs, false, 0));
  }

  private KvMutation nativeCommand() {
    long lease = 1L + choice.below(3);
    byte[] key = utf8(pick(KEYS));
    return switch (choice.below(5)) {
      case 0 -> new KvMutation.GrantLease(lease, 1_000_000_000);
      case 1 -> new KvMutation.RevokeLease(lease);
      case 2 -> new KvMutation.PutForTime(key, NUL, 1_000_000_000);
      case 3 -> KvOp.Delete.of(key);
      default -> new KvOp.Put(key, NUL, lease);
    };
  }

  private EtcdRequest.Command command() {
    return switch (choice.below(12)) {
      case 0, 1 -> new EtcdRequest.LeaseGrant(lease(), number());
      case 2 -> new EtcdRequest.LeaseRevoke(lease());
      case 3 -> new EtcdRequest.Compact(number());
      case 4 -> delete();
      case 5, 6, 7 -> put();
      default -> txn(0);
    };
  }

  private Txn txn(int depth) {
    return new Txn(some(this::compare), some(() -> op(depth)), some(() -> op(depth)));
  }

  private Op op(int depth) {
    return switch (choice.below(depth < 2 ? 5 : 4)) {
      case 0, 1 -> put();
      case 2 -> delete();
      case 3 -> range();
      default -> txn(depth + 1);
    };
  }

  private EtcdRequest.Put put() {
    boolean ignoreValue = choice.chance(0.1);
    boolean ignoreLease = choice.chance(0.1);
    return new EtcdRequest.Put(
        key(),
        ignoreValue ? new byte[0] : key(),
        ignoreLease || choice.chance(0.6) ? 0 : lease(),
        choice.chance(0.5),
        ignoreValue,
        ignoreLease);
  }

  private EtcdRequest.DeleteRange delete() {
    return new EtcdRequest.DeleteRange(key(), end(), choice.chance(0.5));
  }

  private Range range() {
    return new Range(
        key(),
        end(),
        number(),
        sometimes(),
        pick(List.of(EtcdRequest.SortOrder.values())),
        pick(List.of(EtcdRequest.SortTarget.values())),
        false,
        choice.chance(0.2),
        choice.chance(0.1),
        new EtcdRequest.Filter(sometimes(), sometimes(), sometimes(), sometimes()));
  }

  private Compare compare() {
    return new Compare(
        key(),
        end(),
        pick(List.of(Compare.Target.values())),
        pick(List.of(Compare.Result.values())),
        number(),
        key());
  }

  private byte[] key() {
    return utf8(choice.chance(0.01) ? "" : pick(KEYS));
  }

  private byte[] end() {
    return choice.chance(0.5) ? new byte[0] : key();
  }

  private long lease() {
    return pick(List.of(0L, 1L, 2L, -1L, Long.MIN_VALUE));
  }

  private long sometimes() {
    return choice.chance(0.2) ? number() : 0;
  }

  private long number() {
    return choice.chance(0.4)
        ? replica.state.position() + 1 - choice.below(20)
        : pick(List.of(0L, 1L, 2L, 3L, -1L, Long.MIN_VALUE, Long.MAX_VALUE));
  }

  private <T> List<T> some(Supplier<T> draw) {
    return Stream.generate(draw).limit(choice.below(4)).toList();
  }

  private <T> T pick(List<T> from) {
    return from.get(choice.below(from.size()));
  }
}
