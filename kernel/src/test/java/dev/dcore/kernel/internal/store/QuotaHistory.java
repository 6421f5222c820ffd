package dev.dcore.kernel.internal.store;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dcore.kernel.internal.node.KeyEdits;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.topic.TopicMessages;
import dev.dcore.kernel.internal.store.watch.KvItems;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/// Drives a store with seeded random writes of every kind, changes to nested quotas, and restarts.
/// After each command, each quota's usage must match a recount, and no prefix may have grown beyond
/// its quota.
public final class QuotaHistory {
  private static final List<String> PREFIXES = List.of("a/", "a/b/", "a", "d", "e/");
  private static final List<String> NAMES = List.of("a/1", "a/b/1", "a/z", "ab", "d1", "e/1", "z");

  private final StateStore store = new StateStore(new MemoryBytes());
  final StateMachine machine =
      GroupConfig.everyStore(
          new KvMachine(StoreLimits.DEFAULT), new TreeMap<>(Map.of("edits", new KeyEdits())));
  ReplicatedState state = new ReplicatedState(store, machine, ReplicatedState.Config.DEFAULT);

  public static List<String> violations(long seed) {
    Random random = new Random(seed);
    QuotaHistory history = new QuotaHistory();
    var _ = history.apply(new Operation.AllowVersion(history.machine.version()));
    history.fill("a/c", QuotaMachine.PAGE_RECORDS + 50);
    Map<String, Long> sizes = history.recount();
    int refused = 0;
    for (int step = 0; step < 300; step++) {
      if (random.nextInt(20) == 0) {
        history.restart();
      }
      boolean administers = random.nextInt(6) == 0;
      Applied applied = history.execute(administers ? order(random, sizes) : write(random));
      refused += applied instanceof Applied.Rejected ? 1 : 0;
      Map<String, Long> before = sizes;
      sizes = history.recount();
      for (Quota quota : history.quotas()) {
        long size = sizes.get(quota.prefix());
        if (quota.counting() ? quota.usedBytes() > size : quota.usedBytes() != size) {
          return List.of(quota.prefix() + " holds " + size + " bytes, not " + quota.usedBytes());
        }
        if (!quota.counting() && size > Math.max(quota.limitBytes(), before.get(quota.prefix()))) {
          return List.of(quota.prefix() + " has grown beyond its quota at step " + step);
        }
      }
    }
    return refused > 0 ? List.of() : List.of("no write was refused");
  }

  private static byte[] order(Random random, Map<String, Long> sizes) {
    String prefix = PREFIXES.get(random.nextInt(PREFIXES.size()));
    long limit = Math.max(0, sizes.get(prefix) + random.nextInt(-300, 1_000));
    return quota(
        switch (random.nextInt(4)) {
          case 0 -> new QuotaMachine.Remove(prefix);
          case 1 -> new QuotaMachine.Count(prefix);
          default -> new QuotaMachine.SetLimit(prefix, limit);
        });
  }

  private static byte[] write(Random random) {
    String name = NAMES.get(random.nextInt(NAMES.size()));
    byte[] value = new byte[random.nextInt(600)];
    KvOp.Put put = new KvOp.Put(utf8(name), value);
    byte[] job = queue(new QueueCommand.Put(name, "", value, 0, 1));
    byte[] other = utf8(NAMES.get(random.nextInt(NAMES.size())));
    String settings = value.length % 2 == 0 ? "dcore/config/" : "dcore/setting/";
    return switch (random.nextInt(13)) {
      case 0 -> keys(put);
      case 1 -> keys(new KvOp.Delete(KeyRange.ofPrefix(utf8(name))));
      case 2 -> keys(txn(List.of(put, new KvOp.Put(other, new byte[0]))));
      case 3 -> keys(new KvMutation.PutForTime(utf8(name), value, 1));
      case 4 -> keys(new KvOp.Put(utf8("dcore/lock/" + name.replace("/", "%2F")), value));
      case 5 -> keys(new KvOp.Put(utf8(settings + name.replace("/", "%2F")), value));
      case 6 ->
          EtcdMessages.COMMANDS.encode(
              new EtcdRequest.Put(utf8(name), value, 0, false, false, false));
      case 7 -> job;
      case 8 -> queue(new QueueCommand.Take(name, 5, 1));
      case 9 -> queue(new QueueCommand.Delete(name, 0));
      case 10 -> topic(new TopicCommand.Publish(name, 0, List.of(value)));
      case 11 -> topic(new TopicCommand.Delete(name, ""));
      default -> transaction(List.of(put), job);
    };
  }

