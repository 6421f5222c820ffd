package dev.dcore.node.internal.messaging.topics;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.internal.store.topic.TopicRecord;
import dev.dcore.kernel.internal.store.topic.TopicSubscriber;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.internal.base.Names;
import dev.dcore.node.internal.endpoints.AllowedPage;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.messaging.topics.TopicApi.Changed;
import dev.dcore.node.internal.messaging.topics.TopicApi.Delete;
import dev.dcore.node.internal.messaging.topics.TopicApi.Deleted;
import dev.dcore.node.internal.messaging.topics.TopicApi.ListTopics;
import dev.dcore.node.internal.messaging.topics.TopicApi.Listed;
import dev.dcore.node.internal.messaging.topics.TopicApi.Message;
import dev.dcore.node.internal.messaging.topics.TopicApi.Publish;
import dev.dcore.node.internal.messaging.topics.TopicApi.Published;
import dev.dcore.node.internal.messaging.topics.TopicApi.Read;
import dev.dcore.node.internal.messaging.topics.TopicApi.ReadPage;
import dev.dcore.node.internal.messaging.topics.TopicApi.Reader;
import dev.dcore.node.internal.messaging.topics.TopicApi.Retention;
import dev.dcore.node.internal.messaging.topics.TopicApi.Scan;
import dev.dcore.node.internal.messaging.topics.TopicApi.ScanPage;
import dev.dcore.node.internal.messaging.topics.TopicApi.Seek;
import dev.dcore.node.internal.messaging.topics.TopicApi.Skip;
import dev.dcore.node.internal.messaging.topics.TopicApi.Skipped;
import dev.dcore.node.internal.messaging.topics.TopicApi.Subscriber;
import dev.dcore.node.internal.messaging.topics.TopicApi.TopicPage;
import dev.dcore.node.internal.messaging.topics.TopicPort.Cursor;
import dev.dcore.node.internal.messaging.topics.TopicPort.Page;
import dev.dcore.node.internal.messaging.topics.TopicPort.Progress;
import dev.dcore.node.internal.store.StoreFeature;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Implements the HTTP endpoints for durable topics, which [TopicApi] declares.
record TopicRoutes(TopicsFeature feature, Topics topics, StoreFeature store) {
  /// The maximum number of messages in one response. The count must be limited because a small
  /// message takes far more space as JSON than in the store.
  private static final int MESSAGES_MAX = 1_000;

  /// The memory to reserve for one page of messages as JSON.
  private static final int ANSWER_BYTES = 2 << 20;

  /// An empty page, which is used to complete a pending read when its client disconnects.
  private static final Page NO_PAGE = new Page(0, 0, 0, List.of(), 0);

  void serve(Server server) {
    server.serve(TopicApi.PUBLISH, this::publish);
    server.serve(TopicApi.READ, this::read);
    server.serve(TopicApi.RELEASE, this::release);
    server.serve(TopicApi.SEEK, this::seek);
    server.serve(TopicApi.SKIP, this::skip);
    server.serve(TopicApi.MESSAGES, this::scan);
    server.serve(TopicApi.RETENTION, this::retention);
    server.serve(TopicApi.TOPICS, this::list);
    server.serve(TopicApi.DELETE, this::delete);
  }

  private static String requireName(String topic) {
    return Names.require("a topic's name", topic);
  }

  private KeptTopic<byte[]> topic(String name) {
    return feature.topic(requireName(name), byte[].class);
  }

  private static Progress progress(Reader reader) {
    String subscriber = Topics.subscriber(reader.subscriber());
    return new Progress(requireName(reader.topic()), subscriber, reader.reader(), reader.handled());
  }

  private Published publish(Publish publish) throws RequestRefused {
    long number = await(topic(publish.topic()).publish(publish.body()));
    return new Published(store.origin(), publish.topic(), number);
  }

