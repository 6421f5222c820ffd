package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.identity.SavedIdentity;
import dev.dcore.kernel.internal.storage.SlotPair;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the identity files of a data directory. Writing them assigns a node's id
/// before its first start, so that a group's voters can be configured before any of them runs.
public final class IdentityFiles {
  /// Prefix of the names of both files.
  public static final String NAME = "identity";

  /// The names of the files.
  public static final List<String> NAMES = List.of(NAME + ".0", NAME + ".1");

  private IdentityFiles() {}

  /// Returns the id of the node that owns the directory.
  ///
  /// @param files the content of each file in [#NAMES]; empty for a missing file
  /// @return null if neither file is intact
  public static @Nullable NodeId read(List<byte[]> files) {
    byte[] value = SlotPair.newest(files);
    return value == null ? null : SavedIdentity.decode(value).identity().id();
  }

  /// Returns the contents of the identity files for this id, by file name.
  public static SortedMap<String, byte[]> of(NodeId id) {
    return SlotPair.first(NAMES, new NodeIdentity(id, 0).encode());
  }
}
