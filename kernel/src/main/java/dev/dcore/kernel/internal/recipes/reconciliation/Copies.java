package dev.dcore.kernel.internal.recipes.reconciliation;

import java.util.List;

/// One page of the keys and values that a member stores, in key order.
///
/// @param more whether the member has more keys after these
/// @param refusal the reason why the member cannot provide its keys, or an empty string on success
public record Copies(List<Copy> copies, boolean more, String refusal) {
  public Copies {
    copies = List.copyOf(copies);
  }
}
