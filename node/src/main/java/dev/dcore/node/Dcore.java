package dev.dcore.node;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.context.Failures;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// A cluster, as a program uses it. A [Node] is a member of the cluster, and a
/// [dev.dcore.node.client.DcoreClient] talks to its agents; a program that is written against this
/// interface runs unchanged on both. Thread-safe, as are all its handles.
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
/// | shared state: [#members], [#keyValues], [#locks], [#configuration], [#services] | block, and throw [DcoreException] |
/// | messages: [#queue], [#durableTopic], [#requests], [#stateMachine] | return futures, which fail with it |
///
/// [#await] turns the second kind into the first. Blocking is cheap on a virtual thread. Handlers
/// and listeners run on virtual threads of their own, and may block.
///
/// ## Failures
///
/// The same failure has the same exception and [ErrorCode] on a member and on a client. Branch on
/// [DcoreException#code], never on the message. A call that failed had no effect, unless it is
/// [indeterminate][DcoreException#indeterminate]; such a call is never repeated for you, except by
/// workers and subscribers, whose calls are idempotent.
///
/// Three failures are unchecked. An argument that is never legal may be an
/// `IllegalArgumentException`. A program with too many calls in flight gets [TooManyRequests].
/// After [#close], calls throw or fail with `IllegalStateException`.
///
/// ## What needs a member
///
/// Only a [Node] answers requests, owns resources, runs applications and holds replicas. Later
/// releases may add methods here, so do not implement this interface outside of tests.
public interface Dcore extends AutoCloseable {
  /// Waits for a future of one of these handles, and throws what it fails with.
  ///
  /// @throws InterruptedException leaves the call in flight: it may still take effect
  static <T extends @Nullable Object> T await(Future<T> future)
      throws DcoreException, InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw Failures.checked(e);
    }
  }

  /// What others see as the holder of this program's locks, as the leader of its elections, and as
  /// the author of its settings.
  String name();

  /// The members as one of them sees them now, that one first: this node, or the client's agent.
  /// The list includes members that are suspected, dead or have left ([Member#state]).
  List<Member> members() throws DcoreException, InterruptedException;

  /// Linearizable keys and values, with transactions, leases and watches. [TextKeyValues#bytes] has
  /// the same keys with bytes and futures.
  ///
  /// @throws IllegalStateException on a node that shares no store: start it with
  ///   [NodeBuilder#expect] or [NodeBuilder#coordinator]
  TextKeyValues keyValues();

  /// Locks, semaphores, elections, barriers and counters. The same object each time.
  ///
  /// What this program holds is released by [#close], or [LinearizableStore#LEASE] after the
  /// program dies. Pass a grant's fencing token to what the lock protects: a holder that was paused
  /// may not know yet that it has lost the lock.
  ///
  /// @throws IllegalStateException when the members share no store
  LinearizableStore locks() throws DcoreException;

  /// Typed settings that all members and clients share, with their history. The same object each
  /// time.
  ///
  /// @throws IllegalStateException when the members share no store
  Configuration configuration() throws DcoreException;

  /// The service registry: where the instances of each service are, and whether they are healthy.
  /// The first call waits until the registry has been read. A member's registrations last until
  /// they are removed; a client's end with the client.
  Catalogue services() throws DcoreException, InterruptedException;

  /// A durable queue, which gives each job to one worker at a time until one has done it. The queue
  /// is created by its first job.
  ///
  /// @param name 1 to 200 characters
  /// @param type of the jobs, for the [Codec]; `byte[]` takes and gives bytes as they are
  <T> JobQueue<T> queue(String name, Class<T> type);

  /// A topic that retains its messages and the progress of each subscriber. The topic is created by
  /// its first message or subscriber. Keep the handle: it orders and batches what it publishes.
  ///
  /// @param name 1 to 200 characters
  /// @param type of the messages, for the [Codec]; `byte[]` takes and gives bytes as they are
  <T> KeptTopic<T> durableTopic(String name, Class<T> type);

  /// Requests to the handlers of members and of resources.
  Requests requests();

  /// A state machine of your own, which the members replicate.
  ///
  /// @param name given to [NodeBuilder#stateMachine] on every member with a replica
  /// @throws IllegalArgumentException when the name is not legal
  ReplicatedMachine stateMachine(String name);

  /// Stops in order. Workers and subscribers take nothing new, and running handlers end; those that
  /// outlast the stop timeout (15 s by default) are interrupted, and their jobs lose no attempt.
  /// Only then are locks and leases released. Closing again does nothing.
  ///
  /// A handler that calls this only begins the stop, which waits for that handler.
  @Override
  void close();
}
