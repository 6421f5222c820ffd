package dev.dcore.sim.aim;

import static dev.dcore.sim.aim.AimedFault.CRASH_AFTER;
import static dev.dcore.sim.aim.AimedFault.CRASH_BEFORE;
import static dev.dcore.sim.aim.AimedFault.FAILED_SYNC;
import static dev.dcore.sim.aim.AimedFault.LATE_REPLY;
import static dev.dcore.sim.aim.AimedFault.LATE_REQUEST;
import static dev.dcore.sim.aim.AimedFault.LOST_REPLY;
import static dev.dcore.sim.aim.AimedFault.LOST_REQUEST;
import static dev.dcore.sim.aim.AimedFault.PARTITION;
import static dev.dcore.sim.aim.AimedFault.PAUSE_AFTER;
import static dev.dcore.sim.aim.AimedFault.PAUSE_BEFORE;
import static dev.dcore.sim.aim.AimedFault.SERVER_CRASH_AFTER;
import static dev.dcore.sim.aim.AimedFault.SERVER_CRASH_HALFWAY;
import static dev.dcore.sim.aim.AimedFault.STALLED_REPLY;

import dev.dcore.sim.aim.Selection.Strike;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultSchedule;
import dev.dcore.sim.files.DiskUser;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.sockets.Connection;
import dev.dcore.sim.sockets.Exchange;
import dev.dcore.sim.sockets.IpNetwork;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.HandleCall;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Watches what the processes of one run do, and offers each step to the faults that can happen
/// there. The test is never struck, and its own connections can only be reset. Of a member or a
/// client of dcore, only the user's calls are steps, and not the files and traffic behind them.
public final class AimedFaults implements Exchange.Listener {
  private static final List<AimedFault> AT_REQUEST =
      List.of(CRASH_BEFORE, PAUSE_BEFORE, LATE_REQUEST, LOST_REQUEST);

  private static final List<AimedFault> AT_REPLY =
      List.of(
          CRASH_AFTER,
          SERVER_CRASH_AFTER,
          PAUSE_AFTER,
          PARTITION,
          STALLED_REPLY,
          LOST_REPLY,
          LATE_REPLY);

  /// The database itself is not under test, so no crash is aimed at it.
  private static final List<AimedFault> AT_COMMIT =
      List.of(CRASH_AFTER, PAUSE_AFTER, PARTITION, STALLED_REPLY, LOST_REPLY, LATE_REPLY);

  /// A statement that commits nothing has no lasting effect. Losing its reply is like losing the
  /// request, and a crash after it is like one before it.
  private static final List<AimedFault> AT_STATEMENT =
      List.of(PAUSE_AFTER, STALLED_REPLY, LATE_REPLY);

  private static final List<AimedFault> AT_CALL = List.of(CRASH_BEFORE, PAUSE_BEFORE, LATE_REQUEST);

  private final Simulation simulation;
  private final FaultChoice faults;
  private final IpNetwork network;
  private final Places places = new Places();
  private final LatePlaces latePlaces;
  private final Stalls stalls = new Stalls();
  private final Tuning tuning;
  private final Selection selection;
  private final BitSet databases = new BitSet();
  private final Set<String> diskUsers = new TreeSet<>();

  /// Null while faults are off, and in seeds that do not aim.
  private @Nullable Injector injector;

  private boolean hasAimed;

  public AimedFaults(
      Simulation simulation, FaultChoice faults, IpNetwork network, Evidence evidence) {
    this.simulation = simulation;
    this.faults = faults;
    this.network = network;
    this.latePlaces = new LatePlaces(evidence);
    this.tuning = Tuning.of(simulation.seed());
    this.selection = new Selection(simulation, tuning, faults.strength(), evidence);
  }

  /// Whether this seed has aimed faults, besides random ones.
  public static boolean aimsIn(long seed) {
    return Tuning.aimsIn(seed);
  }

  /// Whether this run aims faults at all.
  public boolean areEnabled() {
    return aimsIn(simulation.seed()) && faults.strength() != FaultChoice.Strength.NONE;
  }

  /// Aims faults until `lastNanos`, and counts them with those of the schedule.
  ///
  /// @param overtime receives each absence that may be prolonged, with its planned duration
  public void begin(FaultSchedule schedule, long lastNanos, ObjLongConsumer<Absence> overtime) {
    injector =
        areEnabled()
            ? new Injector(simulation, tuning, faults, schedule, lastNanos, overtime)
            : null;
    hasAimed = injector != null;
  }

