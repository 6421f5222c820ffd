package dev.dcore.node.internal.context;

import dev.dcore.io.internal.retry.LocalWait;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.Outlet;
import dev.dcore.kernel.internal.ports.RuntimeInput;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.MemberChange;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Subscription;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.base.Failures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Gives the *features* of a node (its components, such as queues) access to the node's name,
/// members and lifecycle. It also lets them send requests to the event loop, which runs the
/// *kernel*: the node's protocol state machines. All side effects go through a [Loop] and a
/// [Scheduler]. Thread-safe.
public final class NodeContext {
  /// How long to wait for the event loop to respond. It normally takes microseconds, so a timeout
  /// means that the loop is stuck.
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  /// The event loop that runs the node's kernel. It passes the kernel's responses and events
  /// ([Delivery]) to the [#outlet].
  public interface Loop {
    Address address();

    /// Returns the current time on the clock that the kernel and its trace events use.
    long nowNanos();

    /// Queues a command. Returns false if the loop has stopped or its queue is full.
    boolean submit(Command command);

    /// Queues a question: a typed request to one of the services that run on the loop. Returns
    /// false if the loop has stopped or its queue is full.
    boolean consult(RuntimeInput.Consulted question);

    boolean isStopped();

    /// Stops the loop immediately, and releases its ports and its directory.
    void close();
  }

  private final String name;
  private final Path dataDirectory;
  final Loop loop;
  final ResponseRouter router;
  private final Tracers tracers;
  private volatile List<Member> lastMembers = List.of();

  /// @param stopTimeout the timeout of each stage of the [OrderlyStop]
  public NodeContext(
      String name,
      Path dataDirectory,
      Loop loop,
      Scheduler scheduler,
      Duration stopTimeout,
      Tracer tracer) {
    this.name = name;
    this.dataDirectory = dataDirectory;
    this.loop = loop;
    this.router = new ResponseRouter(scheduler, stopTimeout);
    this.tracers = new Tracers(tracer);
  }

  /// Returns the sink to which the loop passes the kernel's deliveries.
  public Outlet outlet() {
    return router;
  }

  /// Returns the sink to which the loop passes trace events.
  public Tracer tracer() {
    return tracers;
  }

  public String name() {
    return name;
  }

  /// The address at which other members reach this node.
  public Address address() {
    return loop.address();
  }

  public Path dataDirectory() {
    return dataDirectory;
  }

  public Scheduler scheduler() {
    return router.scheduler();
  }

  /// Returns the current time on the clock that timestamps trace events.
  public long loopNanos() {
    return loop.nowNanos();
  }

  /// Subscribes a tracer to this node's future trace events.
  public Subscription trace(Tracer tracer) {
    return tracers.add(tracer);
  }

  public Phase phase() {
    return router.phase();
  }

  /// Explains why the node is in its current lifecycle phase. Returns an empty string if there is
  /// no explanation.
  public String phaseDetail() {
    return router.phaseDetail();
  }

  /// Adds to the reason for a failed call why this node has not joined, if that is known.
  public String withJoinProblem(String reason) {
    String detail = phaseDetail();
    return phase() == Phase.JOINING && !detail.isEmpty()
        ? reason + ". The node cannot join: " + detail
        : reason;
  }

  public OrderlyStop orderlyStop() {
    return router.orderlyStop();
  }

  /// Whether the loop has ended, by a stop or by a failure.
  public boolean isStopped() {
    return loop.isStopped();
  }

  /// Waits until this node has joined through a seed, or has bootstrapped its own cluster.
  ///
  /// @throws NodeFailed with the reason, if the timeout expires or the node has stopped
  public void awaitUp(Duration timeout) throws NodeFailed, InterruptedException {
    try {
      router.up().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw NodeFailed.of(e);
    } catch (TimeoutException _) {
      String why = phaseDetail().isEmpty() ? "no seed has answered" : phaseDetail();
      throw new NodeFailed(name + " is not up after " + timeout.toMillis() + " ms: " + why);
    }
  }

  /// Completes when the node has stopped. Fails with [NodeFailed] if a failure stopped it.
  public CompletableFuture<Void> whenDown() {
    return router.down().copy();
  }

  /// Calls the action, off the event loop, if a failure stops the node.
  public void onFailure(Consumer<Throwable> action) {
    var _ =
        router
            .down()
            .whenComplete(
                (_, failure) -> {
                  if (failure != null) {
                    action.accept(failure);
                  }
                });
  }

  /// Poll this instead of [#whenDown], whose futures stay in memory until the node stops.
  public boolean isDown() {
    return router.down().isDone();
  }

