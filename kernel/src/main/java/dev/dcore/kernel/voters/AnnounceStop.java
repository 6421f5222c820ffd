package dev.dcore.kernel.voters;

import dev.dcore.kernel.service.Question;

/// Tells the node that its graceful stop has begun, so that it is not given a vote while it
/// finishes its work. Answered at once.
public record AnnounceStop() implements Question<Boolean> {}
