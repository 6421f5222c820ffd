package dev.dcore.node.internal.remote;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminClient.Refused;
import dev.dcore.node.client.DcoreClient.Directory;
import dev.dcore.node.internal.base.Connections;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.endpoints.Media;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.remote.RemoteApi.Describe;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Routes a client's calls to one of the cluster's agents (servers). The client keeps using the
/// agent that responded last. It fails over to the next agent when the current one drains (prepares
/// to stop), shuts down, fails or [may be partitioned][#leaveAfter]. In method names, to *leave* an
/// agent means to fail over from it. Thread-safe.
///
/// A call is retried only if it had no effect or is idempotent, and only once per agent.
/// [dev.dcore.node.internal.store.Retry] adds further rounds with backoff. Calls fail with
/// [Refused] or [NoAnswer], or with `IllegalStateException` after [#close].
public final class Failover implements AutoCloseable {
  /// How often an active client checks whether its agent is draining, and the timeout of that
  /// check.
  private static final Duration DRAIN_CHECK = Duration.ofSeconds(1);

  /// Calls with at most this timeout, such as keep-alives, skip the drain check.
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

  /// The timeout for opening a stream while other agents remain to be tried. It is well below the
  /// duration of a lock's lease, so that a frozen agent does not cost the client its locks.
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(2);

  static final int UNAUTHORIZED = 401;
  private static final int SERVER_ERROR = 500;
  private static final int UNAVAILABLE = 503;

  /// Makes one attempt at a call, on the given agent.
  @FunctionalInterface
  public interface Attempt<T> {
    T at(AdminClient agent) throws IOException;
  }

  /// The known agents, and the index of the current one.
  ///
  /// @param drained the previous agent, if the client left it because it was draining
  private record Choice(List<AdminClient> agents, int index, @Nullable Address drained) {
    Choice(List<AdminClient> agents) {
      this(List.copyOf(agents), 0, null);
    }

    AdminClient agent() {
      return agents.get(index);
    }

    boolean isAt(AdminClient other) {
      return !agents.isEmpty() && agent().address().equals(other.address());
    }

    Choice next() {
      return agents.isEmpty() ? this : new Choice(agents, (index + 1) % agents.size(), null);
    }
  }

  /// Determines whether a call may be retried. `cancelled` tells whether the caller has cancelled
  /// it.
  private record RetryPolicy(boolean idempotent, BooleanSupplier cancelled) {}

  private final Directory directory;
  private final Scheduler scheduler;
  private final Connections connections;
  private final RefusedTokens refusedTokens;
  private final AtomicLong drainCheckedNanos;
  private volatile Choice choice;
  private volatile Runnable onChoice = () -> {};
  private volatile boolean closed;

  /// Creates a router that starts with the first of `agents`, and asks `directory` for others when
  /// no known agent responds. See [Remote#Remote].
  Failover(List<AdminClient> agents, Directory directory, Scheduler scheduler) {
    this.directory = directory;
    this.scheduler = scheduler;
    this.connections =
        new Connections(scheduler::nanoTime, scheduler::after, MembersApi.STATUS.path());
    this.refusedTokens = new RefusedTokens(scheduler::nanoTime);
    this.choice = new Choice(agents);
    this.drainCheckedNanos = new AtomicLong(scheduler.nanoTime() - DRAIN_CHECK.toNanos());
  }

  /// Returns a caller with failover. After an indeterminate failure, it retries only endpoints that
  /// are declared idempotent.
  ///
  /// @param timeout the response timeout per agent
  public Caller caller(Duration timeout) {
    return new FailoverCaller(this, timeout);
  }

  /// Returns the agent that gets the next call.
  ///
  /// @throws IOException if no agent is known, and discovery finds none
  public AdminClient current() throws IOException {
    return choiceOrDiscover().agent();
  }

  /// Returns the current choice of agent. If no agents are known yet, discovers them first.
  private Choice choiceOrDiscover() throws IOException {
    Choice current = choice;
    if (current.agents.isEmpty()) {
      try {
        current = new Choice(directory.agents());
      } catch (IOException e) {
        throw new NoAnswer(e);
      }
      if (current.agents.isEmpty()) {
        throw new NoAnswer(new IOException("no agent is running"));
      }
      choose(current);
    }
    return current;
  }

  /// Sets the listener that runs whenever the current agent may have changed.
  ///
  /// @param listener a callback that must not block
  void onChoice(Runnable listener) {
    onChoice = listener;
  }

  private void choose(Choice next) {
    choice = next;
    onChoice.run();
  }

  /// Sends the next call to another agent.
  public void leave() {
    choose(choice.next());
  }

  /// Fails over from `agent`, unless another thread has already done so.
  void leave(AdminClient agent) {
    Choice current = choice;
    if (current.isAt(agent)) {
      choose(current.next());
    }
  }

  /// Returns whether this error code suggests that the agent is partitioned from the others.
  boolean suggestsLeaving(ErrorCode code) {
    return code == ErrorCode.UNAVAILABLE && agentCount() > 1;
  }

