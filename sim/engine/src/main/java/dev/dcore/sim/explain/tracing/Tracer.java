package dev.dcore.sim.explain.tracing;

import dev.dcore.kernel.internal.base.tracing.Remark;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.explain.cause.Cause;
import dev.dcore.sim.explain.spans.Caller;
import dev.dcore.sim.explain.spans.Explanation;
import dev.dcore.sim.explain.spans.Explanation.Clue;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Spans;
import dev.dcore.sim.explain.spans.Words;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.monitoring.events.DiskActivity;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.HandleCall;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.ThreadObserver;
import dev.dcore.sim.threads.Where;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Records the spans of a program's run, and explains its failure. It walks the stack for nearly
/// each span, so only a replay is traced. Confined to the run's [Carrier].
///
/// All its work happens [outside the simulation][Carrier#really], where it draws no identity hash,
/// reads no simulated clock, and is not preempted.
public final class Tracer implements Observer, ThreadObserver {
  private final Carrier carrier;
  private final Simulation simulation;
  private final Spans spans;
  private final Callers callers;
  private final Connections connections;
  private final Steps steps;
  private final Exceptions exceptions;
  private final HandleSpans handles;
  private final Set<String> realServers = new TreeSet<>();
  private final List<Span> blamed = new ArrayList<>();

  /// The open span of each preempted thread.
  private final Map<Integer, Span> preemptions = new TreeMap<>();

  private @Nullable Span lastFault;
  private boolean hasEnded;

  private Tracer(Carrier carrier, Simulation simulation) {
    this.carrier = carrier;
    this.simulation = simulation;
    this.spans = new Spans(simulation.queue()::nowNanos);
    this.callers = new Callers(carrier);
    this.connections = new Connections(spans, callers, realServers::contains);
    this.steps = new Steps(spans, callers);
    this.exceptions = new Exceptions(spans, callers);
    this.handles = new HandleSpans(spans, callers, this::outside);
    spans.keep();
  }

  /// Traces a program that is about to start on this thread. It does nothing for a protocol.
  public static void attach(Simulation simulation) {
    Carrier carrier = Carrier.current();
    if (carrier != null) {
      boolean _ =
          Exceptions.isNetworkError(new IOException()); // Loading a class throws exceptions.
      Tracer tracer = new Tracer(carrier, simulation);
      carrier.observer = tracer;
      simulation.observe(Observer.both(simulation.observer(), tracer));
    }
  }

  /// Has the program that is about to start on this thread end as a hang, at this virtual time.
  public static void stopAt(Simulation simulation, long nanos) {
    Carrier carrier = Objects.requireNonNull(Carrier.current());
    simulation
        .queue()
        .at(nanos, () -> carrier.fail("the run has not ended", new TimeoutException()));
  }

  /// Returns the tracer of the caller's run, or null if that is not traced.
  public static @Nullable Tracer current() {
    return ThreadObserver.current() instanceof Tracer tracer ? tracer : null;
  }

  /// Starts a call that a test records. It contains what the calling thread does until it is
  /// finished.
  ///
  /// @return null if the run is not traced
  public static @Nullable Span startCall(String text) {
    Tracer tracer = current();
    if (tracer == null || !tracer.mayRunUserCode()) {
      return null;
    }
    Span call = tracer.carrier.really(() -> tracer.start(Kind.CALL, text, Words.in(text).toList()));
    tracer.outside(() -> tracer.callers.enter(call));
    return call;
  }

  public static void finishCall(@Nullable Span call, String result, boolean failed) {
    Tracer tracer = current();
    if (tracer != null && call != null && tracer.mayRunUserCode()) {
      tracer.outside(
          () -> {
            call.finish(result, Words.in(result).toList(), failed);
            tracer.callers.enter(call.parent());
          });
    }
  }

  /// Names the calls that a check has found to conflict.
  public static void blame(List<Span> calls) {
    Tracer tracer = current();
    if (tracer != null) {
      tracer.blamed.addAll(calls);
    }
  }

  /// Ignores the machine's threads from now on, because they only relay to a real server.
  @Override
  public void onRealServer(String machine) {
    realServers.add(machine);
  }

