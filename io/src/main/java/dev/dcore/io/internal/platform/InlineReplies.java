package dev.dcore.io.internal.platform;

import java.util.function.Supplier;

/// Implemented by connections that can complete a call's future directly on the thread that
/// receives the reply. This saves waking another thread.
public interface InlineReplies {
  /// Makes a call whose future is completed on the receiving thread. The future's callbacks must
  /// neither block nor run user code, because no other reply can be received while they run.
  <T> T inline(Supplier<T> call);
}
