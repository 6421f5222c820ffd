package dev.dcore.sim.explain.tracing;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.base.Plural;
import dev.dcore.sim.explain.cause.Phrases;
import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.Explanation.Clue;
import dev.dcore.sim.explain.spans.Lane;
import dev.dcore.sim.explain.spans.SessionSpans;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Spans;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.machines.RealServer;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Spinners;
import dev.dcore.sim.threads.Stacks;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes a hang: who waits for whom, across threads, sockets and database locks. The state of
/// database sessions is known in every run, and the rest only if the run is traced.
public final class Waits implements Observer {
  /// The number of sentences about threads, and about sessions.
  private static final int SHOWN_MAX = 12;

  private static final long STUCK_NANOS = Duration.ofSeconds(3).toNanos();

  private final Carrier carrier;
  private final Spans spans;
  private final @Nullable Tracer tracer = Tracer.current();
  private final List<SessionSpans> sessions = new ArrayList<>();

  private Waits(Simulation simulation) {
    this.carrier = Objects.requireNonNull(Carrier.current());
    this.spans = tracer == null ? new Spans(simulation.queue()::nowNanos) : tracer.spans();
    simulation.observe(Observer.both(this, simulation.observer()));
  }

  public static Waits of(World world) {
    return world.shared(Waits.class, () -> new Waits(world.simulation()));
  }

  /// Returns the receiver of a new session's statements. Use it outside [RealServer#call].
  ///
  /// @param name such as `orders #1`
  public static SessionSpans session(RealServer server, InetSocketAddress client, String name) {
    return of(World.current()).add(new Lane(server.name(), name, 0), client, server.hostOf(client));
  }

  /// @param host the name of the client's machine
  private SessionSpans add(Lane lane, SocketAddress client, String host) {
    Caller unknown = Caller.on(host);
    DatabaseClient end =
        tracer == null ? new DatabaseClient() : tracer.connections().databaseClient(client);
    Supplier<Caller> caller = () -> Objects.requireNonNullElse(end.lastWriter(), unknown);
    sessions.removeIf(SessionSpans::isClosed);
    sessions.add(new SessionSpans(spans, lane, caller));
    end.onSession(sessions.getLast());
    return sessions.getLast();
  }

  /// Ends the sessions of a machine whose process has stopped.
  @Override
  public void stopped(SimProcess process) {
    sessions.stream()
        .filter(each -> each.lane().machine().equals(process.name()))
        .forEach(each -> each.onClosed("the server crashes"));
  }

  /// Describes each session that holds an awaited lock, is in a statement, or has an open
  /// transaction.
  public List<Clue> ofSessions() {
    List<Clue> holders = new ArrayList<>();
    List<Clue> others = new ArrayList<>();
    for (SessionSpans session : sessions) {
      Span last = session.lastStatement();
      boolean blocks = sessions.stream().anyMatch(each -> session.equals(each.holder()));
      if (last != null && (blocks || last.isOpen() || session.transaction() != null)) {
        (blocks ? holders : others)
            .add(
                new Clue(
                    "the session "
                        + session.lane()
                        + stateOf(session, last)
                        + Phrases.located(last),
                    List.of(last)));
      }
    }
    holders.addAll(others);
    return limited(holders, "session");
  }

  private static String stateOf(SessionSpans session, Span last) {
    Span wait = session.lockWait();
    if (wait != null) {
      SessionSpans blocker = session.holder();
      String holder = blocker != null ? ", blocked by \"" + blocker.lane().name() + '"' : "";
      return " has waited " + Phrases.duration(wait) + " for " + wait.text() + holder + ", in: ";
    } else if (last.isOpen()) {
      return " is running: ";
    }
    Span open = session.transaction();
    return open != null
        ? " is idle in a transaction that has been open for "
            + Phrases.duration(open)
            + "; its last statement: "
        : " is idle; its last statement: ";
  }

  /// Describes the threads that are in the user's code, handle a request, or contend for a lock.
  /// Threads with equal descriptions share a sentence.
  public List<Clue> ofThreads(Class<?> program) {
    return ofThreads(program, _ -> true);
  }

  /// Describes the threads that have been handling one request or job for seconds, however the run
  /// fails.
  public List<Clue> ofStuckHandlers(Class<?> program) {
    return ofThreads(
        program,
        work ->
            work != null
                && (work.kind() == Kind.HANDLER || work.kind() == Kind.ATTEMPT)
                && spans.nowNanos() - work.start().nanos() >= STUCK_NANOS);
  }

