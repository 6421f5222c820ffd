package dev.dcore.sim.check.model;

import dev.dcore.sim.check.NotCheckable;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/// The set of all states that the model checker has found. Each state is stored with its *parent*,
/// the state from which it was first reached. The set also serves as the queue of the breadth-first
/// search: the states that are added while one level is explored form the next level. Thread-safe.
///
/// States are spread over shards by their hash. Each shard has a hash index, and an append-only log
/// of these records (sizes in bytes):
///
/// ```text
/// +------------+------------+-----------+----------------+
/// | length (2) | parent (5) | group (1) | state (LEB128) |
/// +------------+------------+-----------+----------------+
/// ```
///
/// A state's *address* has the shard number in its low 8 bits, and the log offset in the bits
/// above.
final class Visited {
  /// The parent of an initial state.
  static final long NONE = (1L << 40) - 1;

  /// The number of shards. It is high enough that threads rarely contend, and that growing one
  /// shard takes little memory.
  private static final int SHARDS = 256;

  private static final int HEADER_BYTES = 8;
  private static final int STATE_BYTES_MAX = 0xFFFF;

  /// Maximum size of a shard's log. A log is a single array that grows by 50 % at a time, so a
  /// higher limit could overflow its length.
  private static final int LOG_BYTES_MAX = 1 << 30;

  private static final VarHandle HEADER =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /// Receives the states of a level.
  interface Reader {
    /// Processes one state, and returns whether to continue with the next.
    boolean read(long address, int[] state, int group);
  }

  /// The states of one search level that belong to one shard. The slice can be read while other
  /// threads add states, because appending never changes existing bytes.
  record Slice(int shard, byte[] log, int from, int to) {
    void forEach(Reader reader) {
      for (int offset = from; offset < to; ) {
        long header = (long) HEADER.get(log, offset);
        if (!reader.read((long) offset * SHARDS + shard, decode(log, offset), (byte) header)) {
          return;
        }
        offset += HEADER_BYTES + length(header);
      }
    }
  }

  private final Shard[] shards = new Shard[SHARDS];
  private final LongAdder states = new LongAdder();
  private final LongAdder sizeBytes = new LongAdder();

  Visited() {
    Arrays.setAll(shards, _ -> new Shard());
  }

  long states() {
    return states.sum();
  }

  long sizeBytes() {
    return sizeBytes.sum();
  }

  /// Adds a state, and returns whether it is new.
  ///
  /// @param group the symmetry group of the step that reached it, which [Rules] needs later
  /// @param buffer the calling thread's scratch buffer
  boolean add(int[] state, long parent, int group, Packed buffer) {
    buffer.clear();
    for (int number : state) {
      buffer.add(number);
    }
    if (buffer.length() > STATE_BYTES_MAX) {
      throw new NotCheckable(
          "the number of messages in flight keeps growing: limit the search depth");
    }
    long hash = buffer.hash();
    long header = (long) buffer.length() << 48 | parent << 8 | (group & 0xFF);
    return shards[(int) hash & (SHARDS - 1)].add(buffer, (int) (hash >>> Integer.SIZE), header);
  }

  /// Returns the next level of the breadth-first search: the states that were added since the last
  /// call. Call it while no thread is adding.
  List<Slice> nextLevel() {
    List<Slice> level = new ArrayList<>();
    for (int i = 0; i < SHARDS; i++) {
      Shard shard = shards[i];
      if (shard.taken < shard.end) {
        level.add(new Slice(i, shard.log, shard.taken, shard.end));
        shard.taken = shard.end;
      }
    }
    return level;
  }

  /// Returns the states from an initial one to this one. Call it while no thread is adding.
  List<int[]> path(long address) {
    List<int[]> path = new ArrayList<>();
    for (long at = address; at != NONE; ) {
      byte[] log = shards[(int) (at % SHARDS)].log;
      int offset = (int) (at / SHARDS);
      path.add(decode(log, offset));
      at = ((long) HEADER.get(log, offset) >>> 8) & NONE;
    }
    return path.reversed();
  }

  private static int length(long header) {
    return (int) (header >>> 48);
  }

  private static int[] decode(byte[] log, int offset) {
    int from = offset + HEADER_BYTES;
    int to = from + length((long) HEADER.get(log, offset));
    int count = 0;
    for (int i = from; i < to; i++) {
      count += log[i] < 0 ? 0 : 1;
    }
    int[] state = new int[count];
    int index = 0;
    int shift = 0;
    for (int i = from; i < to; i++) {
      state[index] |= (log[i] & 0x7F) << shift;
      shift = log[i] < 0 ? shift + 7 : 0;
      index += log[i] < 0 ? 0 : 1;
    }
    return state;
  }

  private final class Shard {
    byte[] log = new byte[0];
    int end;
    // The log offset up to which `nextLevel` has handed out states.
    int taken;

    /// A hash index with open addressing. A slot holds 32 bits of the hash and the record's offset
    /// plus 1. An empty slot is 0.
    private long[] index = new long[16];

    private int count;

    synchronized boolean add(Packed state, int hash, long header) {
      int mask = index.length - 1;
      int slot = hash & mask;
      for (; index[slot] != 0; slot = (slot + 1) & mask) {
        if ((int) (index[slot] >>> Integer.SIZE) == hash && matches((int) index[slot] - 1, state)) {
          return false;
        }
      }
      int offset = append(state, header);
      index[slot] = (long) hash << Integer.SIZE | (offset + 1L);
      states.increment();
      if (++count > index.length / 4 * 3) {
        rehash();
      }
      return true;
    }

    private boolean matches(int offset, Packed state) {
      int from = offset + HEADER_BYTES;
      int to = from + length((long) HEADER.get(log, offset));
      return Arrays.equals(log, from, to, state.bytes(), 0, state.length());
    }

    private int append(Packed state, long header) {
      int offset = end;
      int needed = offset + HEADER_BYTES + state.length();
      if (needed > LOG_BYTES_MAX) {
        throw new OutOfMemoryError("a shard of the visited states is full");
      }
      if (needed > log.length) {
        sizeBytes.add(needed + needed / 2L - log.length);
        log = Arrays.copyOf(log, needed + needed / 2);
      }
      HEADER.set(log, offset, header);
      System.arraycopy(state.bytes(), 0, log, offset + HEADER_BYTES, state.length());
      end = needed;
      return offset;
    }

    private void rehash() {
      long[] old = index;
      index = new long[2 * old.length];
      sizeBytes.add((long) Long.BYTES * old.length);
      int mask = index.length - 1;
      for (long entry : old) {
        if (entry != 0) {
          int slot = (int) (entry >>> Integer.SIZE) & mask;
          while (index[slot] != 0) {
            slot = (slot + 1) & mask;
          }
          index[slot] = entry;
        }
      }
    }
  }
}
