package dev.dcore.node.internal.store;

import dev.dcore.io.internal.backup.BackupExtras;
import dev.dcore.kernel.internal.protocols.crdt.BackupCensus;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.NodeContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;

/// Gathers the parts of a backup that are not in the Raft store: certificate revocations, access
/// grants and the replicated data types (CRDTs). If the CRDTs cannot be read, the backup records
/// that they are missing. Thread-safe.
public final class Backups {
  /// How long a backup waits for other members' data. It is long enough for one call to an
  /// unresponsive member to time out.
  private static final Duration COLLECT_TIMEOUT = Duration.ofSeconds(10);

  /// The timeout for reading this node's own data. It is long because a replica that is starting
  /// responds only after it has read its files.
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

  /// The maximum number of concurrent backups. It is low because each backup pins a snapshot, which
  /// retains every value that is overwritten meanwhile.
  static final int RUNNING_MAX = 2;

  private final Semaphore permits = new Semaphore(RUNNING_MAX);
  private final NodeContext context;
  private final boolean secured;
  private volatile Runnable observer = () -> {};

  /// Creates the backup support of a node. `secured` says whether the node has credentials. Without
  /// them, there are no revocations or grants to back up.
  Backups(NodeContext context, boolean secured) {
    this.context = context;
    this.secured = secured;
  }

  /// Sets the callback that runs after each complete backup.
  public void observe(Runnable onBackup) {
    observer = onBackup;
  }

  /// Returns the semaphore that limits concurrent backup downloads.
  Semaphore permits() {
    return permits;
  }

  /// Notifies the observer that a backup has completed.
  public void onTaken() {
    observer.run();
  }

  /// Fetches from the other running members any revocations, grants and CRDT data that this node
  /// lacks.
  CompletableFuture<?> collect() {
    return CompletableFuture.allOf(
            context.ask(new Questions.Collect(), COLLECT_TIMEOUT),
            secured
                ? context.ask(new SecretSharing.Compare(), COLLECT_TIMEOUT)
                : CompletableFuture.completedFuture(List.of()))
        .exceptionally(_ -> null); // Fall back to this node's own data.
  }

  /// Returns this node's copy of the cluster's secrets, which include the revocations and grants.
  ///
  /// @throws IOException if the node does not answer
  Secrets secrets() throws IOException {
    try {
      return secured ? context.ask(new SecretSharing.Read(), ANSWER_TIMEOUT).join() : Secrets.NONE;
    } catch (CompletionException e) {
      throw new IOException(Failures.lineOf(Failures.causeOf(e)), e);
    }
  }

  /// Returns this node's current revocations, grants and CRDTs. Unreadable CRDTs are left out, and
  /// do not prevent a backup.
  ///
  /// @param mayFetch whether to [#collect] if this node has only a part of the first CRDT data
  /// @throws IOException if the node does not answer
  public BackupExtras extras(boolean mayFetch) throws IOException, InterruptedException {
    try {
      Secrets accessState = secrets();
      Questions.Answer<Optional<StateReader>> crdts = snapshot();
      if (mayFetch && crdts.ok() && crdts.get().filter(BackupCensus::mayBePartial).isPresent()) {
        // The cluster's first updates have arrived ahead of this replica's pull from their writer.
        var _ = collect().get();
        var fetched = snapshot();
        crdts = fetched.ok() ? fetched : crdts;
      }
      String missingNote =
          BackupExtras.lacking(BackupExtras.DATA_TYPES_LACKING, crdts.refusal().sentence());
      return new BackupExtras(
          context.scheduler().now(),
          accessState,
          crdts.ok() ? crdts.get().orElse(null) : null,
          crdts.ok() ? List.of() : List.of(missingNote));
    } catch (ExecutionException e) {
      throw new IOException(Failures.lineOf(Failures.causeOf(e)), e);
    }
  }

  private Questions.Answer<Optional<StateReader>> snapshot()
      throws ExecutionException, InterruptedException {
    return context.ask(new Questions.Snapshot(), ANSWER_TIMEOUT).get();
  }
}
