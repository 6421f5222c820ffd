package dev.dcore.kernel.internal.store.access;

import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.base.Occupancy;
import java.util.BitSet;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A Bloom filter of the names that once had a grant. The cluster's secrets hold one in these
/// entries, and the [AccessMachine] holds another.
///
/// ```text
/// revoked/holders/0 … 31   the names; each sets 10 bits in one of these blocks
/// revoked/holders/32       their shapes: the length and the first two characters
/// ```
///
/// A block has 32,768 bits, in the layout of [BitSet#toByteArray]. The hash function is part of the
/// format.
///
/// Certificates are issued offline, so a cluster never knows that a name has none, and may not
/// forget a name. The filter has a fixed size and no false negatives. A false positive makes a
/// certificate need a grant. Generated names have few shapes, so even when they have saturated the
/// filter, names of other shapes are unaffected.
public final class FormerHolders {
  private static final String PREFIX = "revoked/holders/";
  private static final Pattern NUMBER = Pattern.compile("[12]?[0-9]|3[0-2]");
  private static final int NAME_BLOCKS = 32;
  private static final int BLOCK_BITS = 1 << 15;
  private static final int HASHES = 10;
  private static final int SHAPE_CHARACTERS = 2;

  /// With this many names, 1 in 100 other names of the same shape is a false positive.
  private static final int NAMES_MAX = 100_000;

  private FormerHolders() {}

  public static boolean isBlock(String entry) {
    return entry.startsWith(PREFIX) && NUMBER.matcher(entry.substring(PREFIX.length())).matches();
  }

  /// Returns the bits that the names set, by the entry name of their block.
  public static SortedMap<String, BitSet> bitsOf(Collection<String> names) {
    SortedMap<String, BitSet> blocks = new TreeMap<>();
    for (String name : names) {
      for (Probe probe : new Probe[] {Probe.ofShape(name), Probe.ofName(name)}) {
        BitSet bits = blocks.computeIfAbsent(probe.block, _ -> new BitSet());
        for (int i = 0; i < HASHES; i++) {
          bits.set(probe.bit(i));
        }
      }
    }
    return blocks;
  }

  /// Returns true for every name that was added, and rarely for another.
  ///
  /// @param blocks looks up an entry's value
  public static boolean mayContain(String name, Function<String, byte @Nullable []> blocks) {
    return Probe.ofShape(name).isIn(blocks) && Probe.ofName(name).isIn(blocks);
  }

  /// Estimates the number of names from the share of bits that are still clear.
  public static Occupancy occupancy(Function<String, byte @Nullable []> blocks) {
    double bits = (double) NAME_BLOCKS * BLOCK_BITS;
    double clear = bits;
    for (int i = 0; i < NAME_BLOCKS; i++) {
      byte[] block = blocks.apply(PREFIX + i);
      clear -= block == null ? 0 : BitSet.valueOf(block).cardinality();
    }
    long names = StrictMath.round(bits / HASHES * StrictMath.log(bits / Math.max(1, clear)));
    return new Occupancy("former_holders", names, NAMES_MAX);
  }

  /// The positions of one item's bits.
  private record Probe(String block, long hash) {
    static Probe ofName(String name) {
      long hash = Mix.combine(0, name);
      return new Probe(PREFIX + Math.floorMod(hash, NAME_BLOCKS), hash);
    }

    static Probe ofShape(String name) {
      String start = name.substring(0, Math.min(SHAPE_CHARACTERS, name.length()));
      return new Probe(PREFIX + NAME_BLOCKS, Mix.combine(0, name.length() + " " + start));
    }

    int bit(int index) {
      return Math.floorMod(Mix.combine(hash, index), BLOCK_BITS);
    }

    boolean isIn(Function<String, byte @Nullable []> blocks) {
      byte[] bytes = blocks.apply(block);
      for (int i = 0; i < HASHES; i++) {
        int bit = bit(i);
        int at = bit / Byte.SIZE;
        if (bytes == null || at >= bytes.length || (bytes[at] & (1 << (bit % Byte.SIZE))) == 0) {
          return false;
        }
      }
      return true;
    }
  }
}
