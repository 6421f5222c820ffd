package dev.dcore.node.internal.security;

import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.store.StoreFeature;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Decides when to free the space that former holders take in the cluster's secrets and store. See
/// [SecretSharing.Fold].
record MarkFolding(NodeContext context, StoreFeature store) {
  /// Timeout of each step. A grant may wait for both, and must answer before its client times out.
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(20);

  /// Folds the marks that the node starts with, as soon as the cluster allows it. They may fill the
  /// secrets, so that not even a join token fits.
  void start() {
    context.scheduler().after(RETRY_PAUSE).execute(this::foldOrRetry);
  }

  private void foldOrRetry() {
    var _ =
        foldIfDue()
            .thenAccept(
                done -> {
                  if (!done && !context.isStopped()) {
                    start();
                  }
                });
  }

  /// Returns a future that tells whether no fold is due any more. It never fails.
  CompletableFuture<Boolean> foldIfDue() {
    return context
        .ask(new SecretSharing.Read())
        .thenCompose(
            secrets ->
                secrets.isFoldDue() && context.phase() == Phase.UP
                    ? reachMajority()
                        .thenCompose(_ -> context.ask(new SecretSharing.Fold(), TIMEOUT))
                        .thenApply(this::foldStore)
                    : CompletableFuture.completedFuture(secrets))
        .handle((secrets, failure) -> failure == null && !secrets.isFoldDue());
  }

  /// Starts to free the same names in the store. What it misses is covered by the next fold.
  private Secrets foldStore(Secrets secrets) {
    if (store.sharesMachines() && !secrets.isFoldDue()) {
      foldPages(secrets, new byte[0]);
    }
    return secrets;
  }

  private void foldPages(Secrets secrets, byte[] after) {
    byte[] fold = AccessMachine.fold(secrets.horizon(), secrets.accessVersions().keySet(), after);
    byte[] command = NamedMachines.request(AccessMachine.NAME, fold);
    var _ =
        Pass.none(() -> store.homeReplica().submit(command, TIMEOUT))
            .thenAccept(
                next -> {
                  if (next.length > 0) {
                    foldPages(secrets, next);
                  }
                });
  }

  /// A node that has just started, or is cut off, does not see all members that a fold must ask. A
  /// linearizable read shows that it is in touch with its cluster.
  private CompletableFuture<?> reachMajority() {
    if (!store.sharesMachines()) {
      return CompletableFuture.completedFuture(true);
    }
    byte[] query = AccessMachine.guard(List.of());
    return Pass.none(() -> store.homeReplica().ask(query, ReadLevel.LINEARIZABLE, TIMEOUT));
  }
}