  Spans spans() {
    return spans;
  }

  Callers callers() {
    return callers;
  }

  HandleSpans handles() {
    return handles;
  }

  Connections connections() {
    return connections;
  }

  /// Ends the tracing, and passes the [Explanation] to the run's observers.
  ///
  /// @param failure the message, which is empty if the run has passed
  /// @param hang who waits for whom, if the run hangs
  /// @param threadDump the stacks of all threads, if the run hangs
  /// @param program the class of the run's `main`
  public void explain(String failure, List<Clue> hang, String threadDump, Class<?> program) {
    hasEnded = true;
    connections.onEnd();
    Carrier.Failure end = carrier.failure();
    exceptions.describe(program, end != null ? end.thrown() : null);
    Cause cause = Cause.of(failure, blamed, hang, failure.isEmpty() ? List.of() : spans.all());
    simulation
        .observer()
        .noted(new Explanation(cause.clues(), cause.rows(), spans.all(), threadDump));
  }

  /// Whether the caller is a thread that may run the user's code, if only as a node's handler.
  private boolean mayRunUserCode() {
    return !hasEnded
        && carrier.where() == Where.THREAD
        && !realServers.contains(carrier.home().name());
  }

  /// Whether the caller is a thread of the user's program.
  private boolean isOnThread() {
    return mayRunUserCode() && !callers.thread().isOfNode();
  }

  private void onThread(Runnable work) {
    if (isOnThread()) {
      outside(work);
    }
  }

  private void outside(Runnable work) {
    if (!hasEnded) {
      boolean _ =
          carrier.really(
              () -> {
                work.run();
                return true;
              });
    }
  }

  private Span start(Kind kind, String text, List<String> values) {
    Span span = spans.start(kind, callers.current(), text);
    span.describe(text, values);
    return span;
  }

  // ---------------------------------------------------------------------- events of the simulation

  @Override
  public void struck(Fault fault) {
    onFault(fault.victim(), fault.toString(), fault.nanos());
  }

  @Override
  public void struckAgain(Fault fault) {
    struck(fault);
  }

  @Override
  public void onSpuriousWakeUp(SimThread thread, String description) {
    if (!carrier.really(() -> OwnFrames.isInProduct(Waits.classesOf(thread.stack())))) {
      onFault(thread.home().name(), thread.home().name() + " " + description, 0);
    }
  }

  private void onFault(String victim, String text, long nanos) {
    outside(
        () -> {
          lastFault = spans.start(Kind.FAULT, Caller.on(victim), text);
          lastFault.finishAfter(nanos);
          handles.onFault(lastFault);
          connections.onFault(lastFault);
        });
  }

  @Override
  public void started(SimProcess process) {
    if (process.starts() > 1) {
      onProcess(process, "starts again");
    }
  }

  @Override
  public void stopped(SimProcess process) {
    onProcess(process, "stops");
    outside(() -> handles.onStopped(process.name()));
    outside(
        () ->
            preemptions.values().stream()
                .filter(each -> each.lane().machine().equals(process.name()))
                .forEach(Span::finish));
  }

  private void onProcess(SimProcess process, String text) {
    outside(() -> spans.start(Kind.PROCESS, Caller.on(process.name()), text).finish());
  }

  @Override
  public void preempted(@Nullable SimProcess process, String description) {
    onPreempted("");
  }

  @Override
  public void preemptedUntilTick(@Nullable SimProcess process, String description) {
    onPreempted(" until the clock ticks");
  }

  private void onPreempted(String suffix) {
    onThread(
        () -> {
          Caller caller = callers.current();
          if (OwnFrames.isInProduct()) {
            return;
          }
          Span context = caller.context();
          boolean isIdle = caller.line() == null && context != null && !context.isOpen();
          String text =
              "is preempted"
                  + (OwnFrames.callerOfHook().isEmpty() ? " inside a library" : "")
                  + suffix;
          preemptions.put(
              caller.lane().number(),
              spans.start(Kind.PREEMPTION, isIdle ? caller.within(null) : caller, text));
        });
  }

