package dev.dcore.node;

import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.Temporary;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.base.Fakes;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/// Configures and starts a [Node]. Only the name is required. Not thread-safe.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public abstract class NodeBuilder {
  /// Constructor for the implementation and for test fakes.
  protected NodeBuilder() {}

  /// Sets the node's name, which must be unique in the cluster.
  public abstract NodeBuilder name(String value);

  /// Sets the cluster label. Nodes with different labels do not join each other. The default is
  /// `dcore`.
  public abstract NodeBuilder cluster(String value);

  /// Sets the transport, which must be the same on all members. The default is [TransportKind#TCP].
  public abstract NodeBuilder transport(TransportKind value);

  /// Sets the `HOST:PORT` to listen on, for both datagrams and streams. Port 0 picks a free port,
  /// and reuses it at the next start if it is still free. The default is `127.0.0.1:0`.
  public abstract NodeBuilder bind(String value);

  /// Sets the address at which other members reach this node, if it differs from the [#bind]
  /// address.
  public abstract NodeBuilder advertise(String value);

  /// Adds seeds: the `HOST:PORT` of members to join through. Any one of them is enough, and the
  /// list may include this node. A host name stands for all of its addresses. Without seeds, the
  /// node rejoins the members recorded in its data directory, or bootstraps a new cluster.
  public abstract NodeBuilder seeds(String... values);

  /// Adds a file of seeds, with one `HOST:PORT` per line. The node rereads it while running, and
  /// does not bootstrap a new cluster while the file is unreadable.
  public abstract NodeBuilder seedFile(Path value);

  /// Adds a DNS name whose IPv4 and IPv6 addresses are all seeds. Use `NAME:PORT`, or `NAME` if all
  /// members listen on the same port as this node. The node resolves the name again while running,
  /// and does not bootstrap a new cluster while the name is unknown.
  public abstract NodeBuilder seedName(String value);

  /// Sets the directory for the node's ID and data. Only one node can use it at a time. The default
  /// is `.dcore/NAME`.
  public abstract NodeBuilder dataDirectory(Path value);

  /// Sets the replica's storage engine: `memory`, or `rocksdb` for state that does not fit in
  /// memory. `rocksdb` needs `dev.dcore:dcore-adapters`. The default is the engine used at the last
  /// start, or `memory` for a new node.
  public abstract NodeBuilder storageEngine(String kind);

  /// Sets how long the replicated store retains changes of keys, for watches that resume and for
  /// reads at a revision. The default is five minutes. The leader's setting applies to all
  /// replicas, so use the same one on all voters.
  ///
  /// @throws IllegalArgumentException if the time is not positive
  public abstract NodeBuilder history(Duration time);

  /// Sets the maximum size of the store's history. Above this size, the oldest changes are
  /// discarded even if their [retention time][#history] has not passed. The default is a quarter of
  /// the store's capacity. A larger history uses only capacity that the keys leave free.
  ///
  /// @throws IllegalArgumentException if the size is not positive
  public abstract NodeBuilder historyBytes(long bytes);

  /// Sets the tags that the node publishes to all members.
  public abstract NodeBuilder tags(Map<String, String> values);

  /// Marks the node as lasting: its data directory outlasts any stop. [#expect] chooses such nodes
  /// first. [#start] throws `IllegalArgumentException` if the node is also temporary, or has no
  /// replica.
  public NodeBuilder lasting() {
    throw Fakes.notOverridden(this);
  }

  /// Marks the node as temporary, like an instance that the next deployment replaces. It never
  /// votes, and the cluster writes it off an hour after it has died or left.
  public NodeBuilder temporary() {
    return temporary(Temporary.GRACE);
  }

  /// Like [#temporary()], with another time until the write-off.
  ///
  /// @param grace positive, and at most 24 hours; otherwise [#start] throws
  ///   `IllegalArgumentException`
  public NodeBuilder temporary(Duration grace) {
    throw Fakes.notOverridden(this);
  }

  /// Makes the node use the cluster's store through other members' replicas, which it finds by
  /// itself. It has the whole API except backups and checkpoints, and never votes, even with
  /// [#expect] or [#voters]. [#start] fails if the data directory holds a store.
  public NodeBuilder withoutReplica() {
    throw Fakes.notOverridden(this);
  }

  /// Sets the failure detector's probe intervals and timeouts, which must be the same on all
  /// members.
  public abstract NodeBuilder swim(SwimConfig value);

  /// Makes the node a replica in a Raft group with the given initial voters. A write through
  /// [Node#group] is acknowledged once it is durable on a majority.
  ///
  /// The store begins once all named members have met. From then on only [Group#changeVoters]
  /// changes who votes, and a later start needs no list. A member that returns under a voter's name
  /// with an empty directory catches up, and takes that vote.
  ///
  /// @param voters the names of the initial voters, the same on every node; with none, this node is
  ///   the only voter. A node that is not listed becomes a learner, which replicates but does not
  ///   vote. The list may instead have IDs from [Node#identity]. A majority of them can then begin
  ///   the store, and a later start with other IDs is refused.
  /// @throws IllegalArgumentException if the list mixes names and IDs, repeats one, or has more
  ///   than 15
  public abstract NodeBuilder voters(String... voters);

  /// Like [#voters], but lets the nodes choose this many initial voters once that many have found
  /// each other: [lasting][#lasting] ones first, then the seeds, then by name, and never a
  /// temporary one. Nodes that join later are learners.
  ///
  /// If a group already exists, the node becomes a replica of it. To avoid creating a second group,
  /// the nodes do not bootstrap until all seeds and members have responded.
  ///
  /// @throws IllegalArgumentException if the number is not between 1 and 15
  public abstract NodeBuilder expect(int nodes);

  /// Sets how long the group tolerates a silent leader, or a leader whose disk stalls, before it
  /// elects another. The default is 500 ms. Raise it for slow disks and for voters in several
  /// regions; a failover then takes longer. Use the same value on every node, and change it one
  /// node at a time.
  ///
  /// @throws IllegalArgumentException if the timeout is not between 250 ms and 10 s
  public abstract NodeBuilder electionTimeout(Duration value);

  /// Makes [Node#crdts] compute its quorums as if there were at least this many replicas, even
  /// before that many members have joined. Use the same number on every node. The default is the
  /// number given to [#expect], or the number of [#voters], or else 1.
  ///
  /// @throws IllegalArgumentException if the number is not positive
  public abstract NodeBuilder crdtReplicas(int minReplicas);

  /// Makes the node a client of the group with these voters, without a replica of its own. Such a
  /// node cannot watch keys, so prefer [#withoutReplica].
  public abstract NodeBuilder clientOf(String... voters);

  /// Adds a named state machine, which the group replicates in the same log as its keys and values.
  /// Add the same machine on every node, and call it through [Dcore#stateMachine].
  ///
  /// If the node is later started without the machine, the machine's state stays in the data
  /// directory. The replica then stops only if it receives a command for that machine.
  ///
  /// @param name unique in the group, with the same syntax as a [#name]
  public abstract NodeBuilder stateMachine(String name, StateMachine machine);

  /// Adds an application, which the node runs while it is up. Add it on every node that should be
  /// able to run it.
  ///
  /// @throws IllegalArgumentException if one of its state machines is rejected
  public abstract NodeBuilder application(Application value);

  /// Sets the state machine that the group replicates instead of keys and values. It must be the
  /// same on every node, and at every start with the same data directory.
  public abstract NodeBuilder stateMachine(StateMachine machine);

  /// Sets the codec for messages, jobs, topics and replicated values, such as one for Protobuf. It
  /// must read what the other nodes and clients write. The default is [Codec#JSON_RECORDS].
  public abstract NodeBuilder codec(Codec codec);

  /// Adds a service, such as a custom protocol. Add it on every node that should take part, and
  /// query it with [Node#ask].
  public abstract NodeBuilder service(Service.Factory value);

  /// Keeps the shared state on existing servers, such as etcd or ZooKeeper. Use it instead of
  /// [#voters] and [#expect], with the same coordinator on every node: a node with another one is
  /// refused, and stops. The node fails to start if no server responds.
  public abstract NodeBuilder coordinator(Coordinator<?> value);

  /// Sets whether [Coordinators#gossip] replicates [Node#keyValues] to all members. It does by
  /// default, unless the data directory has a standalone store. Shared keys are eventually
  /// consistent and stay writable during a partition. Compare-and-set, transactions, queues and
  /// durable topics are refused.
  ///
  /// With false, a node without a replicated store has a standalone store, which no other member
  /// sees.
  public NodeBuilder sharedKeys(boolean value) {
    throw Fakes.notOverridden(this);
  }

  /// Sends trace events to this tracer instead of SLF4J (see `TraceLog`). The tracer is called on
  /// the node's event loop.
  public abstract NodeBuilder tracer(Tracer value);

  /// Adds a listener as [Node#subscribe] does, but early enough to receive every change from
  /// startup.
  public abstract NodeBuilder listener(Consumer<MemberChange> value);

  /// Sets how long [Node#close] waits for running handlers before it interrupts them. The default
  /// is 15 s. The same timeout then applies separately to the handover of resources and
  /// applications.
  ///
  /// @throws IllegalArgumentException if the timeout is negative
  public abstract NodeBuilder stopTimeout(Duration value);

  /// Serves the admin API on a free port of 127.0.0.1 until the node stops. Commands and clients
  /// can then find the node by its data directory: `dcore status --data-dir DIR`.
  public NodeBuilder admin() {
    return admin("127.0.0.1:0");
  }

  /// Like [#admin()], on the given `HOST:PORT`. For a non-loopback address, the node needs a
  /// certificate or [#insecure].
  public abstract NodeBuilder admin(String address);

  /// Closes the node when the JVM shuts down: on SIGTERM, Ctrl-C, `System.exit`, and when `main`
  /// returns.
  public abstract NodeBuilder closeOnShutdown();

  /// Makes the node run without encryption, on any address. Anyone who reaches its port can then
  /// join it, and read and forge its messages. By default, a node without credentials listens only
  /// on loopback, and admits only nodes of the same user.
  public abstract NodeBuilder insecure(boolean value);

  /// Allows [Node#chaos] to inject faults into this node's network, disk and process.
  public abstract NodeBuilder chaos(boolean value);

  /// Sets the directory with the node's certificate, which enables encryption and mutual
  /// authentication for all its traffic. The default is `credentials` in the data directory, if
  /// that exists. A node gets a certificate automatically if it joins through a secured node that
  /// runs on the same machine as the same user.
  public abstract NodeBuilder credentials(Path value);

  /// Sets the certificate authority's directory, which `dcore certs init` created. The directory
  /// may be read-only. The node uses the authority to issue its own certificate whenever it needs
  /// one, and to issue certificates to nodes that join with a [#joinToken].
  public abstract NodeBuilder authorityDirectory(Path value);

  /// Sets how strictly a node with credentials requires encryption. The default is
  /// [Protection#COMPLETE].
  ///
  /// @hidden
  @Internal
  public NodeBuilder protection(Protection value) {
    throw Fakes.notOverridden(this);
  }

  /// Sets a token from `dcore join-token create`, which the node uses to get credentials from its
  /// seeds. The node needs one if it has no credentials, its certificate has expired, or the
  /// certificate authority was replaced.
  public abstract NodeBuilder joinToken(String value);

  /// Adds host names and addresses to the node's certificate. Clients can then use those names to
  /// connect to a server that presents the certificate (see [Security#server]). Loopback and the
  /// node's own address are always included. `0.0.0.0` and `::` stand for the name and all
  /// addresses of this machine.
  public abstract NodeBuilder hosts(String... values);

  /// Starts the node. When this method returns, the node has its ID, is listening, and is joining
  /// the cluster.
  ///
  /// @throws NodeFailed if the node cannot start, for example because a port is in use or the data
  ///   directory is unusable. For a port or directory in use, one of its causes is a
  ///   [java.net.BindException] or a [dev.dcore.io.internal.disk.DirectoryInUse]
  /// @throws IllegalArgumentException if a setting is invalid
  /// @throws InterruptedException if the caller is interrupted; no node is left running
  public abstract Node start() throws NodeFailed, InterruptedException;

  /// Parses a listen address like [Address#parse], but also accepts port 0, which means any free
  /// port.
  ///
  /// @return the address, which is unresolved if the host is unknown
  /// @throws IllegalArgumentException if the address is invalid
  /// @hidden
  @Internal
  public static InetSocketAddress listenAddress(String input) {
    String text = TypedText.word(input);
    boolean anyPort = text.endsWith(":0");
    try {
      // Address.parse rejects port 0, so parse the text with port 1 in its place.
      Address address = Address.parse(anyPort ? text.substring(0, text.length() - 1) + "1" : text);
      return new InetSocketAddress(address.host(), anyPort ? 0 : address.port());
    } catch (IllegalArgumentException e) {
      Address _ = Address.parse(text); // Fails too, but quotes the user's original text.
      throw e;
    }
  }
}
