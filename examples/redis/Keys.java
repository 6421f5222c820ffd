import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/// The databases in the ordered keys of the replicated state. Each element of a hash, a list or a
/// set is a key of its own, so that a change costs no more when there are many.
///
/// ```text
/// d database:1                          space:8, number of keys:8
/// e id:8 00 hash:4 member               value, or the score of a member of a sorted set
/// e id:8 01 score:8 member              members of a sorted set in their order
/// e id:8 02 index:8                     an element of a list
/// g prefix                              what begins so is no longer used, and goes little by little
/// i                                     the last id, once positions are too high to make ids of
/// k space:8 hash:4 key                  Value
/// n                                     time at which there is something to sweep
/// w                                     position of the last flush; there if removals are recorded
/// w bucket:2                            the highest position that a removed key of the bucket had
/// x time:8 key of the state             a key that expires
/// ```
///
/// The hash makes an order for SCAN, which remembers its place as a number.
final class Keys {
  static final int DATABASES = 16;

  /// Elements that a command may go through or change: a step of some tens of milliseconds.
  static final int STEPS_MAX = 100_000;

  /// Of all commands that are executed together.
  private static final int WORK_MAX = 4 * STEPS_MAX;

  /// So many bytes take as long as one more element. It also bounds what a small command such as
  /// SETRANGE can make large.
  private static final int BYTES_OF_STEP = 64;

  static final long NEVER = Long.MAX_VALUE;

  /// Elements that are read at once, at first and at most.
  static final int PAGE_MIN = 8;

  private static final int PAGE_MAX = 256;
  private static final int PAGE_BYTES = 1 << 20;

  /// What is removed at once when its key goes; larger things go little by little.
  private static final int REMOVED_MAX = 64;

  private static final int SWEPT_MAX = 5_000;
  private static final int ID_BITS = 20;
  private static final byte[] SWEEP_AT = {'n'};
  private static final byte[] LAST_ID = {'i'};
  private static final byte[] FLUSHED_AT = {'w'};

  /// A transaction that watches an absent key is also dropped when a key of its bucket is removed.
  private static final int BUCKETS = 4_096;

  private static final byte[] EMPTY = {};

  /// The command would take too long, or answer too much. What it has written is taken back.
  static final class Overrun extends RuntimeException {
    private static final long serialVersionUID = 1;

    Overrun(String text) {
      super(text, null, false, false);
    }
  }

  private static final class Database {
    private long space;
    private long count;
    private boolean changed;
  }

  private final StateReader state;
  private final StateWriter writer;

  /// Milliseconds of the state's time.
  final long now;

  /// Milliseconds of the agent's clock when it sent the command.
  final long wall;

  private final Database[] databases = new Database[DATABASES];
  private Database database;
  private long random;
  private long ids;
  private int steps;
  private int work;

  /// @param writer null for what only reads
  Keys(StateReader state, StateWriter writer, long now, long wall, long seed) {
    this.state = state;
    this.writer = writer;
    this.now = now;
    this.wall = wall;
    this.random = seed;
  }

  /// For commands that need none.
  static Keys none() {
    return new Keys(null, null, 0, System.currentTimeMillis(), 0);
  }

  void select(int number) {
    database = database(number);
  }

  private Database database(int number) {
    Database found = databases[number];
    if (found == null) {
      found = new Database();
      byte[] record = state.get(new byte[] {'d', (byte) number});
      if (record == null) {
        found.space = number;
      } else {
        ByteBuffer in = ByteBuffer.wrap(record);
        found.space = in.getLong();
        found.count = in.getLong();
      }
      databases[number] = found;
    }
    return found;
  }

  boolean canWrite() {
    return writer != null;
  }

  /// After the last command.
  void close() {
    for (int i = 0; i < DATABASES; i++) {
      Database each = databases[i];
      if (each != null && each.changed) {
        byte[] record = ByteBuffer.allocate(16).putLong(each.space).putLong(each.count).array();
        var _ = writer.overwrite(new byte[] {'d', (byte) i}, record);
      }
    }
  }

  long size() {
    return database.count;
  }

