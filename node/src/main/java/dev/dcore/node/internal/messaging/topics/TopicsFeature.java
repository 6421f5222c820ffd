package dev.dcore.node.internal.messaging.topics;

import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.members.Reports;
import dev.dcore.node.internal.messaging.Payloads;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.StoreWaiter;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The feature that provides a node's durable topics, which live in its store.
public final class TopicsFeature implements Feature, Served {
  /// The most backlogs that the metrics report.
  private static final int BACKLOGS_MAX = 50;

  /// A topic that exceeds its retention, because a subscriber has not handled its oldest message.
  public record Backlog(String topic, String subscriber, long bytes) {}

  private final StoreFeature store;
  private final Payloads payloads;
  private final Topics topics;

  public TopicsFeature(
      NodeContext context, StoreFeature store, Payloads payloads, Reports reports) {
    this.store = store;
    this.payloads = payloads;
    TopicCalls calls = new TopicCalls(store.port());
    StoreWaiter waiter =
        new StoreWaiter(store, TopicMachine.NAME, context.orderlyStop(), context.scheduler());
    this.topics =
        new Topics(new LocalTopics(calls, waiter), store.port(), waiter.stop(), waiter.scheduler());
    calls.machine().refuseUnlessShared(store, TopicCommand.Publish.class);
    reports.contributeToStore(
        report ->
            calls
                .list("", ReadLevel.LOCAL)
                .thenAccept(page -> report.topics(page.topics().size())));
  }

  public Topics topics() {
    return topics;
  }

  public <T> KeptTopic<T> topic(String name, Class<T> type) {
    return topics.topic(name, type, payloads);
  }

  /// Returns one page of the topics and their subscribers.
  ///
  /// @param after the last name of the previous page; empty for the first page
  public CompletableFuture<TopicAnswer.Topics> list(String after) {
    return topics.calls.list(after, ReadLevel.LINEARIZABLE);
  }

  /// Returns the largest backlogs, read from this node's replica.
  public CompletableFuture<List<Backlog>> localBacklogs() {
    return localBacklogs("", List.of());
  }

  private CompletableFuture<List<Backlog>> localBacklogs(String after, List<Backlog> soFar) {
    return topics
        .calls
        .list(after, ReadLevel.LOCAL)
        .thenCompose(
            page -> {
              Stream<Backlog> found =
                  page.topics().stream()
                      .map(it -> new Backlog(it.name(), it.topic().laggard(), it.topic().bytes()))
                      .filter(it -> !it.subscriber().isEmpty());
              List<Backlog> largest =
                  Stream.concat(soFar.stream(), found)
                      .sorted(Comparator.comparingLong(Backlog::bytes).reversed())
                      .limit(BACKLOGS_MAX)
                      .toList();
              return page.more()
                  ? localBacklogs(page.topics().getLast().name(), largest)
                  : CompletableFuture.completedFuture(largest);
            });
  }

  @Override
  public void serve(Server server) {
    new TopicRoutes(this, topics, store).serve(server);
  }
}