  /// @param isWanted tests the span that a thread is working on
  private List<Clue> ofThreads(Class<?> program, Predicate<@Nullable Span> isWanted) {
    Tracer traced = Objects.requireNonNull(tracer);
    List<SimThread> threads = carrier.threads().stream().filter(each -> !each.isFrozen()).toList();
    Map<Integer, SimThread> holders = Stacks.lockHolders(threads);
    Map<String, List<Clue>> groups = new LinkedHashMap<>();
    List<Span> all = spans.all();
    for (SimThread thread : threads) {
      StackTraceElement[] stack = thread.stack();
      List<StackTraceElement> own = OwnFrames.in(stack, thread.home(), program);
      SimThread holder = holders.get(thread.number());
      Span context = traced.callers().contextOf(thread);
      Span work =
          context != null && context.isOpen() && context.lane().number() == thread.number()
              ? context
              : null;
      boolean isIdle =
          own.isEmpty() && holder == null && work == null && !holders.containsValue(thread);
      if (isIdle || isOfDcore(thread, stack) || !isWanted.test(work)) {
        continue;
      }
      boolean isInCall = OwnFrames.isInProduct(classesOf(stack));
      holder = isInCall ? null : holder;
      Span awaited = holder == null ? awaitedBy(thread, traced, all) : null;
      String state =
          (Spinners.isSpinning(thread) ? " spins" : " waits" + calleeOf(stack, own))
              + (own.isEmpty() ? "" : " at " + Callers.lineOf(own))
              + (holder == null ? "" : " for a lock that \"" + holder.name() + "\" holds")
              + (awaited == null ? "" : " for " + describe(awaited, all));
      String text =
          Callers.laneOf(thread) + (work == null ? "" : ", in " + work.text() + ",") + state;
      groups
          .computeIfAbsent(thread.home().name() + state, _ -> new ArrayList<>())
          .add(
              new Clue(
                  ShownText.of(text),
                  Stream.of(awaited, work, isInCall && awaited != null ? awaited.link() : null)
                      .filter(Objects::nonNull)
                      .toList()));
    }
    return limited(groups.values().stream().map(Waits::merged).toList(), "thread");
  }

  /// Whether a member or a client has the thread to itself, like a worker without a job.
  private static boolean isOfDcore(SimThread thread, StackTraceElement... stack) {
    return classesOf(stack).noneMatch(Stacks::isUsers)
        && (thread.isOfNode() || classesOf(stack).anyMatch(OwnFrames::isOfProduct));
  }

  static Stream<String> classesOf(StackTraceElement... stack) {
    return Stream.of(stack).map(StackTraceElement::getClassName);
  }

  /// Returns the request, statement or call on dcore for which the thread is waiting.
  private static @Nullable Span awaitedBy(SimThread thread, Tracer traced, List<Span> all) {
    boolean readsSocket =
        Stream.of(thread.stack()).anyMatch(frame -> frame.getClassName().startsWith("sun.nio.ch."));
    boolean mayAwaitCall =
        OwnFrames.isInProduct(classesOf(thread.stack()))
            || classesOf(thread.stack()).anyMatch(CompletableFuture.class.getName()::equals);
    Span call = traced.handles().awaitedBy(thread.number());
    if (mayAwaitCall && call != null) {
      return call;
    }
    Span request = traced.connections().awaitedBy(thread);
    if (readsSocket && request != null) {
      return request;
    }
    return all.reversed().stream()
        .filter(each -> each.caller().lane().number() == thread.number())
        .filter(each -> each.kind() == Kind.REQUEST || each.kind() == Kind.STATEMENT)
        .findFirst()
        .filter(
            each ->
                each.isOpen()
                    || (each.kind() == Kind.STATEMENT
                        ? readsSocket
                        : each.hasFailed() && isInHttpClient(thread)))
        .orElse(null);
  }

  private static boolean isInHttpClient(SimThread thread) {
    return Stream.of(thread.stack())
        .anyMatch(frame -> frame.getClassName().startsWith("jdk.internal.net.http."));
  }

  private static String describe(Span awaited, List<Span> all) {
    if (awaited.kind() == Kind.READ || awaited.kind() == Kind.WRITE) {
      return Phrases.of(awaited) + Phrases.holderOf(awaited);
    } else if (awaited.kind() == Kind.STATEMENT) {
      return "the session "
          + awaited.lane()
          + (awaited.isOpen()
              ? ""
              : ", whose reply to " + Phrases.of(awaited) + " has not arrived");
    }
    String request =
        awaited.text() + ", sent at " + Phrases.seconds(awaited.start().nanos()) + " s";
    if (!awaited.isOpen()) {
      return "more data after " + request + ": it has got " + awaited.result();
    }
    String fate =
        all.stream()
            .filter(each -> awaited.equals(each.parent()))
            .findFirst()
            .map(
                it ->
                    it.isOpen()
                        ? it.lane() + " is handling it"
                        : it.result() == null
                            ? "the server has dropped it"
                            : "the server's reply has not arrived")
            .orElse("the server has not read it");
    return "the reply to " + request + ": " + fate;
  }

  /// Names the method that the user's code has called.
  private static String calleeOf(StackTraceElement[] stack, List<StackTraceElement> own) {
    int index = own.isEmpty() ? 0 : List.of(stack).indexOf(own.getFirst());
    if (index == 0
        || Stacks.isOfHook(stack[index - 1])
        || OwnFrames.isOfProduct(stack[index - 1].getClassName())) {
      return "";
    }
    String type = stack[index - 1].getClassName();
    return " in "
        + type.substring(type.lastIndexOf('.') + 1)
        + "."
        + stack[index - 1].getMethodName();
  }

  private static Clue merged(List<Clue> group) {
    Clue first = group.getFirst();
    return group.size() == 1
        ? first
        : new Clue(
            first.text() + ", like " + Plural.of(group.size() - 1, "other thread"), first.spans());
  }

  private static List<Clue> limited(List<Clue> clues, String noun) {
    if (clues.size() <= SHOWN_MAX) {
      return clues;
    }
    Clue rest = new Clue("and " + Plural.of(clues.size() - SHOWN_MAX, "other " + noun), List.of());
    return Stream.concat(clues.stream().limit(SHOWN_MAX), Stream.of(rest)).toList();
  }
}