  public void heal() {
    if (injector != null) {
      injector.heal();
      injector = null;
    }
  }

  /// Returns advice for a failed run, if a client may still be waiting for a stalled reply.
  public Optional<String> stallAdvice() {
    return stalls.advice(simulation.queue().nowNanos());
  }

  /// Declares that the server on this machine reports its commits.
  public void addDatabase(SimProcess machine) {
    databases.set(machine.index());
  }

  /// Whether random outages should wait, because a machine that is down reaches no place. They do
  /// not if the user has asked for heavy faults. If the user has chosen the kinds, they wait only
  /// in eager seeds.
  boolean haveHeadStartOver(FaultKind kind) {
    // A lookup announces a request, and comes before the first target is known.
    boolean isLookup = kind == FaultKind.DNS_FAILURE || kind == FaultKind.SLOW_DNS;
    return injector != null
        && (faults.kinds().isEmpty() || tuning.isEager())
        && faults.strength() != FaultChoice.Strength.HEAVY
        && (selection.hasTargets() || (isLookup && faults.kinds().isEmpty()))
        && injector.hasHeadStart();
  }

  Tuning tuning() {
    return tuning;
  }

  boolean usesDisk(String machine) {
    return diskUsers.contains(machine);
  }

  Fault withPlace(Fault fault) {
    return injector == null ? fault : injector.withPlace(fault);
  }

  public boolean areActive() {
    return injector != null && injector.isActive();
  }

  // ----------------------------------------------------------------------------------------- files

  /// Called on the thread that uses the file.
  public void onFileStep(SimProcess machine, DiskUser.Step step, String file) {
    diskUsers.add(machine.name());
    if (!areActive() || step == DiskUser.Step.OTHER || OwnFrames.isInProduct()) {
      return;
    }
    switch (step) {
      // A write has no lines, because each log statement would be a place.
      case BEFORE_WRITE -> offerFile(machine, "writes", file, List.of(), List.of(CRASH_BEFORE));
      case BEFORE_SYNC ->
          offerFile(machine, "syncs", file, frames(), List.of(CRASH_BEFORE, FAILED_SYNC));
      case AFTER_SYNC ->
          offerFile(machine, "syncs", file, frames(), List.of(CRASH_AFTER, PAUSE_AFTER));
      case AFTER_RENAME -> offerFile(machine, "renames", file, frames(), List.of(CRASH_AFTER));
      case OTHER -> {}
    }
  }

  private void offerFile(
      SimProcess machine,
      String verb,
      String file,
      List<StackTraceElement> frames,
      List<AimedFault> candidates) {
    String action = Places.role(machine.name()) + " " + verb;
    Place place = places.of(action, Places.describeFile(file), "", frames);
    Injector period = injector;
    for (AimedFault fault : candidates) {
      if (period == null || !period.allows(fault) || !canStrike(machine.index(), fault)) {
        continue;
      }
      Strike strike = selection.visit(place, fault, 1, period);
      if (strike != null) {
        if (fault == FAILED_SYNC) {
          period.failSync(strike, machine);
        } else {
          stop(period, strike, machine.index());
          endTurn();
        }
        return;
      }
    }
  }

  // -------------------------------------------------------------------------------------- requests

  @Override
  public Exchange beforeRequest(Connection connection, ByteBuffer bytes) {
    if (!hasAimed || OwnFrames.isInProduct()) {
      return Exchange.IGNORED;
    } else if (!areActive()) {
      latePlaces.onRequest(connection, bytes);
      return Exchange.IGNORED;
    }
    Request request = new Request(connection, bytes);
    request.offer(AT_REQUEST);
    return request;
  }

  private final class Request implements Exchange {
    private final Connection connection;
    private final List<StackTraceElement> frames = frames();
    private final String detail;
    private final boolean isToDatabase;
    private Place place;
    private boolean hasCommitted;

    Request(Connection connection, ByteBuffer bytes) {
      this.connection = connection;
      this.detail = Places.describe(bytes, !frames.isEmpty());
      int server = connection.serverMachine();
      this.isToDatabase = server != IpNetwork.OUTSIDE && databases.get(server);
      this.place = place("sends", detail, " to ");
      place.onRequest(connection);
    }