  /// The same on all replicas.
  long random() {
    random += 0x9E3779B97F4A7C15L;
    long z = (random ^ (random >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }

  private long nextId() {
    if (writer.position() <= Long.MAX_VALUE >> ID_BITS) {
      return (writer.position() << ID_BITS) + ids++;
    }
    // Positions jump at a restore. Negative ids are unlike all that were made of positions.
    long id = number(LAST_ID) - 1;
    setNumber(LAST_ID, id);
    return id;
  }

  /// @return 0 when there is none
  private long number(byte[] at) {
    byte[] found = state.get(at);
    return found == null ? 0 : ByteBuffer.wrap(found).getLong();
  }

  private void setNumber(byte[] at, long number) {
    var _ = writer.overwrite(at, ByteBuffer.allocate(8).putLong(number).array());
  }

  /// Counts what a command does.
  void step(int count) {
    steps += count;
    work += count;
    if (steps > STEPS_MAX || work > WORK_MAX) {
      throw new Overrun("ERR the command has more than " + STEPS_MAX + " elements to go through");
    }
  }

  /// Whether the commands that are executed together have done too much.
  boolean isSpent() {
    return work > WORK_MAX;
  }

  /// What all commands have done.
  int work() {
    return work;
  }

  void beginCommand() {
    steps = 0;
  }

  // ------------------------------------------------------------------------------------------ keys

  /// @return null when there is no such key
  Value find(byte[] key) {
    byte[] at = at(key);
    byte[] found = state.get(at);
    if (found == null) {
      return null;
    }
    Value value = Value.read(found);
    if (value.expires == 0 || value.expires > now) {
      return value;
    }
    if (writer != null) {
      remove(database, at, value);
    }
    return null;
  }

  /// @return null when there is no such key
  Value find(byte[] key, byte type) throws RedisError {
    Value value = find(key);
    if (value != null && value.type != type) {
      throw RedisError.WRONG_TYPE;
    }
    return value;
  }

  /// @return an empty one when there is no such key
  Value open(byte[] key, byte type) throws RedisError {
    Value value = find(key, type);
    return value == null ? create(type) : value;
  }

  Value create(byte type) {
    return new Value(type, type == Value.STRING ? 0 : nextId());
  }

  /// Writes a value that was found or created. A key whose last element has gone goes as well. All
  /// that changes an element calls it, since transactions watch the key.
  void save(byte[] key, Value value) {
    byte[] at = at(key);
    if (value.type != Value.STRING && value.count == 0) {
      if (value.stored) {
        remove(database, at, value);
      }
      return;
    }
    if (!value.stored) {
      database.count++;
      database.changed = true;
    }
    if (value.storedExpires != value.expires) {
      forgetExpiry(at, value);
      if (value.expires != 0) {
        var _ = writer.overwrite(expiry(value.expires, at), EMPTY);
      }
    }
    value.stored = true;
    value.storedExpires = value.expires;
    step(value.string.length / BYTES_OF_STEP);
    var _ = writer.overwrite(at, value.toBytes());
  }

  /// Puts a value in place of what the key had.
  void replace(byte[] key, Value value) {
    replace(key, find(key), value);
  }

  /// @param old as it was just found
  void replace(byte[] key, Value old, Value value) {
    if (old != null && old.type == Value.STRING && value.type == Value.STRING) {
      value.stored = true;
      value.storedExpires = old.storedExpires;
    } else if (old != null) {
      remove(key, old);
    }
    save(key, value);
  }

  void remove(byte[] key, Value value) {
    remove(database, at(key), value);
  }

  /// Takes the key and leaves the elements, which another key will have.
  void release(byte[] key, Value value) {
    release(database, at(key), value);
  }

  private void release(Database from, byte[] at, Value value) {
    if (recordsRemovals()) {
      long changed = state.entry(at).position();
      if (changed > number(bucket(at))) {
        setNumber(bucket(at), changed);
      }
    }
    var _ = writer.erase(at);
    forgetExpiry(at, value);
    from.count--;
    from.changed = true;
    value.stored = false;
    value.storedExpires = 0;
  }

  private void remove(Database from, byte[] at, Value value) {
    release(from, at, value);
    if (value.type != Value.STRING && value.count > 0) {
      drop(value);
    }
  }

  private void forgetExpiry(byte[] at, Value value) {
    if (value.storedExpires != 0) {
      var _ = writer.erase(expiry(value.storedExpires, at));
    }
  }

  /// A number that changes with the key: the position of its last change. That of an absent key is
  /// not positive, and changes when the key is written and removed again.
  long version(byte[] key) {
    byte[] at = at(key);
    Entry entry = state.entry(at);
    long changed = entry == null ? 0 : entry.position();
    long expires = entry == null ? 0 : Value.read(entry.value()).expires;
    if (entry != null && (expires == 0 || expires > now)) {
      return changed;
    }
    return recordsRemovals()
        ? -Math.max(changed, Math.max(number(bucket(at)), number(FLUSHED_AT)))
        : 0;
  }

  void recordRemovals() {
    if (!recordsRemovals()) {
      setNumber(FLUSHED_AT, 0);
    }
  }

  private boolean recordsRemovals() {
    return state.get(FLUSHED_AT) != null;
  }

  private static byte[] bucket(byte[] at) {
    return ByteBuffer.allocate(3).put((byte) 'w').putShort((short) (hashOf(at, 9) % BUCKETS)).array();
  }

  /// Removes all keys of the selected database.
  void clear() {
    if (database.count > 0) {
      var _ = writer.overwrite(join('g', prefix('k', database.space)), EMPTY);
      if (recordsRemovals()) {
        setNumber(FLUSHED_AT, writer.position());
      }
      database.space = nextId();
      database.count = 0;
      database.changed = true;
    }
  }

  /// Visits keys from a hash on, in the order of their hashes.
  ///
  /// @param visitor gets the hash, the key and its value, and says whether it wants the next one
  void scan(long hash, Visitor visitor) {
    byte[] prefix = prefix('k', database.space);
    walk(
        fromHash(prefix, hash),
        Order.ASCENDING,
        entry -> {
          Value value = Value.read(entry.value());
          int from = prefix.length;
          return (value.expires != 0 && value.expires <= now)
              || visitor.visit(hashOf(entry.key(), from), rest(entry.key(), from + 4), value);
        });
  }

  interface Visitor {
    boolean visit(long hash, byte[] key, Value value);
  }

  private byte[] at(byte[] key) {
    return hashed(prefix('k', database.space), key);
  }

  // -------------------------------------------------------------------------------------- elements

  /// @return null when there is no such member
  byte[] element(Value of, byte[] member) {
    return state.get(hashed(members(of), member));
  }

  /// @return whether it is new
  boolean put(Value to, byte[] member, byte[] value) {
    byte[] at = hashed(members(to), member);
    step(1 + (member.length + value.length) / BYTES_OF_STEP);
    boolean fresh = state.get(at) == null;
    to.count += fresh ? 1 : 0;
    var _ = writer.overwrite(at, value);
    return fresh;
  }

  /// @return whether there was such a member
  boolean delete(Value from, byte[] member) {
    step(1);
    boolean gone = writer.erase(hashed(members(from), member));
    from.count -= gone ? 1 : 0;
    return gone;
  }

  interface Elements {
    /// @return whether it wants the next one
    boolean visit(long hash, byte[] member, byte[] value);
  }

  /// Visits members from a hash on, in the order of their hashes.
  void members(Value of, long hash, Elements visitor) {
    byte[] prefix = members(of);
    int from = prefix.length;
    walk(
        fromHash(prefix, hash),
        Order.ASCENDING,
        entry ->
            visitor.visit(hashOf(entry.key(), from), rest(entry.key(), from + 4), entry.value()));
  }

  private static byte[] members(Value of) {
    return join(prefix('e', of.id), (byte) 0);
  }

  /// Where the other elements of a value are that have an order.
  ///
  /// @param part 1 for scores, 2 for a list
  static byte[] ordered(Value of, int part, long place) {
    byte[] key = Arrays.copyOf(prefix('e', of.id), 18);
    key[9] = (byte) part;
    ByteBuffer.wrap(key).putLong(10, place);
    return key;
  }

  /// All of them.
  static KeyRange ordered(Value of, int part) {
    return KeyRange.ofPrefix(join(prefix('e', of.id), (byte) part));
  }

  byte[] get(byte[] at) {
    return state.get(at);
  }

  void put(byte[] at, byte[] value) {
    step(1 + (at.length + value.length) / BYTES_OF_STEP);
    var _ = writer.overwrite(at, value);
  }

  void erase(byte[] at) {
    step(1);
    var _ = writer.erase(at);
  }

  /// Visits a range of elements in their order. The visitor may remove them.
  void walk(KeyRange range, Order order, Predicate<Entry> visitor) {
    walk(range, order, this::step, visitor);
  }

  /// Reads no more at once than there is memory for.
  private void walk(KeyRange range, Order order, IntConsumer steps, Predicate<Entry> visitor) {
    KeyRange rest = range;
    int page = PAGE_MIN;
    while (true) {
      List<Entry> entries = state.list(rest, page, order);
      steps.accept(entries.size());
      for (Entry entry : entries) {
        if (!visitor.test(entry)) {
          return;
        }
      }
      if (entries.size() < page) {
        return;
      }
      byte[] last = entries.getLast().key();
      rest = order == Order.ASCENDING ? rest.after(last) : new KeyRange(rest.from(), last);
      page = Math.clamp((long) PAGE_BYTES * page / bytes(entries), 1, PAGE_MAX);
    }
  }

  private static long bytes(List<Entry> entries) {
    return entries.stream().mapToLong(each -> each.key().length + each.value().length).sum();
  }

  private void drop(Value value) {
    byte[] elements = prefix('e', value.id);
    if (value.count > REMOVED_MAX) {
      var _ = writer.overwrite(join('g', elements), EMPTY);
      return;
    }
    // They were counted when they were written.
    visit(KeyRange.ofPrefix(elements), entry -> writer.erase(entry.key()));
  }

  /// Visits a range at no cost for the command.
  private void visit(KeyRange range, Predicate<Entry> visitor) {
    walk(range, Order.ASCENDING, _ -> {}, visitor);
  }

  // -------------------------------------------------------------------------------------- sweeping

  /// Removes some keys that have expired, and some elements that no key has.
  void sweep() {
    KeyRange due = new KeyRange(new byte[] {'x'}, expiry(now + 1, EMPTY));
    int[] left = {SWEPT_MAX};
    visit(
        due,
        entry -> {
          expire(entry);
          return --left[0] > 0;
        });
    left[0] = SWEPT_MAX;
    for (Entry garbage : state.list(range('g'), SWEPT_MAX, Order.ASCENDING)) {
      visit(
          KeyRange.ofPrefix(rest(garbage.key(), 1)),
          entry -> {
            discard(entry);
            return --left[0] > 0;
          });
      if (left[0] == 0) {
        break;
      }
      var _ = writer.erase(garbage.key());
    }
    setNumber(SWEEP_AT, sweepAt(state));
  }

  private void expire(Entry entry) {
    byte[] at = rest(entry.key(), 9);
    byte[] found = state.get(at);
    long space = ByteBuffer.wrap(at).getLong(1);
    var _ = writer.erase(entry.key());
    for (int i = 0; i < DATABASES && found != null; i++) {
      if (database(i).space == space) {
        remove(database(i), at, Value.read(found));
      }
    }
  }

  private void discard(Entry entry) {
    var _ = writer.erase(entry.key());
    if (entry.key()[0] == 'k') {
      Value value = Value.read(entry.value());
      forgetExpiry(entry.key(), value);
      if (value.type != Value.STRING) {
        drop(value);
      }
    }
  }

  /// Time at which there is something to sweep, or [#NEVER].
  static long sweepAt(StateReader state) {
    if (!state.list(range('g'), 1, Order.ASCENDING).isEmpty()) {
      return 0;
    }
    List<Entry> first = state.list(range('x'), 1, Order.ASCENDING);
    return first.isEmpty() ? NEVER : ByteBuffer.wrap(first.getFirst().key()).getLong(1);
  }

  /// The same, as a change tells it.
  ///
  /// @param before it
  static long sweepAt(long before, List<Entry> written) {
    long next = before;
    for (Entry entry : written) {
      if (entry.tombstone()) {
        continue;
      }
      switch (entry.key()[0]) {
        case 'n' -> {
          return ByteBuffer.wrap(entry.value()).getLong();
        }
        case 'g' -> next = 0;
        case 'x' -> next = Math.min(next, ByteBuffer.wrap(entry.key()).getLong(1));
        default -> {
          // Nothing to sweep.
        }
      }
    }
    return next;
  }

  // --------------------------------------------------------------------------------- parts of keys

  private static KeyRange range(char part) {
    return KeyRange.ofPrefix(new byte[] {(byte) part});
  }

  private static byte[] prefix(char part, long id) {
    return ByteBuffer.allocate(9).put((byte) part).putLong(id).array();
  }

  private static byte[] expiry(long time, byte[] at) {
    return ByteBuffer.allocate(9 + at.length).put((byte) 'x').putLong(time).put(at).array();
  }

  private static byte[] join(char part, byte[] rest) {
    return ByteBuffer.allocate(1 + rest.length).put((byte) part).put(rest).array();
  }

  private static byte[] join(byte[] prefix, byte part) {
    byte[] whole = Arrays.copyOf(prefix, prefix.length + 1);
    whole[prefix.length] = part;
    return whole;
  }

  private static byte[] hashed(byte[] prefix, byte[] name) {
    return ByteBuffer.allocate(prefix.length + 4 + name.length)
        .put(prefix)
        .putInt(hash(name))
        .put(name)
        .array();
  }

  private static int hash(byte[] name) {
    int hash = Arrays.hashCode(name) * 0x9E3779B9;
    return hash ^ (hash >>> 15);
  }

  private static KeyRange fromHash(byte[] prefix, long hash) {
    byte[] from = ByteBuffer.allocate(prefix.length + 4).put(prefix).putInt((int) hash).array();
    return new KeyRange(from, KeyRange.ofPrefix(prefix).to());
  }

  private static long hashOf(byte[] key, int from) {
    return Integer.toUnsignedLong(ByteBuffer.wrap(key).getInt(from));
  }

  static byte[] rest(byte[] key, int from) {
    return Arrays.copyOfRange(key, from, key.length);
  }
}
