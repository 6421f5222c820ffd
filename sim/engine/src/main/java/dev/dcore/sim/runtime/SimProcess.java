package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.node.NodeRuntime;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.ports.Ports;
import dev.dcore.kernel.internal.ports.RuntimeInput;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.internal.wire.Seals;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.costs.Hardware;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.time.Event;
import dev.dcore.sim.transport.Endpoint;
import dev.dcore.sim.transport.SimNetwork;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// One node of a simulated cluster, together with its machine. Use it to query the node and to
/// inject faults: kill it, cut its power, pause it, slow it down, or restart it on the same disk.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class SimProcess {
  /// The request ID (*ticket*) that is used for every [Question]. A question carries its own
  /// callback, so unlike a command it needs no unique ID.
  private static final long QUESTION_TICKET = Long.MIN_VALUE;

  /// A multithreaded program that runs on the machine. A machine without a guest runs a single
  /// [NodeRuntime] directly on the event queue.
  ///
  /// @hidden
  @Internal
  public interface Guest {
    /// Whether the guest can be restarted. If not, faults never kill it.
    boolean isRestartable();

    void start();

    /// Called when the process has been killed.
    void stop();

    /// Called when the process resumes, or its clock has changed.
    void wake();

    /// Shuts down gracefully, and restarts after `awayNanos`.
    void leave(long awayNanos);
  }

  /// The state of a node in the model checker. The `SimProcess` of such a node is only a handle,
  /// and runs nothing.
  ///
  /// @hidden
  @Internal
  public interface Modelled {
    boolean running();

    int starts();
  }

  private final Simulation simulation;
  private final int index;
  private NodeConfig config;
  private List<Service.Factory> services = List.of();
  private @Nullable Secrets secrets;

  /// Identifies the node's certificate authority; 0 if the node is unsecured.
  private long authority;

  private final SimDisk disk;
  private final SimClock clock;
  private @Nullable Guest guest;
  private @Nullable Incarnation incarnation;
  private @Nullable Modelled modelled;
  private boolean keepsState;
  private boolean retired;
  private int starts;
  private long processingNanos;
  private long applyingNanos;

  SimProcess(Simulation simulation, int index, NodeConfig config) {
    this.simulation = simulation;
    this.index = index;
    this.config = config;
    Choices choices = simulation.choices("world").of(config.settings().name());
    this.disk = new SimDisk(simulation.queue(), choices.of("disk"));
    // Each machine's monotonic clock has an unrelated origin.
    this.clock = new SimClock(simulation.queue(), Mix.finish(simulation.seed() + index) >>> 12);
  }

  void host(Guest next) {
    guest = next;
  }

  /// Turns this process into a read-only handle for a node in the model checker. The methods that
  /// would control the process then throw.
  ///
  /// @hidden
  @Internal
  public void standFor(Modelled node) {
    modelled = node;
  }

  private void requireSimulated(String method) {
    if (modelled != null) {
      throw new NotCheckable("the model checker does not support calling " + method + " on a node");
    }
  }

  private void requireRunning(String method) {
    requireSimulated(method);
    if (incarnation == null) {
      throw new IllegalStateException(
          "cannot call " + method + " on " + name() + ", which is down: test node.running() first");
    }
  }

  /// Returns the machine's position in the simulation, starting at 0.
  public int index() {
    return index;
  }

  /// Returns the name of its node, such as `n1`.
  public String name() {
    return config.settings().name();
  }

  /// @hidden
  @Internal
  @Override
  public String toString() {
    return name();
  }

  /// Returns the node's address on the simulated network.
  public Address address() {
    return config.settings().address();
  }

  /// @hidden
  @Internal
  public SimDisk disk() {
    requireSimulated("disk");
    return disk;
  }

  /// Returns how often the node has been started. This can exceed the boot number that the node
  /// stores on its disk, because a crash may interrupt a start.
  public int starts() {
    return modelled == null ? starts : modelled.starts();
  }

  /// Returns whether the node has started and has not stopped or crashed since. A paused node
  /// counts as running.
  public boolean running() {
    return modelled == null ? incarnation != null : modelled.running();
  }

  /// Returns whether the node is waiting for [#resume].
  public boolean paused() {
    Incarnation current = incarnation;
    return current != null && current.paused;
  }

  /// Returns the configuration of the current or next start.
  ///
  /// @hidden
  @Internal
  public NodeConfig config() {
    return config;
  }

  /// Returns whether a fault may kill and restart the process.
  ///
  /// @hidden
  @Internal
  public boolean restartable() {
    return guest == null ? !retired : guest.isRestartable();
  }

  /// Keeps faults from restarting the node, until [#start] is called.
  ///
  /// @hidden
  @Internal
  public void retire() {
    retired = true;
  }

  /// Returns the machine's clocks, with which a test can make the wall clock jump.
  public SimClock clock() {
    requireSimulated("clock");
    return clock;
  }

  /// Returns the reading of the machine's monotonic clock.
  public long clockNanos() {
    requireSimulated("clockNanos");
    return clock.nowNanos();
  }

  /// Returns the node's lifecycle phase, or `DOWN` if it is not running.
  public Phase phase() {
    requireSimulated("phase");
    Incarnation current = incarnation;
    return current == null ? Phase.DOWN : current.phase;
  }

  /// Sets the configuration that the node uses from its next start on. The node's name must stay
  /// the same.
  ///
  /// @hidden
  @Internal
  public void configure(NodeConfig next) {
    requireSimulated("configure");
    Invariant.check(incarnation == null, name() + " cannot be reconfigured while it is running");
    Invariant.check(next.settings().name().equals(name()), "a machine cannot be renamed");
    config = next;
  }

  /// From the next start on, keeps the replica's state on disk ([SimDisk#state]) instead of in
  /// memory.
  ///
  /// @hidden
  @Internal
  public void keepState() {
    keepsState = true;
  }

  /// Sets the additional services that the node runs from its next start on.
  ///
  /// @hidden
  @Internal
  public void services(List<Service.Factory> next) {
    requireSimulated("services");
    services = List.copyOf(next);
  }

  /// Sets the credentials that the node uses from its next start on. Nodes with the same secrets
  /// share a certificate authority, and accept streams only from each other.
  ///
  /// @param initial the cluster's secrets, as initially stored on this node
  /// @hidden
  @Internal
  public void secure(Secrets initial) {
    secrets = initial;
    authority = initial.digest();
  }

  /// Starts the node with what is on its disk. The node must not be running.
  public void start() {
    requireSimulated("start");
    if (incarnation != null) {
      throw new IllegalStateException(name() + " is already running: test node.running() first");
    }
    starts++;
    retired = false;
    Hardware hardware = simulation.network().hardware();
    if (hardware != null) {
      hardware.onStarted(index);
    }
    simulation.network().cpu().onStarted(index);
    clock.go();
    simulation.network().powerOn(index);
    Incarnation started = guest == null ? new RuntimeIncarnation() : new GuestIncarnation(guest);
    incarnation = started;
    simulation.observer().started(this);
    started.begin();
  }

  /// Kills the process. The operating system keeps running, and closes its sockets.
  public void kill() {
    requireRunning("kill");
    end().close(true);
    disk.kill();
  }

  /// Cuts the machine's power. No peer is notified, and unsynced data may be lost.
  public void losePower() {
    requireRunning("losePower");
    Incarnation ended = end();
    simulation.network().powerOff(index);
    ended.close(false);
    disk.losePower();
  }

  /// Freezes the process while its clock keeps running, as in a long garbage collection.
  public void pause() {
    requireRunning("pause");
    current().paused = true;
  }

  /// Freezes the whole machine, including its monotonic clock.
  public void suspend() {
    requireRunning("suspend");
    pause();
    clock.stop();
  }

  /// Resumes the process after [#pause] or [#suspend].
  public void resume() {
    requireRunning("resume");
    Incarnation resumed = current();
    clock.go();
    resumed.paused = false;
    resumed.wake();
  }

  /// Sets the rate of the machine's monotonic clock; 1 means no drift.
  public void clockRate(double rate) {
    requireSimulated("clockRate");
    clock.run(rate);
    if (incarnation != null && !incarnation.paused) {
      incarnation.wake();
    }
  }

  /// Returns whether the monotonic clock is running without drift.
  ///
  /// @hidden
  @Internal
  public boolean clockExact() {
    return clock.exact();
  }

  /// Sets the time that the node needs for each input, during which other inputs queue up. 0
  /// restores full speed.
  public void slowDown(long nanosPerInput) {
    requireSimulated("slowDown");
    processingNanos = nanosPerInput;
    if (incarnation instanceof RuntimeIncarnation node) {
      node.costNanos = nanosPerInput;
    }
  }

  /// Returns the cost per input that [#slowDown] has set.
  ///
  /// @hidden
  @Internal
  public long inputNanos() {
    return processingNanos;
  }

  /// Returns the CPU time needed for the pending messages; 0 unless the run models hardware costs.
  ///
  /// @hidden
  @Internal
  public long backlogNanos() {
    Hardware hardware = simulation.network().hardware();
    return hardware == null ? 0 : hardware.backlogNanos(index);
  }

  /// Shuts the node down gracefully. A node that belongs to a simulated program restarts after
  /// `awayNanos`. Any other node stays down until [#start].
  public void leave(long awayNanos) {
    requireSimulated("leave");
    if (guest == null) {
      requireRunning("leave");
      command(new Command.Leave());
    } else {
      guest.leave(awayNanos);
    }
  }

  /// Reports a trace event of the node.
  ///
  /// @hidden
  @Internal
  public void traced(TraceEvent event) {
    simulation.trace(this, event);
  }

  /// Notifies the observers that the guest program has received a result or an event from its node.
  ///
  /// @hidden
  @Internal
  public void delivered(Delivery delivery) {
    if (incarnation != null) {
      incarnation.learnFrom(delivery);
    }
    simulation.observer().delivered(this, delivery);
  }

  /// Returns whether the process runs the node with this id. Its name outlives a replaced disk.
  ///
  /// @hidden
  @Internal
  public boolean runs(NodeId id) {
    return incarnation != null && id.equals(incarnation.id);
  }

  /// Sets the time that the node needs to apply each Raft log entry, during which inputs queue up.
  ///
  /// @hidden
  @Internal
  public void applySlowly(long nanosPerEntry) {
    applyingNanos = nanosPerEntry;
  }

  /// Returns whether [#slowDown] is in effect.
  ///
  /// @hidden
  @Internal
  public boolean slow() {
    return processingNanos > 0;
  }

  /// Sends a command to the node, without waiting for a result.
  ///
  /// @hidden
  @Internal
  public void command(Command command) {
    requireSimulated("command");
    runtimeIncarnation().input(new RuntimeInput.Asked(command));
  }

  /// Sends a question to a service of the node. `answer` is called at most once.
  ///
  /// @throws IllegalStateException if the node is not [#running], or if no service handles this
  ///   type of question. The latter may be thrown later, when the node processes the question
  public <A> void ask(Question<A> question, Consumer<A> answer) {
    requireRunning("ask");
    @SuppressWarnings("unchecked") // A question has the type of its answer.
    Consumer<Object> erased = value -> answer.accept((A) value);
    runtimeIncarnation().input(new RuntimeInput.Consulted(QUESTION_TICKET, question, erased));
  }

  /// Sends a command. `answer` is called once, or never if the process ends first.
  ///
  /// @param command a function that creates the command, given its request ID
  /// @hidden
  @Internal
  public void ask(LongFunction<? extends Command> command, Consumer<Delivery> answer) {
    requireSimulated("ask");
    RuntimeIncarnation target = runtimeIncarnation();
    long ticket = Long.MAX_VALUE - target.commandCount++;
    target.answers.put(ticket, answer);
    target.input(new RuntimeInput.Asked(command.apply(ticket)));
  }

  /// Returns the node's member list, or an empty list if the node cannot answer immediately.
  public List<Member> members() {
    requireRunning("members");
    List<Member> members = new ArrayList<>();
    ask(Command.ListMembers::new, answer -> members.addAll(((Delivery.Members) answer).members()));
    return List.copyOf(members);
  }

  /// Returns whether the node would process an input immediately: it is running, not paused and not
  /// busy. A node that is still starting accepts a question, but answers it later.
  ///
  /// @hidden
  @Internal
  public boolean prompt() {
    return modelled == null
        ? incarnation instanceof RuntimeIncarnation node && node.prompt()
        : running();
  }

  private Incarnation current() {
    return Invariant.present(incarnation, name() + " is not running");
  }

  private RuntimeIncarnation runtimeIncarnation() {
    Invariant.check(guest == null, name() + " runs a program: call its Node instead");
    return (RuntimeIncarnation) current();
  }

  private Incarnation end() {
    Incarnation ended = current();
    incarnation = null;
    ended.end();
    simulation.observer().stopped(this);
    return ended;
  }

  /// One lifetime of the process, from a start until it stops.
  private abstract static class Incarnation {
    Phase phase = Phase.STARTING;
    boolean paused;
    @Nullable NodeId id;

    void learnFrom(Delivery delivery) {
      if (delivery instanceof Delivery.PhaseChanged(Phase next, String _)) {
        phase = next;
      } else if (id == null && delivery instanceof Delivery.MemberChanged(var event)) {
        id = event.member().id(); // A node's first event is about itself.
      }
    }

    abstract void begin();

    /// Called when the process resumes, or its clock has changed.
    abstract void wake();

    /// Called when the process stops, before the observers are notified.
    void end() {}

    /// Cleans up after the process has stopped.
    ///
    /// @param powered whether the machine still has power
    abstract void close(boolean powered);
  }

  private static final class GuestIncarnation extends Incarnation {
    private final Guest guest;

    GuestIncarnation(Guest guest) {
      this.guest = guest;
    }

    @Override
    void begin() {
      guest.start();
    }

    @Override
    void wake() {
      guest.wake();
    }

    @Override
    void close(boolean powered) {
      guest.stop();
    }
  }

  /// Runs a [NodeRuntime] directly on the event queue, without simulated threads.
  private final class RuntimeIncarnation extends Incarnation implements Endpoint, Tracer {
    private final NodeRuntime runtime;
    private final Deque<RuntimeInput> inputQueue = new ArrayDeque<>();
    private final SimAlarm alarm = new SimAlarm(simulation.queue(), clock, this::wake);
    private final Event work = new Work(this);
    private final int number = index;
    private final Map<Long, Consumer<Delivery>> answers = new LinkedHashMap<>();
    // The number of commands sent so far, from which their tickets are derived.
    private long commandCount;
    private boolean alive = true;
    private boolean stopping;
    private int waitingDatagrams;
    private long costNanos = processingNanos;

    /// The virtual time until which the node is busy applying log entries.
    private long busyUntilNanos;

    RuntimeIncarnation() {
      Choices choices = simulation.choices(name()).of("start-" + starts);
      Secrets initialSecrets = secrets;
      Seals seals =
          initialSecrets == null
              ? Seals.none()
              : new Seals(new KeyedHash(), choices.choice("datagrams").bits());
      List<Service.Factory> all = new ArrayList<>(services);
      if (initialSecrets != null) {
        all.addFirst(
            host ->
                new SecretSharing(
                    host,
                    initialSecrets,
                    true,
                    newer -> {
                      secrets = newer;
                      seals.use(newer.keyring(Protection.COMPLETE));
                    }));
      }
      Ports ports =
          new Ports(
              simulation.network().open(this),
              seals,
              disk.open(this::onDisk),
              keepsState ? disk.state() : new MemoryBytes(),
              alarm,
              choices.choice("entropy")::bits,
              this,
              this::onDelivery);
      this.runtime =
          new NodeRuntime(config, ports, choices, all, simulation::read, simulation.views());
    }

    @Override
    public Address address() {
      return config.settings().address();
    }

    @Override
    public int index() {
      return number;
    }

    @Override
    public boolean alive() {
      return alive;
    }

    private long authority() {
      return authority;
    }

    @Override
    public boolean trusts(Endpoint peer) {
      // An endpoint that is not a node has no certificate, like an unsecured node.
      return authority == (peer instanceof RuntimeIncarnation other ? other.authority() : 0);
    }

    @Override
    public void receive(TransportEvent event) {
      boolean datagram = event instanceof TransportEvent.DatagramReceived;
      if (datagram && waitingDatagrams >= SimNetwork.WAITING_DATAGRAMS_MAX) {
        return;
      }
      simulation.network().onReceived(index, event);
      input(new RuntimeInput.Network(event));
    }

    @Override
    public void trace(long nowNanos, TraceEvent event) {
      // This event means that the node has applied one log entry.
      if (event instanceof GroupTrace.Carried) {
        busyUntilNanos = Math.max(busyUntilNanos, simulation.queue().nowNanos()) + applyingNanos;
      }
      simulation.trace(SimProcess.this, event);
    }

    @Override
    public boolean wants(TraceEvent.Level level) {
      return simulation.observer().wants(level);
    }

    void input(RuntimeInput input) {
      if (prompt()) {
        processInput(input);
        endTurn();
        return;
      }
      waitingDatagrams += isDatagram(input) ? 1 : 0;
      inputQueue.add(input);
      scheduleWork();
    }

    private boolean prompt() {
      return !paused && costNanos == 0 && busyNanos() == 0 && inputQueue.isEmpty();
    }

    @Override
    void begin() {
      input(new RuntimeInput.Start());
    }

    @Override
    void end() {
      alive = false;
      alarm.wakeAt(Long.MAX_VALUE);
    }

    @Override
    void close(boolean powered) {
      if (powered) {
        simulation.network().reset(this);
      }
    }

    @Override
    void wake() {
      if (costNanos > 0 || busyNanos() > 0) {
        scheduleWork();
      } else {
        work();
      }
    }

    private long busyNanos() {
      return Math.max(
          backlogNanos() + simulation.network().cpu().backlogNanos(index),
          busyUntilNanos - simulation.queue().nowNanos());
    }

    /// Schedules the next input for when its processing time has elapsed.
    private void scheduleWork() {
      if (!paused && !work.scheduled()) {
        simulation.queue().in(Math.max(costNanos, busyNanos()), work);
      }
    }

    /// Processes a due timer first, and then the queued inputs. A slow process handles only one
    /// timer or input per call.
    private void work() {
      if (!alive || paused) {
        return;
      }
      if (alarm.takeDue()) {
        processInput(new RuntimeInput.Woken());
      } else if (costNanos > 0) {
        processNextQueued();
      }
      // Process at least one input even if the timer has made the node busy again, so that timers
      // cannot starve inputs. A real event loop behaves the same way.
      boolean idle = true;
      while (alive && costNanos == 0 && idle && !inputQueue.isEmpty()) {
        processNextQueued();
        idle = busyUntilNanos <= simulation.queue().nowNanos();
      }
      endTurn();
      if (alive && !inputQueue.isEmpty()) {
        scheduleWork();
      }
    }

    private void processNextQueued() {
      RuntimeInput next = inputQueue.pollFirst();
      if (next != null) {
        waitingDatagrams -= isDatagram(next) ? 1 : 0;
        processInput(next);
      }
    }

    private void processInput(RuntimeInput input) {
      try {
        runtime.step(clock.nowNanos(), input);
      } finally {
        simulation.stepped(SimProcess.this, input);
      }
      if (stopping && alive) {
        kill();
      }
    }

    private void endTurn() {
      if (alive) {
        processInput(new RuntimeInput.TurnEnded());
      }
    }

    private static boolean isDatagram(RuntimeInput input) {
      return input instanceof RuntimeInput.Network(TransportEvent.DatagramReceived _);
    }

    private void onDisk(DiskEvent event) {
      if (alive) {
        input(new RuntimeInput.Storage(event));
      }
    }

    private void onDelivery(Delivery delivery) {
      learnFrom(delivery);
      stopping |= phase == Phase.DOWN || delivery instanceof Delivery.Failed;
      if (delivery instanceof Delivery.Completed(long ticket, Outcome.Rejected(String reason))
          && ticket == QUESTION_TICKET) {
        throw new IllegalStateException(reason);
      }
      Consumer<Delivery> answer = answers.remove(delivery.ticket());
      if (answer != null) {
        answer.accept(delivery);
      }
      simulation.observer().delivered(SimProcess.this, delivery);
    }
  }

  /// Fires when a slow or busy process is ready for its next input.
  private static final class Work extends Event {
    private final RuntimeIncarnation incarnation;

    Work(RuntimeIncarnation incarnation) {
      this.incarnation = incarnation;
    }

    @Override
    protected void run() {
      incarnation.work();
    }
  }
}