  /// Fails over after an error that [suggests a partition][#suggestsLeaving], so that the caller's
  /// retry goes to the next agent. This happens only if [other agents have the same
  /// data][#isReplaceable], or if this agent reports that its data is stale because its disk has
  /// failed or stalled. May block.
  ///
  /// @return whether the client failed over
  boolean leaveAfter(ErrorCode code, AdminClient agent) {
    boolean failOver =
        suggestsLeaving(code) && isAt(agent) && (isReplaceable(agent) || isStale(agent));
    if (failOver) {
      leave(agent);
    }
    return failOver;
  }

  boolean isAt(AdminClient agent) {
    return choice.isAt(agent);
  }

  /// Returns whether the client left this agent only because it is draining.
  boolean isDraining(AdminClient agent) {
    return Objects.equals(agent.address(), choice.drained);
  }

  int agentCount() {
    return choice.agents.size();
  }

  /// Tries each known agent once. If all fail, repeats the discovery and tries the agents that it
  /// finds.
  ///
  /// @param timeout the response timeout per agent
  public <T> T ask(boolean idempotent, Duration timeout, Attempt<T> attempt) throws IOException {
    return ask(new RetryPolicy(idempotent, () -> false), timeout, attempt);
  }

  /// Opens a stream, failing over as for an idempotent call.
  ///
  /// There are up to two rounds. The first uses the short [#OPEN_TIMEOUT], to skip a frozen agent
  /// quickly. Once an agent has timed out, that round tries another agent only if its coordinator
  /// shares keys and leases across the cluster. An agent with its own store or its own leases would
  /// not have the client's data. If no agent succeeds, the second round uses the full timeout,
  /// because the agent that timed out may only have been slow.
  <T> T open(Duration timeout, Attempt<T> attempt) throws IOException {
    List<AdminClient> slow = new ArrayList<>();
    Attempt<T> quick =
        agent -> {
          if (!slow.isEmpty() && !isReplaceable(agent)) {
            throw new Refused(UNAVAILABLE, "it cannot replace the agent " + slow.getFirst().name());
          }
          try {
            return attempt.at(agent);
          } catch (SocketTimeoutException e) {
            slow.add(agent);
            throw e;
          }
        };
    if (timeout.compareTo(SHORT_TIMEOUT) > 0) {
      avoidDraining();
      try {
        return ask(true, OPEN_TIMEOUT, quick);
      } catch (IOException e) {
        if (slow.isEmpty()) {
          throw e;
        }
      }
    }
    return ask(true, timeout, attempt);
  }

  private <T> T ask(RetryPolicy policy, Duration timeout, Attempt<T> attempt) throws IOException {
    if (closed) {
      throw closed();
    }
    if (timeout.compareTo(SHORT_TIMEOUT) > 0) {
      avoidDraining();
    }
    Choice current = choiceOrDiscover();
    try {
      return tryEachAgent(current, policy, timeout, attempt);
    } catch (IOException e) {
      if (!mayFailOver(e, policy)) {
        throw e;
      }
      List<AdminClient> discovered = discoverAgents(current.agents);
      if (discovered.equals(current.agents)) {
        throw e;
      }
      Choice found = new Choice(discovered);
      choose(found);
      return tryEachAgent(found, policy, timeout, attempt);
    }
  }

  private <T> T tryEachAgent(Choice first, RetryPolicy policy, Duration timeout, Attempt<T> attempt)
      throws IOException {
    List<IOException> failures = new ArrayList<>();
    Choice next = first;
    for (int i = 0; i < first.agents.size(); i++, next = next.next()) {
      AdminClient agent = next.agent().within(timeout);
      try {
        T answer = send(agent, attempt);
        if (i > 0) { // Choosing the first agent again could undo another thread's failover.
          choose(next);
        }
        return answer;
      } catch (Refused e) {
        failures.add(e);
        if (!isAborted(policy) && !mayFailOver(e, policy)) {
          if (i > 0 && suggestsLeaving(e.code())) {
            choose(next);
          }
          boolean _ = leaveAfter(e.code(), agent);
        }
      } catch (IOException e) {
        failures.add(new NoAnswer(agent, e));
        if (!isAborted(policy) && !mayFailOver(failures.getLast(), policy)) {
          choose(next.next()); // The agent may be frozen.
        }
      }
      if (!mayFailOver(failures.getLast(), policy)) {
        throw failures.getLast();
      }
    }
    throw failureToReport(failures);
  }

  /// Returns the last failure, unless every agent that the call reached has rejected the token. An
  /// agent that is down would otherwise make a revoked token look like an outage.
  private static IOException failureToReport(List<IOException> failures) {
    List<IOException> reached =
        failures.stream()
            .filter(each -> each instanceof Refused || ErrorCode.of(each).indeterminate())
            .toList();
    boolean tokenRejected =
        !reached.isEmpty()
            && reached.stream()
                .allMatch(
                    each -> each instanceof Refused refused && refused.status() == UNAUTHORIZED);
    return tokenRejected ? reached.getLast() : failures.getLast();
  }

