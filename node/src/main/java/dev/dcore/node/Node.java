package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.io.platform.Platform;
import dev.dcore.io.runtime.IdentityDirectory;
import dev.dcore.io.runtime.NodeLoop;
import dev.dcore.io.runtime.Traffic;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.stable.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.secrets.Protection;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.topic.TopicAnswer;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.context.Lifecycle;
import dev.dcore.node.context.NodeContext;
import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.store.StoreFeature;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// One member of a cluster, inside this program: a [Dcore], and what only a member can do.
/// Thread-safe; a user's code never runs on the node's loop.
///
/// ```java
/// try (Node node = Node.builder().name("n1").seeds("127.0.0.1:7102").start()) {
///   node.awaitUp(Duration.ofSeconds(10));
///   node.subscribe(change -> System.out.println(change));
/// }
/// ```
public final class Node implements Dcore {

  final Platform platform = Platform.current();
  final Features features;
  final Lifecycle lifecycle;
  private final NodeContext context;
  private final NodeLoop loop;
  private final StoreFeature store;
  private final Cluster cluster;
  private final Chaos chaos;
  private final WriteTraces writeTraces;

  Node(Features.Setup setup) {
    features = new Features(setup, this);
    context = setup.context();
    lifecycle = new Lifecycle(context, features);
    loop = setup.loop();
    store = features.store;
    cluster =
        new Cluster(context, setup.options().cluster(), features.members, features.reconciliation);
    chaos = new Chaos(features.chaos);
    writeTraces = new WriteTraces(features.tracing);
  }

  public static NodeBuilder builder() {
    return new NodeBuilder();
  }

  @Override
  public String name() {
    return context.name();
  }

  /// The address at which others reach it.
  public Address address() {
    return context.address();
  }

  public Cluster cluster() {
    return cluster;
  }

  /// Messages to and from the programs of other members.
  public Messages messages() {
    return features.messaging.messages();
  }

  /// Faults that are made on purpose, of a node that was started with [NodeBuilder#chaos].
  public Chaos chaos() {
    return chaos;
  }

  /// This node's own store, which is not replicated. It opens with the first request.
  public NodeStore store() {
    return store.own();
  }

  /// The consensus group that this node belongs to, if it was started as one of it.
  public Optional<Group> group() {
    return store.group();
  }

  @Override
  public TextKeyValues keyValues() {
    return store.keyValues();
  }

  @Override
  public LinearizableStore locks() {
    return features.coordination.sessions().locks();
  }

  @Override
  public Requests requests() {
    return new Requests(
        (member, name, body, timeout) ->
            messages().request(member, name, body, byte[].class, timeout),
        features.resources::request,
        features.messaging.payloads());
  }

  /// @throws IllegalStateException when the node has no group
  @Override
  public ReplicatedMachine stateMachine(String name) {
    Group _ = store.replicated();
    return new ReplicatedMachine(store.port(), name);
  }

  /// @deprecated Use [#stateMachine], which clients have too.
  @Deprecated(since = "0.3")
  public NamedMachine machine(String name) {
    return new NamedMachine(store.replicated(), name);
  }

  /// As [Dcore#queue]: in the replicated store, or in this node's own when it has no group. Without
  /// a group, a node that shares keys with other members at a coordinator refuses new jobs, since
  /// these would not reach the others.
  @Override
  public <T> JobQueue<T> queue(String name, Class<T> type) {
    return features.queues.queue(name, type);
  }

  /// Numbers of jobs in the queues of the same store, by name.
  ///
  /// @param after the name before the first, or empty
  public CompletableFuture<QueueAnswer.Queues> queues(String after) {
    return features.queues.counts(after);
  }

  /// As [#queues], of all queues and as this node's replica knows them.
  public CompletableFuture<QueueAnswer.Queues> ownQueues() {
    return features.queues.localCounts();
  }

  /// As [Dcore#durableTopic], in the same store as [#queue]. [Messages#topic] has topics that
  /// retain nothing.
  @Override
  public <T> KeptTopic<T> durableTopic(String name, Class<T> type) {
    return features.topics.topic(name, type);
  }

