package dev.dcore.sim.check.calls;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What a call means.
///
/// @param name the call with its arguments, such as `deposit 5`
/// @param onModel makes the call on the model, and returns its result
/// @param written the new value if the call writes a register, and otherwise null
public record Action<M>(
    String name, Function<M, ? extends @Nullable Object> onModel, @Nullable Value written) {}
