package dev.dcore.kernel.crdt;

import dev.dcore.kernel.annotations.Api;

/// A boolean CRDT. If one replica enables it while another concurrently disables it, it ends up
/// enabled. The update methods do not change the flag, but return a delta to join into it; see
/// [DotStore] for the rules.
@Api
public record Flag(DotStore<Boolean> store) implements Crdt<Flag> {
  /// The initial state, which has seen no update.
  public static final Flag DISABLED = new Flag(DotStore.empty());

  /// Returns whether the flag is enabled. A replica that disables the flag cancels only the
  /// enabling updates that it has seen. The flag stays enabled while any enabling update has not
  /// been cancelled.
  public boolean enabled() {
    return !store.entries().isEmpty();
  }

  /// Returns the delta that enables the flag.
  public Flag enabling(Writer writer) {
    return new Flag(store.replacing(_ -> true, writer, true));
  }

  /// Returns the delta that disables the flag.
  public Flag disabling() {
    return new Flag(store.removing(_ -> true));
  }

  @Override
  public Flag join(Flag other) {
    return new Flag(store.join(other.store));
  }
}