  /// Classifies every record of the state, independently of [QuotaArea].
  private Map<String, Long> recount() {
    Map<String, Long> sizes = new TreeMap<>();
    PREFIXES.forEach(prefix -> sizes.put(prefix, 0L));
    for (Entry each : state.reader().list(KeyRange.ALL, Integer.MAX_VALUE, Order.ASCENDING)) {
      String key = new String(each.key(), ISO_8859_1);
      long bytes = 128L + key.length();
      String name = "";
      if (key.startsWith("d")) {
        KvItem item = KvItems.of(each);
        bytes = (bytes - 1) * (item.lease() == 0 ? 1 : 2) + item.value().length;
        name =
            key.startsWith("ddcore/")
                ? key.split("/", -1)[2].replace("%2F", "/")
                : key.substring(1);
      } else if (key.startsWith("m.queue/j")) {
        bytes +=
            new QueueMachine().meteredBytes(each.withKey(key.substring(8).getBytes(ISO_8859_1)));
        name = key.substring(9);
      } else if (key.startsWith("m.topic/m") || key.startsWith("m.topic/t")) {
        bytes += key.charAt(8) == 'm' ? each.value().length : 0;
        name = key.substring(9);
      }
      for (String prefix : PREFIXES) {
        sizes.merge(prefix, name.startsWith(prefix) ? bytes : 0, Long::sum);
      }
    }
    return sizes;
  }

  void fill(String prefix, int keys) {
    List<KvOp> puts = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      puts.add(new KvOp.Put(utf8(prefix + (10_000 + i)), new byte[0]));
    }
    var _ = execute(keys(txn(puts)));
  }

  void restart() {
    state = new ReplicatedState(store, machine, ReplicatedState.Config.DEFAULT);
  }

  List<Quota> quotas() {
    return QuotaMachine.all(state.reader().of(NamedMachines.Request.keys(QuotaMachine.NAME)));
  }

  Applied execute(byte[] command) {
    return apply(Operation.Execute.once(command));
  }

  Applied apply(Operation operation) {
    long position = state.position() + 1;
    try {
      return state.apply(position, new ReplicatedEntry(position, operation).encode());
    } catch (UnknownCommand e) {
      throw new AssertionError(e);
    }
  }

  static KvMutation.Txn txn(List<KvOp> steps) {
    return new KvMutation.Txn(List.of(), steps, List.of());
  }

  static byte[] transaction(List<KvOp> keys, byte[] step) {
    var steps = List.of(new StoreTransaction.Step(step, new byte[0]));
    return KvMessages.TRANSACTIONS.encode(new StoreTransaction(txn(keys), steps));
  }

  static byte[] keys(KvMutation command) {
    return KvMessages.MUTATIONS.encode(command);
  }

  static byte[] quota(QuotaMachine.Command command) {
    return NamedMachines.request(QuotaMachine.NAME, QuotaMachine.COMMANDS.encode(command));
  }

  static byte[] queue(QueueCommand command) {
    return NamedMachines.request(QueueMachine.NAME, QueueMessages.COMMANDS.encode(command));
  }

  static byte[] topic(TopicCommand command) {
    return NamedMachines.request(TopicMachine.NAME, TopicMessages.COMMANDS.encode(command));
  }
}
