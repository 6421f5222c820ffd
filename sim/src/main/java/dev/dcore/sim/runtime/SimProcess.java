package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.base.Mix;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.node.NodeRuntime;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.replica.GroupTrace;
import dev.dcore.kernel.runtime.Command;
import dev.dcore.kernel.runtime.Delivery;
import dev.dcore.kernel.runtime.NodeConfig;
import dev.dcore.kernel.runtime.Ports;
import dev.dcore.kernel.runtime.RuntimeInput;
import dev.dcore.kernel.secrets.Protection;
import dev.dcore.kernel.secrets.SecretSharing;
import dev.dcore.kernel.secrets.Secrets;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.Seals;
import dev.dcore.kernel.transport.TransportEvent;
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

/// One node of a simulated cluster, with its machine. It starts, crashes, loses its power, restarts
/// on its disk, and pauses.
@Api
public final class SimProcess {
  /// The ticket of questions to services; those of commands are their senders'.
  private static final long OF_QUESTIONS = Long.MIN_VALUE;

  /// What runs on a machine in place of a bare runtime.
  ///
  /// @hidden
  @Internal
  public interface Guest {
    /// Whether it can be started again after its end. If not, no fault ends it.
    boolean isRestartable();

    void start();

    /// Its process has ended.
    void stop();

    /// Its process resumes, or its clock has changed.
    void wake();

    /// Stops in order, and starts again when it has been away for this long.
    void leave(long awayNanos);
  }

  /// A node of the model checker, for which a process is only a name.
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
  private long authority;
  private final SimDisk disk;
  private final SimClock clock;
  private @Nullable Guest guest;
  private @Nullable Incarnation incarnation;
  private @Nullable Modelled modelled;
  private boolean keepsState;
  private int starts;
  private long processingNanos;
  private long applyingNanos;

  SimProcess(Simulation simulation, int index, NodeConfig config) {
    this.simulation = simulation;
    this.index = index;
    this.config = config;
    Choices choices = simulation.choices("world").of(config.settings().name());
    this.disk = new SimDisk(simulation.queue(), choices.of("disk"));
    // Monotonic clocks of two machines have nothing in common.
    this.clock = new SimClock(simulation.queue(), Mix.finish(simulation.seed() + index) >>> 12);
  }

  void host(Guest next) {
    guest = next;
  }

  /// Makes this process report the state of a modelled node, and refuse to be controlled.
  ///
  /// @hidden
  @Internal
  public void standFor(Modelled node) {
    modelled = node;
  }

