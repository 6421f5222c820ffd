package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.kernel.transport.MessageTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The state machine that sets and removes storage quotas, and counts the data that already exists
/// under a new quota's prefix. [QuotaLedger] enforces the quotas. Each [Quota] is one record, keyed
/// by its prefix. A quota covers several ranges of records, called *areas*: one for each kind of
/// data, such as plain keys, locks or jobs.
///
/// A prefix may cover most of the store, so each command counts only one page of records. Writes
/// continue meanwhile. If the count has already passed a written record, the ledger charges the
/// write to the quota. Otherwise a later page will count it.
public final class QuotaMachine implements StateMachine {
  public static final String NAME = ".quota";

  /// Maximum number of quotas. It is small enough that all quotas fit in one answer, and in one
  /// scrape of the metrics.
  public static final int QUOTAS_MAX = 1_000;

  /// The limits on the records and bytes in one page, which takes a few milliseconds to count. They
  /// affect the results of commands, so they must never change.
  static final int PAGE_RECORDS = 2_000;

  private static final long PAGE_BYTES = 8 << 20;

  /// A command for one quota. The answer lists that quota, or is empty if the quota does not exist.
  public sealed interface Command {
    String prefix();
  }

  /// Creates a quota and counts its first page, or changes the limit of an existing quota. No quota
  /// is created if the maximum number already exists.
  public record SetLimit(String prefix, long limitBytes) implements Command {}

  /// Counts the next page, if the quota is still [counting][Quota#counting].
  public record Count(String prefix) implements Command {}

  public record Remove(String prefix) implements Command {}

  /// The query for all quotas.
  public record ListAll() {}

  /// The answer to every command and query, in order of the prefixes.
  public record Quotas(List<Quota> quotas) {}

  public static final MessageTable.Typed<Command> COMMANDS =
      new MessageTable.Builder<Command>()
          .plain(1, "set limit", SetLimit.class)
          .plain(2, "count", Count.class)
          .plain(3, "remove", Remove.class)
          .typed();

  /// Code 2 is reserved for the query that [QuotaLedger#answer] handles.
  public static final MessageTable.Typed<ListAll> QUERIES =
      new MessageTable.Builder<ListAll>().plain(1, "list", ListAll.class).typed();

  public static final MessageTable.Typed<Quotas> ANSWERS =
      new MessageTable.Builder<Quotas>().plain(1, "quotas", Quotas.class, Quota.CODEC).typed();

  /// The key at which a new quota starts counting. It sorts before all records that can be charged.
  private static final byte[] FIRST_KEY = {0};

  private final SortedMap<String, Metered> metered = new TreeMap<>();

  /// Creates the quota state machine.
  ///
  /// @param machines the store's other state machines by name. Those that implement [Metered] count
  ///   towards quotas
  public QuotaMachine(SortedMap<String, ? extends StateMachine> machines) {
    machines.forEach(
        (name, machine) -> {
          if (machine instanceof Metered each) {
            metered.put(name, each);
          }
        });
  }

  List<QuotaArea> areas(String prefix, int version) {
    return QuotaArea.of(prefix, metered, version);
  }

  @Override
  public byte[] apply(byte[] bytes, StateWriter state) throws UnknownCommand {
    Command command = COMMANDS.decodeOrThrow(bytes, "a quota command", UnknownCommand::new);
    byte[] key = Quota.key(command.prefix());
    byte[] stored = state.get(key);
    Quota quota = stored == null ? null : Quota.decode(stored);
    if (command instanceof SetLimit(String prefix, long limit)) {
      if (quota != null) {
        quota = new Quota(prefix, limit, quota.usedBytes(), quota.uncounted());
      } else if (all(state).size() < QUOTAS_MAX) {
        quota = new Quota(prefix, limit, 0, FIRST_KEY);
      }
    }
    if (quota == null) {
      return ANSWERS.encode(new Quotas(List.of()));
    }
    if (command instanceof Remove) {
      boolean _ = state.erase(key);
    } else {
      quota = quota.counting() ? countPage(quota, state.before().whole()) : quota;
      Entry _ = state.overwrite(key, Quota.CODEC.encode(quota));
    }
    return ANSWERS.encode(new Quotas(List.of(quota)));
  }