  private ReadPage read(Read read, Request request) throws RequestRefused, InterruptedException {
    Progress progress = progress(read.reader());
    CompletableFuture<Page> pendingPage =
        topics.follow(progress, read.time(), read.waitTime(), page -> page);
    request.onAbandoned(
        read.waitTime().isPositive(),
        () -> {
          // The client has disconnected. If the read has already finished, nobody will receive its
          // page, so release any lease that the read acquired.
          if (!pendingPage.complete(NO_PAGE)) {
            var _ = pendingPage.thenCompose(page -> topics.discard(progress, page));
          }
        });
    // The wait ends early if the caller's access is revoked.
    Page page = Server.awaitUnlessWithdrawn(pendingPage, topics.scheduler);
    try {
      return new ReadPage(
          store.origin(),
          progress.topic(),
          messages(page, request),
          page.reader(),
          page.afterRestore());
    } catch (RequestRefused e) {
      await(topics.discard(progress, page));
      throw e;
    }
  }

  /// Converts a page's messages for the response. Memory for the response is reserved only if there
  /// are messages, so that the many clients that are just waiting do not hold any.
  private static List<Message> messages(Page page, Request request)
      throws RequestRefused, InterruptedException {
    if (!page.messages().isEmpty()) {
      request.expectAnswer(ANSWER_BYTES);
    }
    return page.messages().stream().limit(MESSAGES_MAX).map(Message::of).toList();
  }

  private Changed release(Reader reader) throws RequestRefused {
    await(topics.release(progress(reader)));
    return new Changed(store.origin(), reader.topic());
  }

  private Changed seek(Seek seek) throws RequestRefused {
    await(topic(seek.topic()).seek(Topics.subscriber(seek.subscriber()), seek.from()));
    return new Changed(store.origin(), seek.topic());
  }

  private Skipped skip(Skip skip) throws RequestRefused {
    boolean skipped = await(topic(skip.topic()).skip(skip.subscriber(), skip.number()));
    return new Skipped(store.origin(), skip.topic(), skipped);
  }

  private ScanPage scan(Scan scan, Request request) throws RequestRefused, InterruptedException {
    Cursor cursor = new Cursor(requireName(scan.topic()), scan.from(), scan.number(), 0);
    CompletableFuture<Page> pendingPage = topics.scan(cursor, scan.waitTime(), page -> page);
    request.onAbandoned(scan.waitTime().isPositive(), () -> pendingPage.complete(NO_PAGE));
    Page page = Server.awaitUnlessWithdrawn(pendingPage, topics.scheduler);
    return new ScanPage(
        store.origin(), scan.topic(), messages(page, request), page.born(), page.afterRestore());
  }

  private Changed retention(Retention retention) throws RequestRefused {
    await(topic(retention.topic()).retention(retention.time(), retention.bytes()));
    return new Changed(store.origin(), retention.topic());
  }

  private Deleted delete(Delete delete) throws RequestRefused {
    KeptTopic<byte[]> topic = topic(delete.topic());
    String subscriber = delete.subscriber();
    boolean deleted =
        await(subscriber == null ? topic.delete() : topic.deleteSubscriber(subscriber));
    return new Deleted(store.origin(), delete.topic(), deleted);
  }

  private TopicPage list(ListTopics list) throws RequestRefused {
    String after = Objects.requireNonNullElse(list.after(), "");
    var page = AllowedPage.read(Kind.TOPICS, Listed::topic, after, this::topicsAfter);
    return new TopicPage(store.origin(), page.items(), page.next() != null);
  }

  private AllowedPage<Listed, String> topicsAfter(String name) throws RequestRefused {
    TopicAnswer.Topics found = await(feature.list(name));
    List<Listed> listed = found.topics().stream().map(TopicRoutes::listed).toList();
    return AllowedPage.of(listed, found.more(), Listed::topic);
  }

  private static Listed listed(TopicAnswer.Listed listed) {
    TopicRecord topic = listed.topic();
    return new Listed(
        listed.name(),
        topic.next() - topic.first(),
        topic.next(),
        topic.bytes(),
        topic.retention().nanos() / 1_000_000,
        topic.retention().bytes(),
        listed.subscribers().stream().map(each -> subscriber(topic, each)).toList());
  }

  private static Subscriber subscriber(TopicRecord topic, TopicSubscriber subscriber) {
    long firstUnread = Math.max(topic.first(), subscriber.next());
    return new Subscriber(
        subscriber.name(),
        subscriber.next(),
        topic.next() - firstUnread,
        firstUnread - subscriber.next());
  }
}
