package dev.dcore.node;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Fakes;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// A program's interface to a cluster. It has two implementations: a [Node] is a member of the
/// cluster, and a [dev.dcore.node.client.DcoreClient] connects to its agents. Code written against
/// this interface runs unchanged on both. Thread-safe, as are all the handles that it returns.
///
/// ```java
/// void run(Dcore dcore) throws DcoreException, InterruptedException {
///   dcore.keyValues().put("greeting", "hello");
///
///   JobQueue<Mail> mails = dcore.queue("mails", Mail.class);
///   mails.work((mail, job) -> send(mail));
///   Dcore.await(mails.put(new Mail("ann@example.org")));
///
///   try (Grant grant = dcore.locks().lock("report").acquire(Duration.ofSeconds(5))) {
///     writeReport(grant.fencingToken());
///   }
/// }
/// ```
///
/// ## Which calls block
///
/// | handles | their calls |
/// |---|---|
/// | shared state: [#members], [#keyValues], [#locks], [#configuration], [#services], [#crdts], [#aggregates], [#rateLimiter] | block, and throw [DcoreException] |
/// | messages: [#queue], [#durableTopic], [#requests], [#stateMachine] | return futures, which fail with [DcoreException] |
///
/// [#await] turns a future into a blocking call. Blocking is cheap on a virtual thread. Handlers
/// and listeners run on their own virtual threads, and may block.
///
/// ## Failures
///
/// A given failure has the same exception and [dev.dcore.kernel.errors.ErrorCode] on a member and
/// on a client. Branch on [DcoreException#code], never on the message. A failed call had no effect
/// unless it is [indeterminate][DcoreException#indeterminate]. Indeterminate calls are never
/// retried automatically, except by workers and subscribers, whose calls are idempotent.
///
/// Three failures are unchecked. An invalid argument may cause an `IllegalArgumentException`. A
/// program with too many calls in flight gets [TooManyRequests]. After [#close], calls throw or
/// fail with `IllegalStateException`.
///
/// ## Features that only members have
///
/// Only a [Node] handles requests, owns resources, runs applications and holds replicas. A test can
/// replace this interface and each handle with a mock or a fake.
@Api
public interface Dcore extends AutoCloseable {
  /// Waits for a future from one of the handles and returns its result, or throws its failure.
  ///
  /// @throws InterruptedException if the wait is interrupted. The call stays in flight and may
  ///   still take effect
  static <T extends @Nullable Object> T await(Future<T> future)
      throws DcoreException, InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw Failures.checked(e);
    }
  }

  /// Returns this program's name. Others see it as the holder of a lock, the leader of an election,
  /// or the author of a configuration change.
  String name();

  /// Returns the current member list. A node returns its own view, and a client returns the view of
  /// the agent (server) that it is connected to. That node or agent is first in the list. The list
  /// includes members that are suspect, dead or have left ([Member#state]).
  List<Member> members() throws DcoreException, InterruptedException;

  /// Returns the linearizable key-value store, which has transactions, leases and watches.
  /// [TextKeyValues#bytes] offers an asynchronous, byte-oriented API to the same keys.
  ///
  /// All members share the store. The exception is a standalone store, which a node has if it began
  /// alone and without seeds, or with [NodeBuilder#sharedKeys] set to false. This method then
  /// returns the store of this node or of the client's agent.
  TextKeyValues keyValues();

  /// Returns the handle for locks, semaphores, elections, barriers and counters. Every call returns
  /// the same object.
  ///
  /// [#close] releases everything that this program holds. If the program dies instead, everything
  /// is released when its lease expires, after [LinearizableStore#LEASE]. Pass a grant's fencing
  /// token to the system that the lock protects, because a holder that was paused may not know yet
  /// that it has lost the lock.
  ///
  /// @throws IllegalStateException if the cluster coordinates through gossip alone, because locks
  ///   need consensus
  LinearizableStore locks() throws DcoreException;

  /// Returns the typed settings that all members and clients share, with their history. Every call
  /// returns the same object. If the cluster's coordinator is gossip ([Node#coordinator]), the
  /// settings are eventually consistent.
  Configuration configuration() throws DcoreException;

  /// Returns the service registry, which tracks the address and health of each instance of a
  /// service. The first call waits until the registry is loaded. A member's registrations last
  /// until they are removed; a client's registrations end with the client.
  ///
  /// Under gossip, a new member that reaches no seed returns the registry after 10 seconds. It
  /// accepts registrations, but until it is loaded, lookups wait and throw this method's
  /// exceptions.
  Catalogue services() throws DcoreException, InterruptedException;

  /// Returns a durable queue, which gives each job to one worker at a time until a worker completes
  /// it. The first job creates the queue.
  ///
  /// @param name 1 to 200 characters
  /// @param type the type of the jobs, for the [Codec]; `byte[]` bypasses the codec
  <T> JobQueue<T> queue(String name, Class<T> type);

  /// Returns a durable topic, which retains its messages and each subscriber's progress. The first
  /// message or subscriber creates the topic. Reuse the handle, because it orders and batches the
  /// messages that it publishes.
  ///
  /// @param name 1 to 200 characters
  /// @param type the type of the messages, for the [Codec]; `byte[]` bypasses the codec
  <T> KeptTopic<T> durableTopic(String name, Class<T> type);

  /// Returns a rate limiter that all members and clients share by name. The call is cheap, and an
  /// idle limiter takes no space, so a service can have one for each customer.
  ///
  /// The declared rate applies unless [RateLimiter#setRate] has stored one. If programs declare
  /// different rates, the one in force stays until the bucket is full or it is unused for 10 s.
  ///
  /// @param name 1 to 200 characters
  /// @param permitsPerSecond above 0, and enough to refill the burst in a year
  /// @param burst the most permits that are available at once, at least 1
  /// @throws IllegalArgumentException if an argument is out of range
  default RateLimiter rateLimiter(String name, double permitsPerSecond, int burst) {
    throw Fakes.notOverridden(this);
  }

  /// Runs a task at each *tick* of a cron expression, on one of the programs that have declared a
  /// schedule with this name. Declare it each time your program starts.
  ///
  /// - A tick starts at most once, whatever the programs' clocks say. It is not repeated if the
  ///   task throws or its program dies, and the schedule continues with the next tick.
  /// - Of the ticks that pass during an outage or an earlier run, the latest runs as soon as it
  ///   can.
  /// - The task writes as [a lock's holder][dev.dcore.io.coordinators.Grant]. If its program loses
  ///   the schedule, the task is interrupted and its writes to the store fail.
  ///
  /// @param name 1 to 190 characters
  /// @param cron the five fields of Unix cron, such as `0 3 * * *`; six fields, which begin with
  ///   the second; or a macro such as `@daily`
  /// @param zone the time zone of the expression. A time of day runs once even on a day when the
  ///   clocks skip or repeat it
  /// @return a subscription. Closing it hands the schedule over once a tick that this program has
  ///   claimed has run
  /// @throws IllegalArgumentException if the name or the expression is invalid
  /// @throws IllegalStateException if the cluster coordinates through gossip alone
  default Subscription schedule(String name, String cron, ZoneId zone, ScheduledTask task) {
    throw Fakes.notOverridden(this);
  }

  /// Returns the replicated data types (CRDTs), which a member can update even while it is
  /// partitioned from the others. They are available whichever coordinator (Raft, gossip, etcd or
  /// ZooKeeper) the cluster uses.
  Crdts crdts();

  /// Returns cluster-wide statistics over the numbers and histograms that members publish. They are
  /// available whichever coordinator the cluster uses.
  default Aggregates aggregates() {
    throw Fakes.notOverridden(this);
  }

  /// Returns the handle for sending requests to members and resources.
  Requests requests();

  /// Returns a handle to a custom state machine that the members replicate.
  ///
  /// @param name the name given to [NodeBuilder#stateMachine] on every member that has a replica
  /// @throws IllegalArgumentException if the name is invalid
  ReplicatedMachine stateMachine(String name);

  /// Shuts down gracefully. Workers and subscribers stop taking new work, and running handlers
  /// finish. A handler that exceeds the stop timeout (15 s by default) is interrupted, which does
  /// not count as a failed attempt at its job. Locks and leases are released last. Closing again
  /// has no effect.
  ///
  /// If a handler calls this method, the call only starts the shutdown and returns, because the
  /// shutdown has to wait for that handler. Interrupting the caller does not shorten the shutdown,
  /// and the caller keeps its interrupt status.
  @Override
  void close();
}
