package dev.dcore.node;

import org.jspecify.annotations.Nullable;

/// A running [Application], or a share of one.
@FunctionalInterface
public interface ApplicationRun {
  /// Ends it. It is interrupted after [NodeBuilder#stopTimeout]. Threads of
  /// [ApplicationContext#thread] end after it.
  void stop() throws Exception;

  /// Answers a request of [Applications#request], several at a time.
  default @Nullable Object handle(ResourceRequest request) throws Exception {
    throw new UnsupportedOperationException("this application takes no requests");
  }
}