  /// Such an interruption happens with every seed, so it explains nothing.
  @Override
  public void interruptedLoop(@Nullable SimProcess process, String description) {}

  @Override
  public void printed(String line) {
    if (mayRunUserCode()) {
      outside(() -> start(Kind.OUTPUT, line, Words.in(line).toList()).finish());
    }
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (event instanceof Remark) {
      printed(event.name());
    } else if (event instanceof DiskActivity && event.level() == TraceEvent.Level.WARNING) {
      if (!(isOnThread() && OwnFrames.isInProduct())) {
        onFault(process.name(), process.name() + " " + event.name(), 0);
      }
    } else if (event instanceof ApplicationFailure && !(isOnThread() && exceptions.hasJustDied())) {
      outside(() -> spans.start(Kind.DEATH, Caller.on(process.name()), event.name()).fail());
    }
  }

  // ---------------------------------------------------------------------------- events of a thread

  @Override
  public void onPoint(int site) {
    onThread(
        () -> {
          Span preemption = preemptions.remove(callers.thread().number());
          if (preemption != null) {
            preemption.finish();
          }
          steps.onPoint(site);
        });
  }

  @Override
  public void onSubmit(Object task) {
    onThread(() -> callers.onSubmit(task));
  }

  @Override
  public void onTaskStart(Object task) {
    onThread(() -> callers.onTaskStart(task));
  }

  @Override
  public void onDeath(@Nullable Object task, Throwable thrown) {
    onThread(() -> exceptions.onDeath(task, thrown));
  }

  @Override
  public void onResultRead(Object task) {
    onThread(() -> exceptions.onResultRead(task));
  }

  @Override
  public void onException(Throwable exception) {
    if (Exceptions.isNetworkError(exception)) {
      onThread(
          () -> {
            String server = connections.unreachableServer(exception);
            if (connections.onError(exception) && !OwnFrames.isInProduct()) {
              exceptions.onNetworkError(exception, server);
            }
          });
    }
  }

  @Override
  public void onHttpRequest(Object exchange) {
    onThread(() -> connections.onHttpRequest(exchange));
  }

  @Override
  public void onHttpWriter(Object writer) {
    onThread(() -> connections.onHttpWriter(writer));
  }

  @Override
  public void onWrite(Socket socket, boolean beginsRequest, byte[] bytes, int offset, int length) {
    onThread(() -> connections.onWrite(socket, beginsRequest, bytes, offset, length));
  }

  @Override
  public void onWritten() {
    onThread(connections::onWritten);
  }

  @Override
  public void onConnectFailed(Socket socket) {
    onThread(() -> connections.onConnectFailed(socket));
  }

  @Override
  public void onBroken(Socket socket) {
    Span fault = lastFault;
    if (fault != null && fault.link() == null && fault.start().nanos() == spans.nowNanos()) {
      outside(() -> connections.onHit(socket, fault));
    }
  }

  @Override
  public void onRead(Socket socket, int count) {
    onThread(() -> connections.onRead(socket, count));
  }

  @Override
  public void onClose(Socket socket) {
    outside(() -> connections.onClose(socket));
  }

  @Override
  public HandleCall.@Nullable Outcome onHandleCall(HandleCall call) {
    return mayRunUserCode() ? carrier.really(() -> handles.onCall(call)) : null;
  }

  @Override
  public @Nullable FileOperation onFile(Supplier<String> action, byte... data) {
    if (!isOnThread()) {
      return null;
    }
    return OwnFrames.isInProduct()
        ? new FileOperation(
            spans.nowNanos(), () -> Optional.ofNullable(lastFault).ifPresent(Span::discard))
        : carrier.really(() -> fileOperation(action.get(), data));
  }

  private FileOperation fileOperation(String action, byte[] data) {
    Payload payload = Payload.of(data, 0, data.length);
    Span span =
        start(Kind.FILE, action + (data.length == 0 ? "" : ": " + payload), payload.values());
    span.finish();
    return new FileOperation(
        span.start().nanos(),
        () -> {
          span.linkTo(lastFault);
          span.fail();
        });
  }
}
