package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;

/// Creates, encodes and decodes [StableView]s. Views are immutable, so a simulation of many nodes
/// can share one instance of each.
public interface ViewFactory {
  /// Creates new objects every time, sharing nothing.
  ViewFactory UNSHARED = new ViewFactory() {};

  /// Applies a membership change to a view, and returns the resulting view. The change must be
  /// valid for `view`.
  default StableView next(StableView view, Cut cut) {
    return view.after(cut);
  }

  /// Decodes a view.
  ///
  /// @throws MalformedFrame if the bytes are not a valid view
  default StableView read(byte[] body) throws MalformedFrame {
    return StableMessages.VIEW.decode(body);
  }

  /// Encodes a view. The result must not be modified.
  default byte[] write(StableView view) {
    return StableMessages.VIEW.encode(view);
  }
}