  /// @deprecated Use [#durableTopic].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public <T> KeptTopic<T> topic(String name, Class<T> type) {
    return durableTopic(name, type);
  }

  /// The topics of the same store and their subscribers, by name.
  ///
  /// @param after the name before the first, or empty
  public CompletableFuture<TopicAnswer.Topics> topics(String after) {
    return features.topics.list(after);
  }

  /// Locks, elections and the like by a coordinator, or by [Coordinators#gossip] the members. The
  /// same object each time; it ends with this node, or when its only user closes it.
  ///
  /// @throws KvStoreFailed in one sentence, when it cannot be reached
  public <T extends Registry> T coordination(Coordinator<T> coordinator)
      throws KvStoreFailed, InterruptedException {
    return features.coordination.open(coordinator);
  }

  @Override
  public Configuration configuration() {
    return features.configuration.configuration();
  }

  /// The applications that this node runs, by [NodeBuilder#application].
  public Applications applications() {
    return features.applications.applications();
  }

  /// Things that one node of the cluster each owns, such as rooms or shards.
  ///
  /// @throws IllegalStateException when the nodes share no store that could decide
  public Resources resources() {
    return features.resources.resources();
  }

  /// The number of resources that this node owns, also while it uses none.
  public long ownedResources() {
    return features.resources.owned();
  }

  /// How long writes of keys took, and where.
  public WriteTraces writeTraces() {
    return writeTraces;
  }

  /// The name of the system that keeps what the nodes share: that of [NodeBuilder#coordinator], or
  /// `raft` in a group; `gossip` when each node has only its own store.
  public String coordinator() {
    return store.coordinator();
  }

  /// Whether other nodes have the same [#sharedKeyValues].
  public boolean sharesKeyValues() {
    return store.sharesKeyValues();
  }

  /// Whether there are [#sharedKeyValues], and so resources and a catalogue: not when the group
  /// replicates a state machine without a name in their place.
  public boolean hasKeyValues() {
    return store.hasKeyValues();
  }

  /// The keys and values at the coordinator; those of this node alone where it keeps none.
  public KeyValues sharedKeyValues() {
    return store.sharedKeyValues();
  }

  /// Services and their health, in the same store as [#sharedKeyValues]: where each node has only
  /// its own, each knows only the services that were registered with it.
  ///
  /// @throws KvStoreFailed in one sentence, when the catalogue cannot be read
  @Override
  public Catalogue services() throws KvStoreFailed, InterruptedException {
    return features.catalogue.catalogue();
  }

  /// @deprecated Use [#services].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public Catalogue catalogue() throws KvStoreFailed, InterruptedException {
    return services();
  }

  public Path dataDirectory() {
    return context.dataDirectory();
  }

  /// What holds the replica's state: `memory`, or what [NodeBuilder#storageEngine] names.
  public String storageEngine() {
    return store.storageEngine();
  }

  /// @deprecated Use [#storageEngine].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public String state() {
    return storageEngine();
  }

  /// This node's replica of the store: that of its group, or else its own if it was ever used.
  public Optional<Group> replica() {
    return store.replica();
  }

  /// The keys and certificates of the cluster.
  ///
  /// @throws IllegalStateException when this node has none (see [NodeBuilder#credentials])
  public Security security() {
    return features.security.handle();
  }

  /// The directory of this node's credentials; empty when it has none.
  public Optional<Path> credentials() {
    return features.security.credentials();
  }

  /// Changes how far a node with credentials insists on encryption (see [NodeBuilder#protection]).
  ///
  /// @throws IllegalStateException when it has none
  public void protect(Protection protection) {
    features.security.protect(protection);
  }

  /// The id of the node that keeps its data in this directory; one that has none gets it now, so
  /// that the voters of a group can be named before any of them runs.
  ///
  /// @throws IOException when the directory cannot be used, or what is there is damaged
  public static NodeId identity(Path dataDirectory) throws IOException {
    return IdentityDirectory.settle(dataDirectory);
  }

  /// As [#identity], of a directory that is only looked at.
  ///
  /// @return empty when no node keeps its data there
  /// @throws IOException in one sentence, when what is there cannot be read or is damaged
  public static Optional<NodeId> findIdentity(Path dataDirectory) throws IOException {
    return IdentityDirectory.find(dataDirectory);
  }

  /// The first voters of the group whose replica is in this directory: with these the node is to be
  /// started, even when the voters have changed since. Nothing is changed.
  ///
  /// @return none when there is no replica yet
  /// @throws IOException when what is there cannot be read
  public static List<NodeId> findVoters(Path dataDirectory) throws IOException {
    return IdentityDirectory.firstVoters(dataDirectory);
  }

  /// The node's own lifecycle.
  public Phase phase() {
    return context.phase();
  }

  /// Why it is in this phase, in one sentence, or empty: why a seed refuses a joining node.
  public String phaseDetail() {
    return context.phaseDetail();
  }

  /// A snapshot, this node first; of a stopped node, the last that was asked for.
  ///
  /// @throws IllegalStateException when the node lives but does not answer, or takes no more
  ///   requests ([TooManyRequests]): an old list would look like a new one
  @Override
  public List<Member> members() {
    return context.members();
  }

  /// Numbers of frames and streams of others that this node refused since its start, by reason:
  /// damaged or foreign ones, certificates that it does not trust, more than it has room for.
  public SortedMap<String, Long> refused() {
    return loop.refused();
  }

  /// Numbers of messages that this node sent and received since its start.
  public Traffic traffic() {
    return loop.traffic();
  }

  /// Shows a tracer what this node does from now on, beside the one that it was built with.
  public Subscription trace(Tracer more) {
    return context.trace(more);
  }

  /// Calls the listener for each request to [#replica] that is answered from now on.
  public Subscription listen(RequestListener listener) {
    return store.homeReplica().listen(listener);
  }

  /// The node's own view of its health.
  ///
  /// @return fails with `IllegalStateException` when the node is stopped
  public CompletableFuture<NodeHealth> health() {
    return features.members.health();
  }

  /// Watches the members at the watcher's own pace; close it when done.
  public Watch<MemberChange> memberChanges() {
    return context.memberChanges();
  }

  /// @deprecated Use [#memberChanges].
  @Deprecated(since = "0.3")
  @SuppressWarnings("InlineMeSuggester") // Its annotation would be a dependency of users.
  public Watch<MemberChange> events() {
    return memberChanges();
  }

  /// Calls the listener with every change, one at a time and in order, on a virtual thread of its
  /// own. What it throws is logged.
  ///
  /// @throws IllegalStateException when the node is closed
  public Subscription subscribe(Consumer<MemberChange> listener) {
    return context.subscribe(memberChanges(), listener);
  }

  /// Calls the listener with every stable view that this node comes to hold, the one that it holds
  /// already first, one at a time and in order, on a virtual thread of its own. What it throws is
  /// logged.
  ///
  /// @throws IllegalStateException when the node is closed
  public Subscription subscribeStableView(Consumer<StableView> listener) {
    return context.subscribe(cluster.stableViewEvents(), listener);
  }

  /// Why this node believes what it believes of a member; it may ask another node for its record.
  ///
  /// @param member a name or an id
  /// @return empty when this node knows no such member; fails with `IllegalStateException` when the
  ///   node is stopped
  public CompletableFuture<Optional<Explanation>> explain(String member) {
    return features.members.explain(member);
  }

  /// Asks a service of this node, see [NodeBuilder#service].
  ///
  /// @return fails with `IllegalStateException` when no service answers such questions, and when
  ///   the node is stopped
  public <A> CompletableFuture<A> ask(Question<A> question) {
    return context.ask(question);
  }

  /// As [#ask(Question)], and fails with `TimeoutException` when the service has not answered in
  /// time. A later answer is dropped.
  public <A> CompletableFuture<A> ask(Question<A> question, Duration timeout) {
    return context.ask(question, timeout);
  }

  /// Replaces what this node says of itself.
  ///
  /// @throws IllegalArgumentException in one sentence when the tags are too large or not legal
  /// @throws IllegalStateException when the node is stopped, or takes no more ([TooManyRequests])
  public void tags(Map<String, String> tags) {
    features.members.tags(tags);
  }

  /// Changes single tags; no other change of them comes in between.
  ///
  /// @param set keys and their new values
  /// @param delete keys, which need not be there
  /// @return all tags afterwards, by key
  /// @throws IllegalArgumentException as [#tags(Map)]
  /// @throws IllegalStateException as [#tags(Map)]
  public Map<String, String> changeTags(Map<String, String> set, Collection<String> delete) {
    return features.members.changeTags(set, delete);
  }

  /// The tags of this node, by key.
  ///
  /// @throws IllegalStateException as [#members], and when the node was stopped before it was asked
  public Map<String, String> tags() {
    return features.members.tags();
  }

  /// Asks that member to let this node in, once: the two clusters, of which this node's may be
  /// itself alone, become one. Neither has to be a seed of the other. Blocks while a name is looked
  /// up.
  ///
  /// @param member `HOST:PORT` where it listens for members
  /// @return all addresses that were asked, none by a stopped node; which of them answered,
  ///   [#members] says a little later
  /// @throws IllegalArgumentException in one sentence for people
  /// @throws UnknownHostException when the host's name is not known
  public List<Address> join(String member) throws UnknownHostException {
    return features.members.join(member);
  }

  /// Says that this node wants no new work, or that it takes it again. It stays a member like any
  /// other, and all see its phase.
  ///
  /// @return the phase that the node is in now: another than `DRAINING` or `UP` when it is not up
  ///   yet or is leaving; fails with `IllegalStateException` when the node is stopped
  public CompletableFuture<Phase> drain(boolean on) {
    return features.members.drain(on);
  }

  /// Says on behalf of a member that is gone for good that it has left, so that no member waits for
  /// it any longer. A member that lives takes it back itself, within a moment.
  ///
  /// @param member a name or an id
  /// @return the member as it was before, or empty when this node knows no such member; fails with
  ///   `IllegalStateException` when the node is stopped
  public CompletableFuture<Optional<Member>> forceLeave(String member) {
    return features.members.forceLeave(member);
  }

  /// The version of the protocol that this node and all living members speak, or 0 when they share
  /// none.
  public int protocol() {
    return features.members.protocol();
  }

  /// Waits until a seed has let this node in, or until it has begun a cluster of its own.
  ///
  /// @throws NodeFailed when the time is over or the node has stopped; says why
  public Node awaitUp(Duration timeout) throws NodeFailed, InterruptedException {
    context.awaitUp(timeout);
    return this;
  }

  /// Begins the orderly stop of [#close]. Done when the node has stopped; fails with [NodeFailed]
  /// when it had stopped by itself.
  public CompletableFuture<Void> leave() {
    return lifecycle.leave();
  }

  /// Runs an action at the start of the orderly stop, such as closing a server that uses this node.
  /// The node still works and holds its locks until the action returns. It runs concurrently with
  /// other such actions, and is interrupted after [NodeBuilder#stopTimeout]. [#halt] runs none.
  ///
  /// @throws IllegalStateException when the node is stopping or stopped
  public Subscription onStop(AutoCloseable action) {
    return context.orderlyStop().add(OrderlyStop.Stage.WORK, action);
  }

  /// Done when this node has stopped, for whatever reason; fails with [NodeFailed] when that was by
  /// itself.
  public CompletableFuture<Void> whenDown() {
    return context.whenDown();
  }

  /// Stops in order. The node takes no new work, lets running handlers end, and hands its resources
  /// and applications over. Only then does it release its locks and leases, and leave the cluster.
  /// Handlers that outlast [NodeBuilder#stopTimeout] are interrupted. A voter stays until members
  /// that stop at the same time have done all this.
  ///
  /// A handler that calls this only begins the stop, which waits for that handler.
  @Override
  public void close() {
    lifecycle.close();
  }

  /// Stops at once without telling any member: the others will find it dead. Running handlers are
  /// interrupted. For tests and for emergencies.
  public void halt() {
    lifecycle.halt();
  }
}