  /// Returns a snapshot of the members, this node first. A stopped node returns its last snapshot,
  /// or an empty list.
  ///
  /// @throws IllegalStateException if the node is running but unresponsive or overloaded
  ///   ([TooManyRequests]), because a stale list would be mistaken for a current one
  public List<Member> members() {
    if (!orderlyStop().isHalted()) {
      try {
        Delivery answer = LocalWait.get(command(Command.ListMembers::new), ANSWER_TIMEOUT);
        lastMembers = ((Delivery.Members) answer).members();
      } catch (ExecutionException e) {
        if (!loop.isStopped()) {
          throw new IllegalStateException(Failures.lineOf(Failures.causeOf(e)), e);
        }
        return lastMembers;
      } catch (TimeoutException e) {
        throw new IllegalStateException("the node's loop is not responding", e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while asking the node's loop", e);
      }
    }
    return lastMembers;
  }

  /// Watches the members and their events, beginning with a snapshot.
  public Watch<MemberChange> memberChanges() {
    return router.watch(loop::submit);
  }

  /// As [#memberChanges], without the first snapshot.
  public Watch<MemberChange> memberChangesFromNow() {
    return router.watchFromNow(loop::submit);
  }

  /// Sets the action to run if this node's replica of the store becomes obsolete. That happens when
  /// other nodes restore the store from a backup ([Delivery.ReplicaSuperseded]). The action does
  /// not run on the event loop.
  public void onSuperseded(Runnable action) {
    router.onSuperseded(action);
  }

  public Feed<StableView> stableViews() {
    return router.stableViews();
  }

  /// Calls the listener for each event of the watch, in order, on a dedicated thread. Logs the
  /// listener's exceptions.
  ///
  /// @throws IllegalStateException if the node is closed
  public <T> Subscription subscribe(Watch<T> events, Consumer<T> listener) {
    if (orderlyStop().isHalted()) {
      events.close();
      throw orderlyStop().refusal();
    }
    AtomicBoolean subscribed = new AtomicBoolean(true);
    scheduler().start("dcore-listener", () -> pump(events, listener, subscribed));
    return () -> {
      subscribed.set(false);
      events.close();
    };
  }

  /// Sends a command that has no response.
  ///
  /// @return false if the node is stopped or overloaded
  public boolean submit(Command command) {
    return loop.submit(command);
  }

  /// Sends a command and returns its response.
  ///
  /// @param command a function that creates the command from a *ticket*, the request id that the
  ///   response will carry
  /// @return a future for the response. It fails with `IllegalStateException` if the node stops
  ///   before it responds, or with [TooManyRequests] if the node is overloaded
  public CompletableFuture<Delivery> command(LongFunction<Command> command) {
    return command(command, delivery -> delivery, failure -> failure);
  }

  /// Like [#command(LongFunction)], but converts the response with `reader`.
  ///
  /// @param failure a function that translates an exception before the future fails with it
  public <A> CompletableFuture<A> command(
      LongFunction<Command> command,
      LoopFuture.Reader<Delivery, A> reader,
      UnaryOperator<Throwable> failure) {
    return router.ask(loop::submit, command, future(reader, failure));
  }

  private <A> LoopFuture<A> future(
      LoopFuture.Reader<Delivery, A> reader, UnaryOperator<Throwable> failure) {
    long ticket = router.newTicket();
    return new LoopFuture<>(scheduler(), ticket, () -> withdraw(ticket), reader, failure);
  }

  private void withdraw(long ticket) {
    boolean _ = router.isPending(ticket) && loop.submit(new Command.Withdraw(ticket));
  }

  /// Queries a service of this node.
  ///
  /// @return a future for the answer. It fails with `IllegalStateException` if no service handles
  ///   this type of question. It can also fail for the same reasons as in [#command(LongFunction)]
  public <A> CompletableFuture<A> ask(Question<A> question) {
    return ask(question, answer -> answer, failure -> failure);
  }

  /// Like [#ask(Question)], but fails with `TimeoutException` if the answer does not arrive in
  /// time.
  public <A> CompletableFuture<A> ask(Question<A> question, Duration timeout) {
    return router.within(ask(question), timeout);
  }

  /// Like [#ask(Question)], but converts the answer with `reader`.
  ///
  /// @param failure a function that translates an exception before the future fails with it
  @SuppressWarnings({"unchecked", "NullAway"}) // The answer is an A, which may be null.
  public <A, B> CompletableFuture<B> ask(
      Question<A> question, Function<A, B> reader, UnaryOperator<Throwable> failure) {
    AtomicReference<@Nullable Object> answer = new AtomicReference<>();
    return router.ask(
        loop::consult,
        ticket -> new RuntimeInput.Consulted(ticket, question, answer::set),
        future(
            delivery -> {
              if (((Delivery.Completed) delivery).outcome() instanceof Outcome.Rejected(var why)) {
                throw new IllegalStateException(why);
              }
              return reader.apply((A) answer.get());
            },
            failure));
  }

  /// Like [#ask(Question, Function, UnaryOperator)], but the caller is responsible for submitting
  /// the request to the loop, for example as part of a batch.
  ///
  /// @param request a function that submits the request. It is given the callback to invoke with
  ///   the outcome, and returns false if the node is stopped
  public <A> CompletableFuture<A> expect(
      Predicate<Consumer<Outcome>> request,
      Function<Outcome, A> reader,
      UnaryOperator<Throwable> failure) {
    return router.ask(
        request,
        ticket -> outcome -> router.deliver(new Delivery.Completed(ticket, outcome)),
        future(delivery -> reader.apply(((Delivery.Completed) delivery).outcome()), failure));
  }

  /// Like [#ask], but with a callback, which is cheaper than a future. It uses the request id 0,
  /// which is never assigned to a future.
  ///
  /// @param answer the callback, which runs on the event loop
  /// @return whether the node accepted the question
  @SuppressWarnings("unchecked") // A Question<A> is always answered with an A.
  public <A> boolean tell(Question<A> question, Consumer<A> answer) {
    return loop.consult(
        new RuntimeInput.Consulted(0, question, result -> answer.accept((A) result)));
  }

  /// Passes events to the listener until the watch is closed.
  ///
  /// @param subscribed false once the subscription is closed. The flag is needed because a closed
  ///   watch still returns its buffered events.
  private static <T> void pump(Watch<T> events, Consumer<T> listener, AtomicBoolean subscribed) {
    try {
      while (true) {
        T change = events.poll(Duration.ofDays(1));
        if (change != null && subscribed.get()) {
          Failures.callLogged(listener, change);
        } else if (events.isClosed()) {
          return;
        }
      }
    } catch (InterruptedException _) {
      events.close();
    }
  }
}