  private <T> T send(AdminClient agent, Attempt<T> attempt) throws IOException {
    return refusedTokens.unlessRefused(agent, target -> connections.use(() -> attempt.at(target)));
  }

  /// Returns whether the call may be retried on another agent after this failure.
  private boolean mayFailOver(IOException failure, RetryPolicy policy) {
    if (isAborted(policy)) {
      return false;
    }
    boolean idempotent = policy.idempotent;
    return failure instanceof Refused refused
        ? refused.status() == UNAVAILABLE
            || refused.status() == UNAUTHORIZED
            || (idempotent && refused.status() == SERVER_ERROR)
        : idempotent || !ErrorCode.of(failure).indeterminate();
  }

  /// Returns whether the client itself has aborted the call, so that the agent is not at fault.
  private boolean isAborted(RetryPolicy policy) {
    return closed || Thread.currentThread().isInterrupted() || policy.cancelled.getAsBoolean();
  }

  /// Fails over if the current agent is draining, so that no call is in flight when that agent
  /// stops. The client stays with the agent if no other agent has the same keys and leases.
  void avoidDraining() {
    Choice current = choice;
    long checked = drainCheckedNanos.get();
    long now = scheduler.nanoTime();
    if (current.agents.size() < 2
        || now - checked < DRAIN_CHECK.toNanos()
        || !drainCheckedNanos.compareAndSet(checked, now)
        || !isInPhase("draining", current.agent())
        || !isReplaceable(current.agent())) {
      return;
    }
    List<AdminClient> running = discoverAgents(current.agents);
    for (int i = 0; i < running.size(); i++) {
      if (isInPhase("up", running.get(i))) {
        choose(new Choice(running, i, current.agent().address()));
        return;
      }
    }
  }

  private boolean isInPhase(String phase, AdminClient agent) {
    try {
      Caller quick = Caller.of(agent.within(DRAIN_CHECK));
      return send(agent, _ -> quick.call(MembersApi.STATUS)).phase().equals(phase);
    } catch (IOException _) {
      return false;
    }
  }

  /// Returns whether the other agents have the same keys and leases as this one. It asks the agent,
  /// and returns false if that fails.
  boolean isReplaceable(AdminClient agent) {
    try {
      Caller quick = Caller.of(agent.within(DRAIN_CHECK));
      RemoteApi.Coordinator coordinator = quick.call(RemoteApi.COORDINATOR, Describe.UNCHECKED);
      return coordinator.shared() && coordinator.leases().equals(Guarantees.Leases.SHARED.name());
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean isStale(AdminClient agent) {
    try {
      return Boolean.TRUE.equals(
          Caller.of(agent.within(DRAIN_CHECK)).call(MembersApi.STATUS).stale());
    } catch (IOException _) {
      return false;
    }
  }

  private List<AdminClient> discoverAgents(List<AdminClient> current) {
    try {
      List<AdminClient> found = List.copyOf(directory.agents());
      return found.isEmpty() ? current : found;
    } catch (IOException _) {
      return current;
    }
  }

  static IllegalStateException closed() {
    return new IllegalStateException("the client is closed");
  }

  /// Closes idle connections now, and busy connections when their calls complete.
  @Override
  public void close() {
    closed = true;
    connections.close();
  }

  /// If no response arrives, a call throws [NoAnswer], whose code says whether it may have taken
  /// effect.
  private record FailoverCaller(Failover agents, Duration timeout) implements Caller {
    @Override
    public <Q, A> A call(Endpoint<Q, A> endpoint, Q request) throws IOException {
      return agents.ask(
          endpoint.isIdempotent(), timeout, agent -> Caller.of(agent).call(endpoint, request));
    }

    /// A cancelled call gets no response, but that is not the agent's fault, so the client does not
    /// fail over.
    @Override
    public <Q, A> A call(Endpoint<Q, A> endpoint, Q request, CompletableFuture<?> cancelled)
        throws IOException {
      return agents.ask(
          new RetryPolicy(false, cancelled::isDone),
          timeout,
          agent -> Caller.of(agent).call(endpoint, request, cancelled));
    }

    /// There is no failover once the stream is open: if it breaks, the caller must open a new one.
    @Override
    public <Q, E> Events<E> stream(Endpoint<Q, Events<E>> endpoint, Q request) throws IOException {
      return agents.ask(
          endpoint.isIdempotent(), timeout, agent -> Caller.of(agent).stream(endpoint, request));
    }

    /// Does not fail over, because part of the body may already have been written.
    @Override
    public <Q> void copy(Endpoint<Q, Media> endpoint, Q request, OutputStream to)
        throws IOException {
      Caller.of(agents.current().within(timeout)).copy(endpoint, request, to);
    }
  }
}
