package dev.dcore.node.internal.assembly;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.io.internal.loop.NodeLoop;
import dev.dcore.io.internal.loop.Traffic;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Applications;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Chaos;
import dev.dcore.node.Cluster;
import dev.dcore.node.Configuration;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Crdts;
import dev.dcore.node.Group;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.MemberAggregates;
import dev.dcore.node.MemberChange;
import dev.dcore.node.Messages;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.RateLimiter;
import dev.dcore.node.ReplicatedMachine;
import dev.dcore.node.Requests;
import dev.dcore.node.Resources;
import dev.dcore.node.ScheduledTask;
import dev.dcore.node.Security;
import dev.dcore.node.Subscription;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.Watch;
import dev.dcore.node.WriteTraces;
import dev.dcore.node.internal.base.NodeHealth;
import dev.dcore.node.internal.base.RequestListener;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.Lifecycle;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.coordination.resources.RoutedRequests;
import dev.dcore.node.internal.coordination.schedules.ScheduleRunner;
import dev.dcore.node.internal.etcd.EtcdService;
import dev.dcore.node.internal.members.ObservedCluster;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.StoredMachine;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The implementation of a running node. It ties together the node's event loop, its [Features] and
/// its lifecycle, and delegates each call to one of them.
public final class MemberNode extends Node {
  private final Platform platform = Platform.current();
  final Features features;
  final Lifecycle lifecycle;
  private final NodeContext context;
  private final NodeLoop loop;
  private final StoreFeature store;
  private final Cluster cluster;
  private final Chaos chaos;
  private final WriteTraces writeTraces;

  MemberNode(Features.Setup setup) {
    features = new Features(setup, this);
    context = setup.context();
    lifecycle = new Lifecycle(context, features);
    loop = setup.loop();
    store = features.store;
    cluster = new ObservedCluster(context, setup.options().cluster(), features.members);
    chaos = features.chaos.chaos();
    writeTraces = features.tracing;
  }

  /// Returns the implementation of a node, for the modules that need more than its API.
  ///
  /// @throws IllegalArgumentException for a mock or a fake
  public static MemberNode of(Node node) {
    if (node instanceof MemberNode member) {
      return member;
    }
    throw new IllegalArgumentException(
        "expected a node started with Node.builder(), not a " + node.getClass().getName());
  }

  /// Returns the features, in the order in which they start.
  public List<Feature> features() {
    return features.all();
  }

  /// Returns the real or simulated process that runs this node.
  public Platform platform() {
    return platform;
  }

  /// Returns a service that offers etcd's API on this node's store; see [EtcdService#of].
  public EtcdService etcd() {
    return etcd(EtcdLimits.DEFAULT);
  }

  /// As [#etcd()], with the given limits.
  public EtcdService etcd(EtcdLimits limits) {
    return EtcdService.of(store, cluster.label(), limits);
  }

  @Override
  public String name() {
    return context.name();
  }

  @Override
  public Address address() {
    return context.address();
  }

  @Override
  public Cluster cluster() {
    return cluster;
  }

  @Override
  public Messages messages() {
    return features.messaging.messages();
  }

  @Override
  public Chaos chaos() {
    return chaos;
  }

  @Override
  public Optional<Group> group() {
    return store.group().map(Group.class::cast);
  }

  @Override
  public TextKeyValues keyValues() {
    return store.keyValues().withCodec(features.messaging.payloads());
  }

  @Override
  public LinearizableStore locks() {
    return features.coordination.sessions().locks();
  }

  @Override
  public Subscription schedule(String name, String cron, ZoneId zone, ScheduledTask task) {
    features.coordination.sessions().requireShared("schedules");
    return ScheduleRunner.open(this, context.orderlyStop(), name, cron, zone, task);
  }

  @Override
  public Crdts crdts() {
    return features.crdts.crdts();
  }

  @Override
  public MemberAggregates aggregates() {
    return features.aggregates.aggregates();
  }

  @Override
  public Requests requests() {
    return new RoutedRequests(
        (member, name, body, timeout) ->
            messages().request(member, name, body, byte[].class, timeout),
        features.resources::request,
        features.messaging.payloads());
  }

  @Override
  public ReplicatedMachine stateMachine(String name) {
    // This call throws if the node has no replicated store.
    Group _ = store.replicated();
    return new StoredMachine(store.port(), name);
  }

  @Override
  public <T> JobQueue<T> queue(String name, Class<T> type) {
    return features.queues.queue(name, type);
  }

  /// Returns a page of the queues' job counts, ordered by name.
  public CompletableFuture<QueueAnswer.Queues> queues(String after) {
    return features.queues.counts(after);
  }

