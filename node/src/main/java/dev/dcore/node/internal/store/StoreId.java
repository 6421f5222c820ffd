package dev.dcore.node.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.internal.store.mvcc.SystemRecords;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.node.internal.base.InheritedGrants;
import java.io.IOException;

/// Tells the store that has a node's locks from those of other clusters; see [InheritedGrants].
public final class StoreId {
  private StoreId() {}

  /// Returns the id, which a restore keeps. It is unknown on a member without a replica. May block.
  public static String of(StoreFeature store) {
    if (!store.coordinator().equals("raft")) {
      return Integer.toHexString((store.coordinator() + " " + store.cluster()).hashCode());
    }
    try (StateView backup = store.homeReplica().snapshot()) {
      byte[] lineage = SystemRecords.get(backup, Era.LINEAGE);
      return lineage == null
          ? InheritedGrants.UNKNOWN_STORE
          : Long.toHexString(Bytes.getLong(lineage, 0));
    } catch (IOException _) {
      return InheritedGrants.UNKNOWN_STORE;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return InheritedGrants.UNKNOWN_STORE;
    }
  }
}
