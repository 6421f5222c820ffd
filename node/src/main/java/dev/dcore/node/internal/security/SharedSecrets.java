package dev.dcore.node.internal.security;

import dev.dcore.io.internal.loop.NodeLoop;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.service.Question;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.NodeContext;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/// This node's copy of the keys, revocations and tokens that all members share. Thread-safe.
public final class SharedSecrets {
  /// The value to pass to `change` in order to delete an entry.
  static final byte[] NONE = {};

  private static final Duration FILES_TIMEOUT = Duration.ofSeconds(30);

  private final NodeContext context;
  private final NodeLoop loop;

  SharedSecrets(NodeContext context, NodeLoop loop) {
    this.context = context;
    this.loop = loop;
  }

  Secrets read() throws NodeFailed {
    return ask(new SecretSharing.Read());
  }

  void change(Map<String, byte[]> changes) throws NodeFailed {
    String refusal = ask(new SecretSharing.Change(new TreeMap<>(changes)));
    if (!refusal.isEmpty()) {
      throw new NodeFailed(refusal);
    }
    awaitSaved();
  }

  public void awaitSaved() throws NodeFailed {
    String failure = await(loop.secretsSaved());
    if (!failure.isEmpty()) {
      throw new NodeFailed(
          ErrorCode.INDETERMINATE,
          "the change is in effect, but "
              + context.name()
              + " cannot save it ("
              + failure
              + "): make its data directory writable, and repeat the change",
          null);
    }
  }

  /// Runs a query or a change on the node's event loop, and waits for the result.
  <A> A ask(Question<A> question) throws NodeFailed {
    try {
      return context.ask(question).join();
    } catch (CompletionException e) {
      Throwable cause = Failures.causeOf(e);
      boolean outcomeUnknown =
          cause instanceof Failures.StoppedInFlight && question instanceof SecretSharing.Change;
      throw new NodeFailed(
          outcomeUnknown ? ErrorCode.INDETERMINATE : ErrorCode.FAILED_PRECONDITION,
          String.valueOf(cause.getMessage()),
          e);
    }
  }

  /// Waits for the credential files to be saved or reloaded.
  ///
  /// @return an error message, or an empty string on success
  String await(CompletableFuture<String> outcome) {
    try {
      return context.scheduler().timeout(outcome.copy(), FILES_TIMEOUT).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof TimeoutException) {
        return "the node or its disk is not responding";
      }
      throw e;
    }
  }
}