  @Override
  public <T> KeptTopic<T> durableTopic(String name, Class<T> type) {
    return features.topics.topic(name, type);
  }

  @Override
  public RateLimiter rateLimiter(String name, double permitsPerSecond, int burst) {
    return features.limiters.limiters().limiter(name, permitsPerSecond, burst);
  }

  /// Returns a page of the durable topics with their subscribers, ordered by name.
  public CompletableFuture<TopicAnswer.Topics> topics(String after) {
    return features.topics.list(after);
  }

  @Override
  public <T extends Registry> T coordination(Coordinator<T> coordinator)
      throws KvStoreFailed, InterruptedException {
    return features.coordination.open(coordinator);
  }

  @Override
  public Configuration configuration() {
    return features.configuration.configuration();
  }

  @Override
  public Applications applications() {
    return features.applications.applications();
  }

  @Override
  public Resources resources() {
    return features.resources.resources();
  }

  @Override
  public long ownedResources() {
    return features.resources.owned();
  }

  @Override
  public WriteTraces writeTraces() {
    return writeTraces;
  }

  @Override
  public String coordinator() {
    return store.coordinator();
  }

  @Override
  public boolean sharesKeyValues() {
    return store.sharesKeyValues();
  }

  @Override
  public boolean hasKeyValues() {
    return store.hasKeyValues();
  }

  @Override
  public Catalogue services() throws KvStoreFailed, InterruptedException {
    return features.catalogue.catalogue();
  }

  @Override
  public Path dataDirectory() {
    return context.dataDirectory();
  }

  @Override
  public String storageEngine() {
    return store.storageEngine();
  }

  @Override
  public Optional<Group> replica() {
    return store.replica();
  }

  @Override
  public Security security() {
    return features.security.handle();
  }

  @Override
  public Optional<Path> credentials() {
    return features.security.credentials();
  }

  @Override
  public Phase phase() {
    return context.phase();
  }

  @Override
  public String phaseDetail() {
    return context.phaseDetail();
  }

  @Override
  public List<Member> members() {
    return context.members();
  }

  @Override
  public SortedMap<String, Long> refused() {
    return loop.refused();
  }

  @Override
  public Traffic traffic() {
    return loop.traffic();
  }

  @Override
  public Subscription trace(Tracer tracer) {
    return context.trace(tracer);
  }

  @Override
  public Subscription listen(RequestListener listener) {
    return store.homeReplica().listen(listener);
  }

  @Override
  public CompletableFuture<NodeHealth> health() {
    return features.members.health();
  }

  @Override
  public Watch<MemberChange> memberChanges() {
    return context.memberChanges();
  }

  @Override
  public Subscription subscribe(Consumer<MemberChange> listener) {
    return context.subscribe(memberChanges(), listener);
  }

  @Override
  public Subscription subscribeStableView(Consumer<StableView> listener) {
    return context.subscribe(cluster.stableViewEvents(), listener);
  }

  @Override
  public <A> CompletableFuture<A> ask(Question<A> question) {
    return context.ask(question);
  }

  @Override
  public <A> CompletableFuture<A> ask(Question<A> question, Duration timeout) {
    return context.ask(question, timeout);
  }

  @Override
  public void tags(Map<String, String> tags) {
    features.members.tags(tags);
  }

  @Override
  public Map<String, String> changeTags(Map<String, String> set, Collection<String> delete) {
    return features.members.changeTags(set, delete);
  }

  @Override
  public Map<String, String> tags() {
    return features.members.tags();
  }

  @Override
  public List<Address> join(String member) throws UnknownHostException {
    return features.members.join(member);
  }

  @Override
  public CompletableFuture<Phase> drain(boolean on) {
    return features.members.drain(on);
  }

  @Override
  public CompletableFuture<Optional<Member>> forceLeave(String member) {
    return features.members.forceLeave(member);
  }

  @Override
  public CompletableFuture<Void> writeOff(String member) {
    return features.members.writeOff(member);
  }

  @Override
  public int protocol() {
    return features.members.protocol();
  }

  @Override
  public Node awaitUp(Duration timeout) throws NodeFailed, InterruptedException {
    context.awaitUp(timeout);
    return this;
  }

  @Override
  public CompletableFuture<Void> leave() {
    return lifecycle.leave();
  }

  @Override
  public void announceShutdown() {
    features.stopping.announce();
  }

  @Override
  public Subscription onStop(AutoCloseable action) {
    return context.orderlyStop().add(OrderlyStop.Stage.WORK, action);
  }

  @Override
  public CompletableFuture<Void> whenDown() {
    return context.whenDown();
  }

  @Override
  public void close() {
    lifecycle.close();
  }

  @Override
  public void halt() {
    lifecycle.halt();
  }
}
