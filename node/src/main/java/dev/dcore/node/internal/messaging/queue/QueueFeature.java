package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueQuestion;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.JobQueue;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.members.ReportDraft;
import dev.dcore.node.internal.members.Reports;
import dev.dcore.node.internal.messaging.Payloads;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.StoreWaiter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/// The feature that provides a node's job queues, which live in its store.
public final class QueueFeature implements Feature, Served {
  private static final QueueAnswer.Queues NONE = new QueueAnswer.Queues(List.of(), true, List.of());

  private final StoreFeature store;
  private final Payloads payloads;
  private final Queues queues;

  public QueueFeature(NodeContext context, StoreFeature store, Payloads payloads, Reports reports) {
    this.store = store;
    this.payloads = payloads;
    StoreWaiter waiter =
        new StoreWaiter(store, QueueMachine.NAME, context.orderlyStop(), context.scheduler());
    this.queues = new Queues(store.port(), waiter);
    // Other members cannot see jobs in this node's standalone store. Reject new jobs if the node is
    // expected to share a store but does not.
    queues.machine.refuseUnlessShared(store, QueueCommand.Addition.class);
    // Put jobs back if the command that claimed them commits after its caller has timed out.
    store.undoable().undoIfLate(QueueMachine.NAME, new LateTakes(queues, context.scheduler()));
    reports.contributeToStore(this::report);
  }

  private CompletableFuture<?> report(ReportDraft draft) {
    return localCounts()
        .thenAccept(
            counts ->
                draft.queues(
                    counts.queues().size(),
                    counts.queues().stream()
                        .mapToLong(
                            queue -> (long) queue.waiting() + queue.delayed() + queue.taken())
                        .sum()));
  }

  public <T> JobQueue<T> queue(String name, Class<T> type) {
    return queues.queue(name, type, payloads);
  }

  /// Returns one page of the queues with their job counts, read from the leader.
  ///
  /// @param after the last queue name on the previous page, or an empty string for the first page
  public CompletableFuture<QueueAnswer.Queues> counts(String after) {
    return queues.machine.askLeader(page(after, false), QueueAnswer.Queues.class);
  }

  /// Returns the job counts of all queues, read from this node's replica.
  public CompletableFuture<QueueAnswer.Queues> localCounts() {
    return allPages(
        after -> queues.machine.ask(page(after, false), ReadLevel.LOCAL, QueueAnswer.Queues.class),
        NONE);
  }

  /// Returns the job counts and ages of all queues, read from the leader. Only its ages are
  /// current, because the clock of the other replicas stands still while nobody writes.
  public CompletableFuture<QueueAnswer.Queues> leaderCounts() {
    return allPages(
        after -> queues.machine.askLeader(page(after, true), QueueAnswer.Queues.class), NONE);
  }

  /// Reads the remaining pages, and appends them to those that have already been read.
  private static CompletableFuture<QueueAnswer.Queues> allPages(
      Function<String, CompletableFuture<QueueAnswer.Queues>> pageAfter, QueueAnswer.Queues soFar) {
    return pageAfter
        .apply(soFar.queues().isEmpty() ? "" : soFar.queues().getLast().queue())
        .thenCompose(
            page -> {
              var all =
                  new QueueAnswer.Queues(
                      joined(soFar.queues(), page.queues()),
                      page.more(),
                      joined(soFar.oldestAgeNanos(), page.oldestAgeNanos()));
              return all.more() ? allPages(pageAfter, all) : CompletableFuture.completedFuture(all);
            });
  }

  private static <T> List<T> joined(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static QueueQuestion page(String after, boolean withAges) {
    return new QueueQuestion.Queues(after, Integer.MAX_VALUE, withAges);
  }

  @Override
  public void serve(Server server) {
    new QueueRoutes(this, queues, store).serve(server);
  }
}
