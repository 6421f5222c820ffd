package dev.dcore.node.internal.crdt;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.node.internal.store.gossip.GossipStore;
import java.util.Locale;

/// Validates the names of CRDTs, and formats their names and types for messages.
public final class CrdtNames {
  private CrdtNames() {}

  /// @throws IllegalArgumentException if the name is invalid
  public static ObjectId id(String name, Kind kind) {
    // NamedRules.name returns an error message, which is empty if the name is valid.
    if (!NamedRules.name("", name).isEmpty() || Bytes.utf8(name).length > Limits.NAME_BYTES_MAX) {
      throw new IllegalArgumentException(
          "an object's name must have 1 to "
              + Limits.NAME_BYTES_MAX
              + " bytes in UTF-8, and no control characters");
    }
    ObjectId id = new ObjectId(name, kind);
    if (id.equals(GossipStore.MAP)) {
      throw new IllegalArgumentException(
          describe(id) + " is reserved for the gossip coordinator: choose another name");
    }
    return id;
  }

  /// Returns the type's name, such as `multi-map`.
  public static String word(Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Returns a phrase for messages, such as `the map "carts"`.
  public static String describe(ObjectId object) {
    String type = object.kind() == Kind.CUSTOM ? "custom object" : word(object.kind());
    return "the " + type + " \"" + object.name() + "\"";
  }
}
