package dev.dcore.kernel.internal.replica.restore;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.service.Question;

/// Asks the running replicas to continue the store, and to write off its voters that have left. The
/// answer is [Refusal#NONE] once they accept writes.
public record TakeOver() implements Question<Refusal> {}
