package dev.dcore.node.context;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.stable.StableView;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.runtime.Command;
import dev.dcore.kernel.runtime.Delivery;
import dev.dcore.kernel.runtime.Outlet;
import dev.dcore.kernel.runtime.RuntimeInput;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.MemberChange;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Subscription;
import dev.dcore.node.Watch;
import dev.dcore.node.base.Failures;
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

/// What a feature knows of its node: the name, the members, the lifecycle, and the bridge to the
/// loop. It reaches the world through a [Loop] and a [Scheduler] only. Thread-safe.
public final class NodeContext {
  /// A step takes microseconds; a loop that has not answered by then hangs.
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  /// Runs the node's kernel, and gives its deliveries to the [#outlet].
  public interface Loop {
    Address address();

    /// The clock of the kernel's steps and trace events.
    long nowNanos();

    /// @return false when the loop is stopped or full
    boolean submit(Command command);

    /// @return false when the loop is stopped or full
    boolean consult(RuntimeInput.Consulted question);

    boolean isStopped();

    /// Stops it at once, and releases its ports and its directory.
    void close();
  }

  private final String name;
  private final Path dataDirectory;
  final Loop loop;
  final ResponseRouter router;
  private final Tracers tracers;
  private volatile List<Member> lastMembers = List.of();

  /// @param stopTimeout of each stage of the [OrderlyStop]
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

  /// For the loop, which gives it all that the kernel delivers.
  public Outlet outlet() {
    return router;
  }

  /// For the loop, which gives it all trace events.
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

  /// The clock of trace events.
  public long loopNanos() {
    return loop.nowNanos();
  }

  /// Shows a tracer what this node does from now on.
  public Subscription trace(Tracer tracer) {
    return tracers.add(tracer);
  }

  public Phase phase() {
    return router.phase();
  }

  /// Why the node is in its phase, in one sentence, or empty.
  public String phaseDetail() {
    return router.phaseDetail();
  }

  public OrderlyStop orderlyStop() {
    return router.orderlyStop();
  }

  /// Whether the loop has ended, by a stop or by a failure.
  public boolean isStopped() {
    return loop.isStopped();
  }

  /// Waits until a seed has let this node in, or until it has begun a cluster of its own.
  ///
  /// @throws NodeFailed when the time is over or the node has stopped; says why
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

  /// Done when the node has stopped; fails with [NodeFailed] when it stopped by itself.
  public CompletableFuture<Void> whenDown() {
    return router.down().copy();
  }

  /// A snapshot, this node first; of a stopped node, the last that was asked for, or an empty list.
  ///
  /// @throws IllegalStateException when the node lives but does not answer, or takes no more
  ///   requests ([TooManyRequests]): an old list would look like a new one
  public List<Member> members() {
    if (!orderlyStop().isHalted()) {
      try {
        Delivery answer =
            command(Command.ListMembers::new).get(ANSWER_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        lastMembers = ((Delivery.Members) answer).members();
      } catch (ExecutionException e) {
        if (!loop.isStopped()) {
          throw new IllegalStateException(Failures.lineOf(Failures.causeOf(e)), e);
        }
        return lastMembers;
      } catch (TimeoutException e) {
        throw new IllegalStateException("the node's loop does not answer", e);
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

  /// Sets what runs, off the loop, for each [Delivery.ReplicaSuperseded].
  public void onSuperseded(Runnable action) {
    router.onSuperseded(action);
  }

  public Feed<StableView> stableViews() {
    return router.stableViews();
  }

  /// Calls the listener with all that the watch gives, in order, on a thread of its own. What it
  /// throws is logged.
  ///
  /// @throws IllegalStateException when the node is closed
  public <T> Subscription subscribe(Watch<T> events, Consumer<T> listener) {
    if (orderlyStop().isHalted()) {
      events.close();
      throw orderlyStop().refusal();
    }
    AtomicBoolean wanted = new AtomicBoolean(true);
    scheduler().start("dcore-listener", () -> pump(events, listener, wanted));
    return () -> {
      wanted.set(false);
      events.close();
    };
  }

  /// Sends a command that has no answer.
  ///
  /// @return false when the node is stopped or takes no more
  public boolean submit(Command command) {
    return loop.submit(command);
  }

  /// Sends a command, which is made of a ticket, and brings its answer.
  ///
  /// @return fails with `IllegalStateException` when the node is stopped or stops first, and with
  ///   [TooManyRequests]
  public CompletableFuture<Delivery> command(LongFunction<Command> command) {
    return command(command, delivery -> delivery, failure -> failure);
  }

  /// As [#command(LongFunction)], for a value that is made of the answer.
  ///
  /// @param failure makes the reason why there is none
  public <A> CompletableFuture<A> command(
      LongFunction<Command> command,
      LoopFuture.Reader<Delivery, A> reader,
      UnaryOperator<Throwable> failure) {
    return router.ask(loop::submit, command, new LoopFuture<>(scheduler(), reader, failure));
  }

  /// Asks a service of this node.
  ///
  /// @return fails with `IllegalStateException` when no service answers such questions, and as
  ///   [#command(LongFunction)]
  public <A> CompletableFuture<A> ask(Question<A> question) {
    return ask(question, answer -> answer, failure -> failure);
  }

  /// As [#ask(Question)], and fails with `TimeoutException` when the answer is late.
  public <A> CompletableFuture<A> ask(Question<A> question, Duration timeout) {
    return router.within(ask(question), timeout);
  }

  /// As [#ask(Question)], for a value that is made of the answer.
  ///
  /// @param failure makes the reason why there is none
  @SuppressWarnings({"unchecked", "NullAway"}) // A question has the type of its answer, also null.
  public <A, B> CompletableFuture<B> ask(
      Question<A> question, Function<A, B> reader, UnaryOperator<Throwable> failure) {
    AtomicReference<@Nullable Object> answer = new AtomicReference<>();
    return router.ask(
        loop::consult,
        ticket -> new RuntimeInput.Consulted(ticket, question, answer::set),
        new LoopFuture<>(
            scheduler(),
            delivery -> {
              if (((Delivery.Completed) delivery).outcome() instanceof Outcome.Rejected(var why)) {
                throw new IllegalStateException(why);
              }
              return reader.apply((A) answer.get());
            },
            failure));
  }

  /// As [#ask(Question, Function, UnaryOperator)], for an outcome that the caller requests from the
  /// loop in its own way, such as in a batch.
  ///
  /// @param request gets what the loop must call with the outcome; false if the node is stopped
  public <A> CompletableFuture<A> expect(
      Predicate<Consumer<Outcome>> request,
      Function<Outcome, A> reader,
      UnaryOperator<Throwable> failure) {
    return router.ask(
        request,
        ticket -> outcome -> router.deliver(new Delivery.Completed(ticket, outcome)),
        new LoopFuture<>(
            scheduler(),
            delivery -> reader.apply(((Delivery.Completed) delivery).outcome()),
            failure));
  }

  /// As [#ask], for questions whose answer is not worth a future: none of the others has ticket 0.
  ///
  /// @param answer called on the loop
  /// @return whether the node takes the question
  @SuppressWarnings("unchecked") // A question has the type of its answer.
  public <A> boolean tell(Question<A> question, Consumer<A> answer) {
    return loop.consult(new RuntimeInput.Consulted(0, question, given -> answer.accept((A) given)));
  }

  /// @param wanted whether the subscription lasts: a closed watch still gives what came before
  private static <T> void pump(Watch<T> events, Consumer<T> listener, AtomicBoolean wanted) {
    try {
      while (true) {
        T change = events.poll(Duration.ofDays(1));
        if (change != null && wanted.get()) {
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
