package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.io.internal.backup.RestoreFiles;
import dev.dcore.io.internal.loop.IdentityDirectory;
import dev.dcore.io.internal.loop.Traffic;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.replica.restore.StagedRestore;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.base.Fakes;
import dev.dcore.node.internal.base.Implementation;
import dev.dcore.node.internal.base.NodeHealth;
import dev.dcore.node.internal.base.RequestListener;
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

/// A cluster member embedded in this program. It implements [Dcore], and adds the operations that
/// only a member has. Thread-safe. Listeners, handlers and the stages of futures never run on the
/// node's event loop. State machines, protocols and tracers do.
///
/// ```java
/// try (Node node = Node.builder().name("n1").seeds("127.0.0.1:7102").start()) {
///   node.awaitUp(Duration.ofSeconds(10));
///   node.subscribe(change -> System.out.println(change));
/// }
/// ```
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public abstract class Node implements Dcore {
  /// Constructor for the implementation and for test fakes.
  protected Node() {}

  /// Returns a builder, on which only the name has to be set before [NodeBuilder#start].
  ///
  /// @throws IllegalStateException if the program has only the libraries of `dcore-client`
  public static NodeBuilder builder() {
    return Implementation.of(NodeProvider.class).builder();
  }

  @Override
  public abstract String name();

  /// Returns the address at which other members reach this node.
  public abstract Address address();

  /// Returns this node's view of the members, and the cluster's user events.
  public abstract Cluster cluster();

  /// Returns the handle for exchanging messages with other members.
  public abstract Messages messages();

  /// Returns the handle for fault injection, which [NodeBuilder#chaos] enables.
  public abstract Chaos chaos();

  /// Returns this node's Raft group, or empty if the node neither has nor waits for one.
  public abstract Optional<Group> group();

  /// Returns the key-value store (see [Dcore#keyValues]). If the node has a
  /// [NodeBuilder#coordinator] that stores keys, the keys are in that coordinator. Otherwise they
  /// are in the replicated store. A node with only seeds is a learner of that store, and its calls
  /// fail while the cluster has none. A node that is alone and has no seeds uses a standalone
  /// store; [#sharesKeyValues] then returns false. Such a store cannot become a replica.
  ///
  /// @throws IllegalStateException while the node is still connecting to its coordinator
  @Override
  public abstract TextKeyValues keyValues();

  @Override
  public abstract LinearizableStore locks();

  @Override
  public abstract Crdts crdts();

  /// Returns the cluster's aggregates, which are statistics over the values that members publish.
  /// This handle can publish values as well as read the results.
  @Override
  public MemberAggregates aggregates() {
    throw Fakes.notOverridden(this);
  }

  @Override
  public abstract Requests requests();

  /// Returns a handle to a custom state machine. See [Dcore#stateMachine].
  ///
  /// @throws IllegalStateException if the node has no group
  @Override
  public abstract ReplicatedMachine stateMachine(String name);

  /// Returns a durable queue (see [Dcore#queue]). It is in the replicated store, or in this node's
  /// standalone store if the node has no group. A node that has no group but shares keys through a
  /// coordinator rejects new jobs, because other members would not see them.
  @Override
  public abstract <T> JobQueue<T> queue(String name, Class<T> type);

  /// Returns a durable topic (see [Dcore#durableTopic]) in the store that [#queue] uses. For a
  /// topic that retains nothing, use [Messages#topic].
  @Override
  public abstract <T> KeptTopic<T> durableTopic(String name, Class<T> type);

  /// Connects to a coordinator, and returns its handle for locks, elections and similar primitives.
  /// The handle of [Coordinators#gossip] provides only membership.
  ///
  /// Repeated calls return the same handle. Once a second call has returned it, the handle is
  /// shared, so closing it has no effect and it stays open until this node closes.
  ///
  /// @throws KvStoreFailed if the coordinator is unreachable
  public abstract <T extends Registry> T coordination(Coordinator<T> coordinator)
      throws KvStoreFailed, InterruptedException;

  @Override
  public abstract Configuration configuration();

  /// Returns the applications that were added with [NodeBuilder#application].
  public abstract Applications applications();

  /// Returns the handle for resources: units such as rooms or shards that one node owns at a time.
  ///
  /// @throws IllegalStateException if the nodes have no shared store in which to decide ownership
  public abstract Resources resources();

  /// Returns the number of resources that this node owns, whether or not it uses [#resources].
  public abstract long ownedResources();

  /// Returns the traces that show how long key writes took, and where the time went.
  public abstract WriteTraces writeTraces();

  /// Returns the name of the system that holds the shared state. If the node has a
  /// [NodeBuilder#coordinator], this is that coordinator's name. Otherwise it is `raft` if the node
  /// has a Raft group, and `gossip` if not.
  public abstract String coordinator();

  /// Returns whether other nodes have the same [#keyValues].
  public abstract boolean sharesKeyValues();

  /// Returns whether [#keyValues] is available. It is unavailable if the group replicates a custom
  /// state machine instead of the key-value store. Resources and the service registry also need the
  /// key-value store.
  public abstract boolean hasKeyValues();

  /// Returns the service registry. If the cluster's [#coordinator] is gossip, the registry is
  /// eventually consistent.
  ///
  /// @throws KvStoreFailed if the registry cannot be read
  @Override
  public abstract Catalogue services() throws KvStoreFailed, InterruptedException;

  /// Returns the directory with this node's identity and data. The node locks the directory while
  /// it runs.
  public abstract Path dataDirectory();

  /// Returns the replica's storage engine: `memory`, or the one set with
  /// [NodeBuilder#storageEngine].
  public abstract String storageEngine();

  /// Returns a handle for the status, checkpoints and backups of this node's replica. A node
  /// without a group returns its standalone store, or empty if that store has never been used. On a
  /// member [without a replica][NodeBuilder#withoutReplica], checkpoints and backups are refused.
  public abstract Optional<Group> replica();

  /// Returns the handle for managing the cluster's keys and certificates.
  ///
  /// @throws IllegalStateException if this node has no credentials (see [NodeBuilder#credentials])
  /// @hidden
  @Internal
  public Security security() {
    throw Fakes.notOverridden(this);
  }

  /// Returns the directory of this node's credentials, or empty if it has none.
  ///
  /// @hidden
  @Internal
  public Optional<Path> credentials() {
    throw Fakes.notOverridden(this);
  }

  /// Returns the ID of the node in this data directory, and creates one if there is none yet. This
  /// lets you name the voters of a group before any of them has started.
  ///
  /// @throws IOException if the directory cannot be used, or its contents are damaged
  public static NodeId identity(Path dataDirectory) throws IOException {
    return IdentityDirectory.settle(dataDirectory);
  }

  /// Like [#identity], but never modifies the directory.
  ///
  /// @return empty if the directory holds no node's data
  /// @throws IOException if its contents are unreadable or damaged
  public static Optional<NodeId> findIdentity(Path dataDirectory) throws IOException {
    return IdentityDirectory.find(dataDirectory);
  }

  /// Returns the initial voters of the group whose replica is in this directory. Start the node
  /// with these voters, even if they have changed since. The directory is not modified.
  ///
  /// @return the voters, or an empty list if there is no replica yet. After a restore that did not
  ///   know the other voters' IDs, the list is also empty until the restored store has started
  /// @throws IOException if the directory's contents cannot be read
  public static List<NodeId> findVoters(Path dataDirectory) throws IOException {
    List<NodeId> storedVoters = IdentityDirectory.firstVoters(dataDirectory);
    return storedVoters.isEmpty()
        ? RestoreFiles.read(dataDirectory)
            .map(StagedRestore::voters)
            .filter(ids -> ids.size() > 1)
            .orElse(storedVoters)
        : storedVoters;
  }

  /// Returns this node's lifecycle phase.
  public abstract Phase phase();

  /// Returns why the node is in its current phase, such as why a seed refuses to let it join, or an
  /// empty string.
  public abstract String phaseDetail();

  /// Returns a snapshot of the member list, with this node first. A stopped node returns the last
  /// snapshot that was requested, or an empty list if none was.
  ///
  /// @throws IllegalStateException if the node is running but unresponsive or overloaded
  ///   ([TooManyRequests]), because a stale list could be mistaken for a current one
  @Override
  public abstract List<Member> members();

  /// Returns how many incoming frames and streams this node has rejected since it started, by
  /// reason: damaged, foreign, untrusted certificate, or over capacity.
  ///
  /// @hidden
  @Internal
  public SortedMap<String, Long> refused() {
    throw Fakes.notOverridden(this);
  }

  /// Returns how many messages this node has sent and received since it started.
  ///
  /// @hidden
  @Internal
  public Traffic traffic() {
    throw Fakes.notOverridden(this);
  }

  /// Adds a tracer, which receives this node's trace events from now on. The tracer that the node
  /// was built with still receives them too.
  public abstract Subscription trace(Tracer tracer);

  /// Calls the listener for each request to [#replica] that completes from now on.
  ///
  /// @hidden
  @Internal
  public Subscription listen(RequestListener listener) {
    throw Fakes.notOverridden(this);
  }

  /// Returns this node's assessment of its own health.
  ///
  /// @return a future that fails with `IllegalStateException` if the node is stopped
  /// @hidden
  @Internal
  public CompletableFuture<NodeHealth> health() {
    throw Fakes.notOverridden(this);
  }

  /// Opens a watch that the caller polls for membership changes. Close it when done.
  public abstract Watch<MemberChange> memberChanges();

  /// Calls the listener with every membership change, one at a time and in order, on its own
  /// virtual thread. A listener that falls far behind gets a [MemberChange.Resync] in place of the
  /// changes that it missed. Exceptions from the listener are logged.
  ///
  /// @throws IllegalStateException if the node is closed
  public abstract Subscription subscribe(Consumer<MemberChange> listener);

  /// Calls the listener with the current stable view (the agreed, numbered member list) and with
  /// each later one. Calls are made one at a time and in order, on a dedicated virtual thread. A
  /// listener that falls far behind skips to the latest view. Exceptions from the listener are
  /// logged.
  ///
  /// @throws IllegalStateException if the node is closed
  public abstract Subscription subscribeStableView(Consumer<StableView> listener);

  /// Sends a question to a protocol on this node (see [NodeBuilder#service]).
  ///
  /// @return the answer. The future fails with `IllegalStateException` if no protocol handles this
  ///   type of question, or the node is stopped
  public abstract <A> CompletableFuture<A> ask(Question<A> question);

  /// Like [#ask(Question)], but fails with `TimeoutException` if the protocol does not answer in
  /// time. A late answer is dropped.
  public abstract <A> CompletableFuture<A> ask(Question<A> question, Duration timeout);

  /// Replaces all of this node's tags.
  ///
  /// @throws IllegalArgumentException if the tags are too large or invalid
  /// @throws IllegalStateException if the node is stopped or overloaded ([TooManyRequests])
  public abstract void tags(Map<String, String> tags);

  /// Sets and deletes individual tags atomically.
  ///
  /// @param set the keys to set, with their new values
  /// @param delete the keys to delete; missing keys are ignored
  /// @return all tags after the change
  /// @throws IllegalArgumentException as for [#tags(Map)]
  /// @throws IllegalStateException as for [#tags(Map)]
  public abstract Map<String, String> changeTags(
      Map<String, String> set, Collection<String> delete);

  /// Returns this node's tags.
  ///
  /// @throws IllegalStateException as for [#members], or if the node has stopped and its tags were
  ///   never read while it ran
  public abstract Map<String, String> tags();

  /// Tries for up to ten seconds to join the cluster of the given member. That cluster merges with
  /// this node's, which may consist of this node alone. Neither node has to be a seed of the other.
  /// The call blocks while the host name is resolved.
  ///
  /// @param member the `HOST:PORT` on which the member listens for other members
  /// @return the addresses that were contacted, or none if this node is stopped. Shortly
  ///   afterwards, [#members] shows which of them responded
  /// @throws IllegalArgumentException if the address is invalid
  /// @throws UnknownHostException if the host name cannot be resolved
  public abstract List<Address> join(String member) throws UnknownHostException;

  /// Starts or ends draining. A draining node announces that it wants no new work. It remains a
  /// full member, and all members see its phase.
  ///
  /// @return the node's new phase: `DRAINING` or `UP`, unless the node is not up yet or is leaving.
  ///   The future fails with `IllegalStateException` if the node is stopped
  public abstract CompletableFuture<Phase> drain(boolean on);

  /// Marks a permanently lost member as having left, so that other members stop waiting for it. If
  /// the member is in fact alive, it quickly refutes this.
  ///
  /// @param member a name or an ID
  /// @return the member as it was before, or empty if this node does not know it. The future fails
  ///   with `IllegalStateException` if the node is stopped
  public abstract CompletableFuture<Optional<Member>> forceLeave(String member);

  /// Declares that a member is gone for good. Besides what [#forceLeave] does, it stops counting as
  /// a replica, its service instances are removed, and the reliable messages that wait for it
  /// become dead letters. The member may still return, but updates of replicated data that only it
  /// had can then be lost.
  ///
  /// @param member a name or an ID
  /// @return a future that completes when this node has recorded the fact; the others follow within
  ///   seconds. It fails with a [dev.dcore.kernel.errors.DcoreException] if the member is unknown
  ///   (`NOT_FOUND`), or has neither died nor left (`FAILED_PRECONDITION`)
  public CompletableFuture<Void> writeOff(String member) {
    throw new UnsupportedOperationException("this node cannot write members off");
  }

  /// Returns the protocol version that this node and all live members support, or 0 if they have
  /// none in common.
  ///
  /// @hidden
  @Internal
  public int protocol() {
    throw Fakes.notOverridden(this);
  }

  /// Waits until this node has joined a cluster through a seed, or has bootstrapped a new cluster.
  ///
  /// @throws NodeFailed if the timeout expires or the node has stopped; the message says why
  public abstract Node awaitUp(Duration timeout) throws NodeFailed, InterruptedException;

  /// Starts the graceful shutdown of [#close] without waiting for it. The future completes when the
  /// node has stopped, and fails with [NodeFailed] if the node had stopped because of a failure.
  public abstract CompletableFuture<Void> leave();

  /// Announces that the program is shutting down, and will [#close] this node once the program's
  /// own work has drained. The node keeps working as usual.
  ///
  /// The remaining work may need the store, and so a majority of its voters. A voter that shuts
  /// down after the announcement therefore waits for this node, for up to twice the voter's stop
  /// timeout.
  public abstract void announceShutdown();

  /// Registers an action to run at the start of a graceful shutdown, such as closing a server that
  /// uses this node. The node keeps working and holds its locks until the action returns. Actions
  /// run concurrently, and are interrupted after [NodeBuilder#stopTimeout]. [#halt] does not run
  /// them.
  ///
  /// @throws IllegalStateException if the node is stopping or stopped
  public abstract Subscription onStop(AutoCloseable action);

  /// Returns a future that completes when this node has stopped. It fails with [NodeFailed] if the
  /// node stopped because of a failure. Each call returns a new future, which the node retains
  /// until it stops, so to poll, keep one.
  public abstract CompletableFuture<Void> whenDown();

  /// Shuts down gracefully. The node stops taking new work, lets running handlers finish, and hands
  /// over its resources and applications. Only then does it release its locks and leases, and leave
  /// the cluster. Handlers that exceed [NodeBuilder#stopTimeout] are interrupted. If other members
  /// are stopping at the same time, a voter waits for them to complete these steps, because they
  /// still need the store.
  ///
  /// If a handler calls this method, the call only starts the shutdown and returns, because the
  /// shutdown has to wait for that handler. Interrupting the caller does not shorten the shutdown,
  /// and the caller keeps its interrupt status.
  @Override
  public abstract void close();

  /// Stops immediately without notifying other members, which will detect this node as dead.
  /// Running handlers are interrupted. Use it in tests and emergencies.
  public abstract void halt();
}