    private Place place(String verb, String what, String preposition) {
      return places.of(
          Places.action(connection, verb), what, Places.server(connection, preposition), frames);
    }

    @Override
    public void onCommit() {
      hasCommitted = true;
      place.leadsToCommit = true;
      place = place("commits", frames.isEmpty() ? detail : "a transaction", " on ");
      offer(AT_COMMIT);
    }

    @Override
    public void beforeReply() {
      if (!hasCommitted) {
        offer(isToDatabase ? AT_STATEMENT : AT_REPLY);
      }
    }

    @Override
    public void duringReply() {
      if (!isToDatabase) {
        offer(List.of(SERVER_CRASH_HALFWAY));
      }
    }

    /// Injects at most one of the faults.
    void offer(List<AimedFault> candidates) {
      Injector period = injector;
      for (AimedFault fault : candidates) {
        if (period == null || !period.allows(fault) || !isPossible(fault)) {
          continue;
        }
        Strike strike = selection.visit(place, fault, Tuning.importance(fault, call()), period);
        if (strike != null) {
          inject(period, strike);
          return;
        }
      }
    }

    private Tuning.Call call() {
      return new Tuning.Call(
          isToDatabase && !hasCommitted && !place.leadsToCommit,
          Places.isRead(detail),
          Places.isHttp(detail),
          place.isConcurrent,
          connection.clientMachine() == IpNetwork.OUTSIDE);
    }

    private boolean isPossible(AimedFault fault) {
      int client = connection.clientMachine();
      int server = connection.serverMachine();
      return switch (fault) {
        case LOST_REQUEST, LOST_REPLY -> true;
        case LATE_REQUEST, LATE_REPLY, STALLED_REPLY, PARTITION -> connection.isBetweenProcesses();
        case CRASH_BEFORE, CRASH_AFTER, PAUSE_BEFORE, PAUSE_AFTER ->
            connection.isClientAlive() && canStrike(client, fault);
        case SERVER_CRASH_HALFWAY, SERVER_CRASH_AFTER -> canStrike(server, fault);
        case FAILED_SYNC -> false;
      };
    }

    private void inject(Injector period, Strike strike) {
      switch (strike.fault()) {
        case LOST_REQUEST -> period.reset(strike, connection, "before the request arrives");
        case LOST_REPLY ->
            period.reset(
                strike,
                connection,
                "between a " + (hasCommitted ? "commit" : "request") + " and its reply");
        case LATE_REQUEST -> period.delay(strike, connection, "request");
        case LATE_REPLY -> period.delay(strike, connection, "reply");
        case STALLED_REPLY -> {
          period.stall(strike, connection);
          stalls.add(connection, simulation.queue().nowNanos());
        }
        case PARTITION -> period.partition(strike, connection);
        case CRASH_AFTER, PAUSE_AFTER -> stop(period, strike, connection.clientMachine());
        case CRASH_BEFORE, PAUSE_BEFORE -> {
          stop(period, strike, connection.clientMachine());
          endTurn();
        }
        case SERVER_CRASH_HALFWAY -> {
          stop(period, strike, connection.serverMachine());
          endTurn();
        }
        case SERVER_CRASH_AFTER ->
            connection.afterReply(() -> stop(period, strike, connection.serverMachine()));
        case FAILED_SYNC -> throw new IllegalArgumentException("a request is not a sync");
      }
    }
  }

  // -------------------------------------------------------------------------------- calls on dcore

  /// Called on the calling thread, before dcore has done anything.
  ///
  /// @return null if the call does not reach the store
  public @Nullable Call beforeCall(
      SimProcess machine, HandleCall call, HandleCall.@Nullable Outcome observer) {
    return switch (call.role()) {
      case LOCAL_READ, BUFFERED_WRITE, CONFLICT, ATTEMPT -> null;
      case READ, ACQUIRE -> new Call(machine, call, observer);
      case WRITE, TRANSACTION, RELEASE -> {
        Call write = new Call(machine, call, observer);
        var _ = write.inject(write.choose("begins", AT_CALL));
        yield write;
      }
    };
  }

  /// A call on dcore, which meets the faults of a database's statements and commits.
  public final class Call {
    private final SimProcess machine;
    private final HandleCall call;
    private final HandleCall.@Nullable Outcome observer;
    private final List<StackTraceElement> frames = frames();

