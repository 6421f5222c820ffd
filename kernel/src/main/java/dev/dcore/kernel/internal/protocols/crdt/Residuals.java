package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.VersionVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;

/// Stores *residuals*. A [Row] that was merged from a peer may reflect updates that this replica's
/// version vector does not cover yet. The row's residual is an additional version vector (a causal
/// context) that records those updates.
///
/// All rows of one message, or of one bulk transfer, have the same residual. It is stored once, and
/// the rows refer to it by id; the id 0 means no residual. When the replica's vector catches up,
/// deleting that one record therefore removes the residual from all those rows.
final class Residuals {
  private static final class Residual {
    final long id;
    final VersionVector context;
    final Set<Key> rows = new LinkedHashSet<>();
    boolean deleted;

    /// Rows without values. They act as tombstones until the vector covers the deletion.
    final SequencedSet<Key> emptyRows = new LinkedHashSet<>();

    Residual(long id, VersionVector context) {
      this.id = id;
      this.context = context;
    }
  }

  private final Storage storage;
  private final Map<Long, Residual> byId = new LinkedHashMap<>();

  /// The newest residual, which the next row most likely shares.
  private Residual recent = new Residual(0, VersionVector.EMPTY);

  Residuals(Storage storage) {
    this.storage = storage;
  }

  /// Restores the id counter after a restart, so that new residuals get ids above `idsUsed`.
  void resume(long idsUsed) {
    recent = new Residual(idsUsed, VersionVector.EMPTY);
  }

  long idsUsed() {
    return recent.id;
  }

  void restore(long id, VersionVector context) {
    byId.put(id, new Residual(id, context));
  }

  VersionVector get(long id) {
    Residual residual = id == 0 ? null : byId.get(id);
    return residual == null ? VersionVector.EMPTY : residual.context;
  }

  /// Returns an id for the context, saving the context if necessary.
  long idOf(VersionVector context) {
    if (context.size() == 0) {
      return 0;
    }
    if (recent.deleted || !recent.context.covers(context) || !context.covers(recent.context)) {
      recent = new Residual(recent.id + 1, context);
      byId.put(recent.id, recent);
      storage.put(Formats.residualKey(recent.id), Formats.VECTOR.encode(context));
    }
    return recent.id;
  }

  void attach(long id, Key row, boolean empty) {
    Residual residual = id == 0 ? null : byId.get(id);
    if (residual != null) {
      residual.rows.add(row);
      if (empty) {
        residual.emptyRows.add(row);
      }
    }
  }

  void detach(long id, Key row) {
    Residual residual = id == 0 ? null : byId.get(id);
    if (residual != null) {
      residual.emptyRows.remove(row);
      residual.rows.remove(row);
      if (residual.rows.isEmpty()) {
        delete(residual);
      }
    }
  }

  /// Deletes the residuals that the version vector `seen` covers, together with their empty rows.
  ///
  /// @param erase a callback that must delete an empty row and call `detach` for it
  /// @return true if the sweep is finished, or false if it stopped after erasing `rowsMax` rows
  boolean sweep(VersionVector seen, int rowsMax, Consumer<Key> erase) {
    int erased = 0;
    for (Residual residual : new ArrayList<>(byId.values())) {
      if (seen.covers(residual.context)) {
        while (!residual.emptyRows.isEmpty()) {
          if (erased++ == rowsMax) {
            return false;
          }
          erase.accept(residual.emptyRows.getFirst());
        }
        delete(residual);
        // The edits so far are consistent, so the storage may end a large batch here.
        storage.boundary();
      }
    }
    return true;
  }

  List<VersionVector> contexts() {
    return byId.values().stream().map(residual -> residual.context).toList();
  }

  /// Finds the rows whose residuals `vector` does not cover, and returns their keys in order. Only
  /// keys greater than `after` are included.
  List<Key> rowsAheadOf(VersionVector vector, byte[] after) {
    return byId.values().stream()
        .filter(residual -> !vector.covers(residual.context))
        .flatMap(residual -> residual.rows.stream())
        .filter(key -> Arrays.compareUnsigned(key.bytes(), after) > 0)
        .sorted((a, b) -> Arrays.compareUnsigned(a.bytes(), b.bytes()))
        .toList();
  }

  long rows() {
    return byId.values().stream().mapToLong(residual -> residual.rows.size()).sum();
  }

  private void delete(Residual residual) {
    if (!residual.deleted) {
      residual.deleted = true;
      byId.remove(residual.id);
      storage.put(Formats.residualKey(residual.id), null);
    }
  }
}