  private void requireSimulated(String method) {
    if (modelled != null) {
      throw new NotCheckable("the search cannot follow a call of " + method + " on a node");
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

  /// Number of its starts; its boot number, unless a start was cut short.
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

  /// The configuration with which it was started, or will be.
  ///
  /// @hidden
  @Internal
  public NodeConfig config() {
    return config;
  }

  /// Whether a fault may end it, and start it again.
  ///
  /// @hidden
  @Internal
  public boolean restartable() {
    return guest == null || guest.isRestartable();
  }

  /// Returns the machine's clocks, whose wall clock a test can make jump.
  public SimClock clock() {
    requireSimulated("clock");
    return clock;
  }

  /// The time of its machine's monotonic clock.
  public long clockNanos() {
    requireSimulated("clockNanos");
    return clock.nowNanos();
  }

  /// The runtime's last phase; `DOWN` when there is no process.
  public Phase phase() {
    requireSimulated("phase");
    Incarnation current = incarnation;
    return current == null ? Phase.DOWN : current.phase;
  }

  /// Sets the configuration of later starts, under the same name.
  ///
  /// @hidden
  @Internal
  public void configure(NodeConfig next) {
    requireSimulated("configure");
    Invariant.check(incarnation == null, name() + " runs with what it was started with");
    Invariant.check(next.settings().name().equals(name()), "a machine keeps its name");
    config = next;
  }

  /// From its next start on, its replica has its state on the disk ([SimDisk#state]), not in
  /// memory.
  ///
  /// @hidden
  @Internal
  public void keepState() {
    keepsState = true;
  }

  /// The further services that it is started with from now on.
  ///
  /// @hidden
  @Internal
  public void services(List<Service.Factory> next) {
    requireSimulated("services");
    services = List.copyOf(next);
  }

  /// Gives the node credentials, with which it starts from now on. Nodes that get the same ones
  /// have certificates of one authority: no other node can open a stream to them.
  ///
  /// @param initial what its directory knows of what the cluster shares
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
    Hardware hardware = simulation.network().hardware();
    if (hardware != null) {
      hardware.onStarted(index);
    }
    clock.go();
    simulation.network().powerOn(index);
    Incarnation started = guest == null ? new BareIncarnation() : new GuestIncarnation(guest);
    incarnation = started;
    simulation.observer().started(this);
    started.begin();
  }

  /// The process is killed; its system lives on and closes its sockets.
  public void kill() {
    requireRunning("kill");
    end().close(true);
    disk.kill();
  }

  /// The machine loses its power: no process is notified, and what was not synced may be lost.
  public void losePower() {
    requireRunning("losePower");
    Incarnation ended = end();
    simulation.network().powerOff(index);
    ended.close(false);
    disk.losePower();
  }

  /// The process stops running without knowing, as in a long garbage collection.
  public void pause() {
    requireRunning("pause");
    current().paused = true;
  }

  /// The whole machine stands still, its monotonic clock as well.
  public void suspend() {
    requireRunning("suspend");
    pause();
    clock.stop();
  }

  /// After [#pause] or [#suspend].
  public void resume() {
    requireRunning("resume");
    Incarnation resumed = current();
    clock.go();
    resumed.paused = false;
    resumed.ring();
  }

  /// From now on the machine's monotonic clock runs at this rate; 1 is right.
  public void clockRate(double rate) {
    requireSimulated("clockRate");
    clock.run(rate);
    if (incarnation != null && !incarnation.paused) {
      incarnation.ring();
    }
  }

  /// Whether its clock is right.
  ///
  /// @hidden
  @Internal
  public boolean clockExact() {
    return clock.exact();
  }

  /// From now on each input costs this much time, and those that come meanwhile wait; 0 is none.
  public void slowDown(long nanosPerInput) {
    requireSimulated("slowDown");
    processingNanos = nanosPerInput;
    if (incarnation instanceof BareIncarnation bare) {
      bare.costNanos = nanosPerInput;
    }
  }

  /// As [#slowDown] has set it.
  ///
  /// @hidden
  @Internal
  public long inputNanos() {
    return processingNanos;
  }

  /// How long its processor needs for the messages that it has; 0 unless the run is measured.
  ///
  /// @hidden
  @Internal
  public long backlogNanos() {
    Hardware hardware = simulation.network().hardware();
    return hardware == null ? 0 : hardware.backlogNanos(index);
  }

  /// Stops in order. A guest starts again by itself, when it has been away for this long.
  public void leave(long awayNanos) {
    requireSimulated("leave");
    if (guest == null) {
      requireRunning("leave");
      command(new Command.Leave());
    } else {
      guest.leave(awayNanos);
    }
  }

  /// Its node has traced an event.
  ///
  /// @hidden
  @Internal
  public void traced(TraceEvent event) {
    simulation.trace(this, event);
  }

  /// Its guest's node has told its program something.
  ///
  /// @hidden
  @Internal
  public void delivered(Delivery delivery) {
    if (delivery instanceof Delivery.PhaseChanged(Phase next, String _)) {
      current().phase = next;
    }
    simulation.observer().delivered(this, delivery);
  }

  /// From now on each entry of a group's log that is applied costs this much time, and inputs that
  /// come meanwhile wait.
  ///
  /// @hidden
  @Internal
  public void applySlowly(long nanosPerEntry) {
    applyingNanos = nanosPerEntry;
  }

  /// @hidden
  @Internal
  public boolean slow() {
    return processingNanos > 0;
  }

  /// @hidden
  @Internal
  public void command(Command command) {
    requireSimulated("command");
    bare().input(new RuntimeInput.Asked(command));
  }

  /// Asks a service of the node; its answer comes once, or never.
  ///
  /// @throws IllegalStateException if the node is not [#running]; and here or later, if no service
  ///   answers such questions
  public <A> void ask(Question<A> question, Consumer<A> answer) {
    requireRunning("ask");
    @SuppressWarnings("unchecked") // A question has the type of its answer.
    Consumer<Object> erased = given -> answer.accept((A) given);
    bare().input(new RuntimeInput.Consulted(OF_QUESTIONS, question, erased));
  }

  /// Sends a command that is answered once, or never when the process ends before.
  ///
  /// @param command makes it with its ticket
  /// @hidden
  @Internal
  public void ask(LongFunction<? extends Command> command, Consumer<Delivery> answer) {
    requireSimulated("ask");
    BareIncarnation asked = bare();
    long ticket = Long.MAX_VALUE - asked.asked++;
    asked.answers.put(ticket, answer);
    asked.input(new RuntimeInput.Asked(command.apply(ticket)));
  }

  /// The members that it knows now; none when it does not answer at once.
  public List<Member> members() {
    requireRunning("members");
    List<Member> members = new ArrayList<>();
    ask(Command.ListMembers::new, answer -> members.addAll(((Delivery.Members) answer).members()));
    return List.copyOf(members);
  }

  /// Whether it takes an input at once: it runs, does not stand still, and has nothing else to do.
  /// If it is still starting, it takes a question but answers it later.
  ///
  /// @hidden
  @Internal
  public boolean prompt() {
    return modelled == null
        ? incarnation instanceof BareIncarnation bare && bare.prompt()
        : running();
  }

  private Incarnation current() {
    return Invariant.present(incarnation, name() + " does not run");
  }

  private BareIncarnation bare() {
    Invariant.check(guest == null, name() + " runs a program, which is asked through its Node");
    return (BareIncarnation) current();
  }

  private Incarnation end() {
    Incarnation ended = current();
    incarnation = null;
    ended.end();
    simulation.observer().stopped(this);
    return ended;
  }

  /// From one start to the crash that ends it.
  private abstract static class Incarnation {
    Phase phase = Phase.STARTING;
    boolean paused;

    abstract void begin();

    /// It resumes, or its clock has changed.
    abstract void ring();

    /// Before observers learn of its end.
    void end() {}

    /// @param powered whether its system lives on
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
    void ring() {
      guest.wake();
    }

    @Override
    void close(boolean powered) {
      guest.stop();
    }
  }

  private final class BareIncarnation extends Incarnation implements Endpoint, Tracer {
    private final NodeRuntime runtime;
    private final Deque<RuntimeInput> waiting = new ArrayDeque<>();
    private final SimAlarm alarm = new SimAlarm(simulation.queue(), clock, this::ring);
    private final Event work = new Work(this);
    private final int number = index;
    private final Map<Long, Consumer<Delivery>> answers = new LinkedHashMap<>();
    private long asked;
    private boolean alive = true;
    private boolean stopping;
    private int waitingDatagrams;
    private long costNanos = processingNanos;

    /// Until then it works on what it has taken, in virtual time.
    private long busyUntilNanos;

    BareIncarnation() {
      Choices choices = simulation.choices(name()).of("start-" + starts);
      Secrets known = secrets;
      Seals seals =
          known == null
              ? Seals.none()
              : new Seals(new KeyedHash(), choices.choice("datagrams").bits());
      List<Service.Factory> all = new ArrayList<>(services);
      if (known != null) {
        all.addFirst(
            host ->
                new SecretSharing(
                    host,
                    known,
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
      // An endpoint that is no node has no certificate, like a node that is not secured.
      return authority == (peer instanceof BareIncarnation other ? other.authority() : 0);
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
        take(input);
        endTurn();
        return;
      }
      waitingDatagrams += isDatagram(input) ? 1 : 0;
      waiting.add(input);
      workSoon();
    }

    private boolean prompt() {
      return !paused && costNanos == 0 && busyNanos() == 0 && waiting.isEmpty();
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
    void ring() {
      if (costNanos > 0 || busyNanos() > 0) {
        workSoon();
      } else {
        work();
      }
    }

    private long busyNanos() {
      return Math.max(backlogNanos(), busyUntilNanos - simulation.queue().nowNanos());
    }

    /// The next input is done when its time was spent on it.
    private void workSoon() {
      if (!paused && !work.scheduled()) {
        simulation.queue().in(Math.max(costNanos, busyNanos()), work);
      }
    }

    /// Takes one input, or all that wait when it is not slow. A loop looks at its timers first.
    private void work() {
      if (!alive || paused) {
        return;
      }
      if (alarm.takeDue()) {
        take(new RuntimeInput.Woken());
      } else if (costNanos > 0) {
        takeWaiting();
      }
      // One that is busy again takes one all the same, as a loop takes what came before its timers.
      boolean idle = true;
      while (alive && costNanos == 0 && idle && !waiting.isEmpty()) {
        takeWaiting();
        idle = busyUntilNanos <= simulation.queue().nowNanos();
      }
      endTurn();
      if (alive && !waiting.isEmpty()) {
        workSoon();
      }
    }

    private void takeWaiting() {
      RuntimeInput next = waiting.pollFirst();
      if (next != null) {
        waitingDatagrams -= isDatagram(next) ? 1 : 0;
        take(next);
      }
    }

    private void take(RuntimeInput input) {
      runtime.step(clock.nowNanos(), input);
      if (stopping && alive) {
        kill();
      }
    }

    private void endTurn() {
      if (alive) {
        take(new RuntimeInput.TurnEnded());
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
      if (delivery instanceof Delivery.PhaseChanged(Phase next, String _)) {
        phase = next;
        stopping |= next == Phase.DOWN;
      }
      stopping |= delivery instanceof Delivery.Failed;
      if (delivery instanceof Delivery.Completed(long ticket, Outcome.Rejected(String why))
          && ticket == OF_QUESTIONS) {
        throw new IllegalStateException(why);
      }
      Consumer<Delivery> answer = answers.remove(delivery.ticket());
      if (answer != null) {
        answer.accept(delivery);
      }
      simulation.observer().delivered(SimProcess.this, delivery);
    }
  }

  /// A slow process has spent its time on an input.
  private static final class Work extends Event {
    private final BareIncarnation incarnation;

    Work(BareIncarnation incarnation) {
      this.incarnation = incarnation;
    }

    @Override
    protected void run() {
      incarnation.work();
    }
  }
}