    private Call(SimProcess machine, HandleCall call, HandleCall.@Nullable Outcome observer) {
      this.observer = observer;
      this.machine = machine;
      this.call = call;
    }

    /// Called between a blocking call's effect and its answer.
    ///
    /// @throws Exception if the answer is lost
    public void afterReturn() throws Exception {
      Exception lost = inject(choose("commits", faultsAfter()));
      if (lost != null) {
        throw lost;
      }
    }

    /// Returns the future for the caller of an asynchronous call. It is a new one only if a fault
    /// awaits the answer, because a new one cannot withdraw the call.
    public CompletableFuture<?> afterStart(CompletableFuture<?> future) {
      // A delay would hold up the thread that completes the future, which is one of dcore's.
      Strike strike =
          choose("commits", faultsAfter().stream().filter(it -> it != LATE_REPLY).toList());
      return strike == null
          ? future
          : future.thenApply(
              result -> {
                Exception lost = inject(strike);
                if (lost != null) {
                  throw new CompletionException(lost);
                }
                return result;
              });
    }

    private List<AimedFault> faultsAfter() {
      return switch (call.role()) {
        case RELEASE -> List.of();
        case READ -> List.of(PAUSE_AFTER, LATE_REPLY);
        case ACQUIRE -> List.of(CRASH_AFTER, PAUSE_AFTER, PARTITION, LATE_REPLY);
        default -> List.of(CRASH_AFTER, PAUSE_AFTER, PARTITION, LOST_REPLY, LATE_REPLY);
      };
    }

    /// @param verb what the caller does to a transaction
    private @Nullable Strike choose(String verb, List<AimedFault> candidates) {
      boolean isTransaction = call.role() == HandleCall.Role.TRANSACTION;
      String action = Places.role(machine.name()) + " " + (isTransaction ? verb : "calls");
      Place place = places.of(action, isTransaction ? "a transaction" : call.method(), "", frames);
      var kind = new Tuning.Call(false, call.role() == HandleCall.Role.READ, false, true, false);
      Injector period = injector;
      for (AimedFault fault : candidates) {
        Strike strike =
            period != null && isPossible(period, fault)
                ? selection.visit(place, fault, Tuning.importance(fault, kind), period)
                : null;
        if (strike != null) {
          return strike;
        }
      }
      return null;
    }

    private boolean isPossible(Injector period, AimedFault fault) {
      return period.allows(fault)
          && canStrike(machine.index(), fault)
          && (fault != PARTITION || network.processCount() > 1);
    }

    /// Returns the exception for the caller, if the answer is lost.
    private @Nullable Exception inject(@Nullable Strike strike) {
      Injector period = injector;
      if (strike == null || period == null || !isPossible(period, strike.fault())) {
        return null;
      } else if (observer != null) {
        observer.onAimedAt();
      }
      switch (strike.fault()) {
        case LOST_REPLY -> {
          return period.loseAnswer(strike, machine, call.handle());
        }
        case LATE_REQUEST -> period.delay(strike, machine, "call");
        case LATE_REPLY -> period.delay(strike, machine, "answer");
        case PARTITION -> period.partition(strike, machine.index());
        default -> {
          stop(period, strike, machine.index());
          endTurn();
        }
      }
      return null;
    }
  }

  // -------------------------------------------------------------------------------------- machines

  private boolean canStrike(int machine, AimedFault fault) {
    if (!network.isProcessMachine(machine)) {
      return false;
    }
    SimProcess process = simulation.processes().get(machine);
    return process.running()
        && !process.paused()
        && (process.restartable() || fault.family != AimedFault.Family.CRASH);
  }

  /// Crashes or pauses a machine when the running thread's turn ends.
  private void stop(Injector period, Strike strike, int machine) {
    SimProcess victim = simulation.processes().get(machine);
    if (strike.fault().family == AimedFault.Family.CRASH) {
      period.crash(strike, victim, usesDisk(victim.name()));
    } else {
      period.pause(strike, victim);
    }
  }

  /// Keeps the running thread from getting past the place before the fault strikes its process.
  private static void endTurn() {
    Carrier carrier = Carrier.current();
    boolean _ = carrier != null && carrier.delay(1, true);
  }

  private static List<StackTraceElement> frames() {
    return OwnFrames.innermost(Places.FRAMES);
  }
}
