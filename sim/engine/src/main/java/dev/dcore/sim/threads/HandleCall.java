package dev.dcore.sim.threads;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A call that the user's code makes on one of dcore's handles, such as a queue or a lock.
///
/// @param method the type and the method of the API, such as `JobQueue.put`
public record HandleCall(
    Role role, String method, Object handle, List<@Nullable Object> arguments) {

  /// What a call does to the store.
  public enum Role {
    /// Changes nothing that its caller could have to repeat.
    READ,
    /// May fail as indeterminate although it has taken effect.
    WRITE,
    /// Runs the user's callback, and then commits like a write.
    TRANSACTION,
    /// Reads a key of a transaction, or the body of a job.
    LOCAL_READ,
    /// Takes effect when its transaction commits.
    BUFFERED_WRITE,
    ACQUIRE,
    RELEASE,
    /// dcore prepares to run a transaction's callback again.
    CONFLICT,
    /// dcore runs the user's handler of a job.
    ATTEMPT
  }

  /// Learns how a call ends. It does so twice if a fault takes the answer away.
  public interface Outcome {
    /// @param result a future if the call is asynchronous
    void onReturn(@Nullable Object result);

    void onThrow(Throwable thrown);

    /// Announces that the run's next fault is aimed at this call.
    void onAimedAt();
  }

  /// The method's name without its type.
  public String name() {
    return method.substring(method.indexOf('.') + 1);
  }
}