  private Quota countPage(Quota quota, StateHistory state) {
    Page page = new Page(areas(quota.prefix(), state.storeVersion()));
    byte[] from = quota.uncounted();
    for (QuotaArea area : page.areas) {
      KeyRange range = KeyRange.ofPrefix(area.start());
      KeyRange rest = range.contains(from) ? new KeyRange(from, range.to()) : range;
      if (page.next.length == 0 && !quota.hasCounted(rest.from()) && !page.isNestedArea(area)) {
        state.walk(rest, Order.ASCENDING, Integer.MAX_VALUE, page::add);
      }
    }
    return new Quota(quota.prefix(), quota.limitBytes(), quota.usedBytes() + page.used, page.next);
  }

  private static final class Page {
    private final List<QuotaArea> areas;
    private int records;
    private long readBytes;
    private long used;

    /// The first key that did not fit, or empty.
    private byte[] next = {};

    Page(List<QuotaArea> areas) {
      this.areas = areas;
    }

    /// Returns whether this area lies within another area, whose scan already visits its records.
    boolean isNestedArea(QuotaArea area) {
      return areas.stream()
          .anyMatch(
              each -> each.start().length < area.start().length && each.contains(area.start()));
    }

    boolean add(Entry record) {
      if (records == PAGE_RECORDS || readBytes >= PAGE_BYTES) {
        next = record.key();
        return false;
      }
      records++;
      readBytes += record.key().length + record.value().length;
      for (QuotaArea area : areas) {
        used += area.contains(record.key()) ? area.meter().applyAsLong(record) : 0;
      }
      return true;
    }
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    ListAll _ = QUERIES.decodeOrThrow(query, "a quota query", UnknownQuery::new);
    return ANSWERS.encode(new Quotas(all(state)));
  }

  static List<Quota> all(StateReader state) {
    List<Quota> quotas = new ArrayList<>();
    for (Entry each : state.list(KeyRange.ALL, QUOTAS_MAX, Order.ASCENDING)) {
      quotas.add(Quota.decode(each.value()));
    }
    return quotas;
  }

  /// Returns the quota with the least room among those that cover a name, as it was before the
  /// current command.
  ///
  /// @param state the state that is passed to a built-in state machine
  public static Optional<Quota> tightest(StateReader state, String name) {
    StateHistory own = state instanceof StateWriter writer ? writer.before() : (StateHistory) state;
    StateHistory quotas = own.whole().of(NamedMachines.Request.keys(NAME));
    List<Quota> covering = new ArrayList<>();
    byte[] key = Quota.key(name);
    // Each step finds the last quota up to a prefix of the name, and then shortens that prefix.
    for (int length = key.length; length >= 0; ) {
      byte[] end = Bytes.joined(Arrays.copyOf(key, length), new byte[1]);
      List<Entry> found = quotas.list(new KeyRange(new byte[0], end), 1, Order.DESCENDING);
      if (found.isEmpty()) {
        break;
      }
      byte[] prefix = found.getFirst().key();
      length = Arrays.mismatch(prefix, key);
      if (length < 0 || length == prefix.length) {
        covering.add(Quota.decode(found.getFirst().value()));
        length = prefix.length - 1;
      }
    }
    return covering.stream().min(Comparator.comparingLong(Quota::roomBytes));
  }

  @Override
  public String refusal(byte[] command, StateReader state) {
    return codedRefusal(command, state).sentence();
  }

  /// Validates a command. It does not check for free space, so that an administrator can still set
  /// a quota on the team that has filled the store.
  @Override
  public Refusal codedRefusal(byte[] bytes, StateReader state) {
    try {
      return new Refusal(ErrorCode.INVALID_ARGUMENT, validationError(COMMANDS.decode(bytes)));
    } catch (MalformedFrame e) {
      return new Refusal(ErrorCode.UNSUPPORTED, "a quota command cannot be read: " + e.reason());
    }
  }

  private static String validationError(Command command) {
    if (EtcdKeys.isReserved(Bytes.utf8(command.prefix()))) {
      return "the keys below dcore/ cannot have a quota; use a prefix of the lock or setting name";
    }
    return command instanceof SetLimit(String _, long limit) && limit < 0
        ? "a quota must be 0 bytes or more"
        : NamedRules.name("the prefix of a quota", command.prefix());
  }

  @Override
  public Companion companion() {
    return new QuotaCompanion();
  }
}
