package dev.dcore.kernel.base;

import dev.dcore.kernel.annotations.Internal;

/// Collects the effects that a protocol state machine produces while it processes one input. An
/// effect is an action, such as sending a message, that the caller performs on the protocol's
/// behalf. Effects are kept in the order in which they are added.
@FunctionalInterface
@Internal
public interface Effects<E> {
  void add(E effect);
}
