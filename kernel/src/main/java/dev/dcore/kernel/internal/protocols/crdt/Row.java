package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.internal.base.Mix;
import java.util.List;

/// The concurrent values (*siblings*) of one key. Rows are the unit of leaderless replication.
///
/// A row's *causal context* is the set of updates that it has seen: those in the replica's version
/// vector, plus those in `residual`. Together with that context, a row is a state-based CRDT.
///
/// @param siblings the values, sorted by the id ([Dot]) of the update that wrote each
/// @param residual the updates that this row has seen but that the replica's version vector does
///   not cover. It is usually empty.
record Row(Key key, List<Sibling> siblings, VersionVector residual) {
  /// Upper bound of a sibling's encoded size, excluding its value and ancestors.
  static final int SIBLING_BYTES = 64;

  /// Upper bound of the encoded size of a dot.
  private static final int VECTOR_ENTRY_BYTES = 40;

  static Row absent(Key key) {
    return new Row(key, List.of(), VersionVector.EMPTY);
  }

  static int bytes(List<Sibling> siblings) {
    int bytes = 0;
    for (Sibling sibling : siblings) {
      bytes += SIBLING_BYTES + sibling.value().length;
    }
    return bytes;
  }

  /// Returns an upper bound of the size in a message.
  int bytes() {
    int dots = residual.size();
    for (Sibling sibling : siblings) {
      dots += sibling.ancestors().size();
    }
    return key.bytes().length + bytes(siblings) + VECTOR_ENTRY_BYTES * (1 + dots);
  }

  /// Returns whether the row needs no storage, because it has no values and no context of its own.
  boolean isAbsent() {
    return siblings.isEmpty() && residual.size() == 0;
  }

  /// Returns the row's hash for anti-entropy, or 0 if the row has no siblings. Only the key and the
  /// dots are hashed: a dot determines its value, and contexts may differ harmlessly between
  /// replicas.
  long digest() {
    long digest = key.position();
    for (Sibling sibling : siblings) {
      Dot dot = sibling.dot();
      digest = Mix.combine(Mix.combine(digest, dot.writer().id()), dot.counter());
    }
    return siblings.isEmpty() ? 0 : digest;
  }

  /// Returns the sibling that has this dot. The row must contain it.
  Sibling sibling(Dot dot) {
    return siblings.stream().filter(each -> each.dot().equals(dot)).findFirst().orElseThrow();
  }

  boolean hasSameDotsAs(List<Sibling> others) {
    if (siblings.size() != others.size()) {
      return false;
    }
    for (int i = 0; i < others.size(); i++) {
      if (siblings.get(i).dot().compareTo(others.get(i).dot()) != 0) {
        return false;
      }
    }
    return true;
  }

  Entry entry() {
    return new Entry(key.userKey(), siblings);
  }
}
