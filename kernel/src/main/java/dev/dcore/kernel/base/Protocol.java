package dev.dcore.kernel.base;

import dev.dcore.kernel.annotations.Internal;

/// A deterministic state machine. Each step takes one input and the current time, and produces a
/// list of effects. An effect is an action for the caller to perform, such as sending a message.
///
/// An implementation must not start threads, take locks, read clocks or open files. Its only source
/// of randomness is the `Choices` that it was created with. It is confined to its node's event
/// loop.
///
/// @param <I> the sealed type of its inputs
/// @param <E> the sealed type of its effects, which the caller executes in the order in which they
///   were added
@Internal
public interface Protocol<I, E> {
  /// Processes one input.
  ///
  /// @param nowNanos the monotonic time; never lower than in the previous step
  /// @param effects collects this step's effects; the protocol keeps no reference to it
  void step(long nowNanos, I input, Effects<E> effects);
}
