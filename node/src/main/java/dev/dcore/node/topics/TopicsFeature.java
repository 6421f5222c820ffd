package dev.dcore.node.topics;

import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.topic.TopicAnswer;
import dev.dcore.kernel.topic.TopicCommand;
import dev.dcore.kernel.topic.TopicMachine;
import dev.dcore.kernel.topic.TopicQuestion;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.context.Feature;
import dev.dcore.node.context.NodeContext;
import dev.dcore.node.endpoints.Served;
import dev.dcore.node.endpoints.Server;
import dev.dcore.node.members.Reports;
import dev.dcore.node.messaging.Payloads;
import dev.dcore.node.store.StoreFeature;
import dev.dcore.node.store.StoreWaiter;
import java.util.concurrent.CompletableFuture;

/// The feature that provides a node's durable topics, which live in its store.
public final class TopicsFeature implements Feature, Served {
  private final StoreFeature store;
  private final Payloads payloads;
  private final Topics topics;

  public TopicsFeature(
      NodeContext context, StoreFeature store, Payloads payloads, Reports reports) {
    this.store = store;
    this.payloads = payloads;
    TopicCalls calls = new TopicCalls(store.port());
    StoreWaiter waiter =
        new StoreWaiter(
            store.port(), TopicMachine.NAME, context.orderlyStop(), context.scheduler());
    this.topics =
        new Topics(new LocalTopics(calls, waiter), store.port(), waiter.stop(), waiter.scheduler());
    calls.machine().refuseUnlessShared(store, TopicCommand.Publish.class);
    reports.contributeToStore(
        report ->
            calls
                .machine()
                .ask(new TopicQuestion.Topics(""), ReadLevel.LOCAL, TopicAnswer.Topics.class)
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
    return topics
        .calls()
        .machine()
        .ask(new TopicQuestion.Topics(after), ReadLevel.LINEARIZABLE, TopicAnswer.Topics.class);
  }

  @Override
  public void serve(Server server) {
    new TopicRoutes(this, topics, store).serve(server);
  }
}
