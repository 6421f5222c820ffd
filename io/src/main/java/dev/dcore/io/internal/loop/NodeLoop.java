package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.disk.DirectoryLock;
import dev.dcore.io.internal.net.Encryption;
import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.net.Mismatch;
import dev.dcore.io.internal.net.NodeTransport;
import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.io.internal.platform.NodeDisk;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.io.internal.retry.LocalWait;
import dev.dcore.io.internal.retry.Uninterruptibly;
import dev.dcore.io.internal.security.AesGcm;
import dev.dcore.io.internal.security.LoopbackKey;
import dev.dcore.io.internal.security.SystemEntropy;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.io.runtime.Faults;
import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.node.NodeRuntime;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.ports.Outlet;
import dev.dcore.kernel.internal.ports.Ports;
import dev.dcore.kernel.internal.ports.RuntimeInput;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.wire.Seals;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateFailed;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one node. An event loop waits for packets, disk completions, timer wake-ups and commands,
/// and passes each of them to the node's [NodeRuntime]. Processing one input is called a *step*.
/// The runtime reports results to a listener called the *outlet*, and trace events to the tracer.
/// Both are called on the loop.
///
/// Thread-safe.
public final class NodeLoop implements AutoCloseable {
  /// Maximum number of commands that may wait for the loop; further ones are rejected. It is high
  /// enough for a program that runs one virtual thread per request.
  public static final int COMMANDS_MAX = 1 << 18;

  /// How long [#close] waits for a stalled disk.
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(10);

  /// How long a failed node keeps its streams open, so that its last callers can read the reason.
  private static final Duration CLOSE_DELAY = Duration.ofMillis(100);

  /// Maximum number of retries for reporting a fatal failure to the outlet. The attempts are
  /// [#CLOSE_DELAY] apart. Reporting can itself fail if the node has run out of memory.
  private static final int REPORTS_MAX = 50;

  private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);

  /// The settings with which a node starts.
  ///
  /// @param cluster the cluster's label, which keeps nodes of different clusters apart
  /// @param name the node's name, unique in its cluster
  /// @param seeds the addresses through which the node joins. Without any, it bootstraps a new
  ///   cluster, unless its data directory shows that it already belongs to one
  /// @param transport the transport, which must be the same on all members
  /// @param credentials the directory of the node's certificate, or null if it has none
  /// @param loopbackKey the key of a node without credentials, or null for an unencrypted node
  /// @param protection how strictly the node requires encryption, if it has either
  /// @param bind the address to listen on. Port 0 reuses the previous port if that is free, and
  ///   otherwise picks a free one
  /// @param advertise the address at which others reach the node, or null for the bound address
  /// @param dataDirectory the directory for the node's files. It is created if necessary, and only
  ///   one node can use it at a time
  /// @param group the consensus group that the node belongs to, or null for none
  /// @param coordinator the coordinator that the other members must use too, or empty for any
  /// @param state where the replica keeps its state
  /// @param services the node's additional services
  /// @param tracer the listener for trace events, which is called on the loop
  /// @param outlet the listener for results, which is called on the loop. It receives nothing after
  ///   a [Delivery.Failed]
  public record Options(
      String cluster,
      String name,
      Metadata metadata,
      SeedSources seeds,
      SwimConfig swim,
      TransportKind transport,
      @Nullable Path credentials,
      @Nullable LoopbackKey loopbackKey,
      Protection protection,
      InetSocketAddress bind,
      @Nullable Address advertise,
      Path dataDirectory,
      @Nullable GroupConfig group,
      String coordinator,
      StateKind state,
      List<Service.Factory> services,
      Tracer tracer,
      Outlet outlet) {}

  private final Platform platform = Platform.current();
  private final Options options;
  private final Address address;
  private final Loop thread;
  private final NodeTransport transport;
  private final CountedTransport countingTransport;
  private final NodeDisk disk;
  private final @Nullable Faults faults;
  private final @Nullable FaultyDisk faultyDisk;
  private final TimedDisk timedDisk;
  private final LoopAlarm alarm;
  private final @Nullable NodeSecurity security;
  private final Refused refused;
  private final Rejection rejection;
  private final DirectoryLock lock;
  private final NodeRuntime runtime;
  private final ClientMemory.StateGauge storeSize = platform.clientMemory().stateGauge();
  private final CommandQueue commands;
  private final AtomicBoolean closing = new AtomicBoolean();
  private final CountDownLatch closed = new CountDownLatch(1);
  // Confined to the loop.
  private @Nullable SeedWatch seedWatch;
  private long lastNanos;
  private boolean stepping;
  private boolean turnEndQueued;
  private boolean failed;

  /// The bug that stopped the node. Reset to null once it has been reported to the outlet.
  private @Nullable Throwable unreportedBug;

  private volatile boolean stopped;

  private NodeLoop(
      Options options,
      DirectoryLock lock,
      Loop thread,
      NodeTransport bound,
      OrderedBytes state,
      Duration reloadPeriod,
      @Nullable Faults faults)
      throws IOException {
    this.options = options;
    this.refused = new Refused(options.tracer());
    this.lock = lock;
    this.thread = thread;
    this.commands = new CommandQueue(thread, this::step);
    this.faults = faults;
    this.address = options.advertise() != null ? options.advertise() : bound.local();
    this.disk = platform.disk(options.name(), options.dataDirectory(), state, this::onCompleted);
    this.alarm = new LoopAlarm(thread, () -> step(new RuntimeInput.Woken()));
    SystemEntropy entropy = new SystemEntropy();
    if (faults == null) {
      this.transport = bound;
      this.faultyDisk = null;
    } else {
      faults.setLoop(thread);
      this.transport = new FaultyTransport(bound, faults, thread, entropy.nextLong());
      this.faultyDisk =
          new FaultyDisk(
              disk.port(),
              options.dataDirectory(),
              faults,
              thread,
              event -> step(new RuntimeInput.Storage(event)));
    }
    this.rejection =
        new Rejection(options.outlet()::deliver, options.loopbackKey(), this::giveUpJoining);
    this.countingTransport = new CountedTransport(transport);
    this.timedDisk = new TimedDisk(faultyDisk == null ? disk.port() : faultyDisk, refused);
    Path credentials = options.credentials();
    this.security =
        credentials == null
            ? null
            : new NodeSecurity(
                credentials, options, transport, thread, entropy.nextLong(), reloadPeriod);
    List<Service.Factory> services = new ArrayList<>(options.services());
    if (security != null) {
      services.addFirst(security.sharing());
    }
    this.runtime =
        new NodeRuntime(
            new NodeConfig(
                options.cluster(),
                options.swim(),
                new Swim.Settings(
                    options.name(),
                    address,
                    options.metadata(),
                    options.seeds().literals(),
                    options.seeds().isDynamic(),
                    ProtocolRange.OURS,
                    options.coordinator()),
                options.group()),
            new Ports(
                countingTransport,
                security == null ? sealsWithoutCredentials(entropy) : security.seals(),
                timedDisk,
                state,
                alarm,
                entropy,
                refused,
                this::deliver),
            Choices.seeded(entropy.nextLong(), options.name()),
            services);
  }

  private Seals sealsWithoutCredentials(SystemEntropy entropy) {
    LoopbackKey key = options.loopbackKey();
    if (key == null) {
      return Seals.none();
    }
    Seals seals = new Seals(new AesGcm(), entropy.nextLong());
    seals.use(key.keyring(options.protection()));
    return seals;
  }

  /// Starts a node and returns immediately. Further progress is reported to the outlet.
  ///
  /// @param faults the faults to inject into its transport and disk, or null for none
  /// @throws StartFailed if the node cannot start. All resources are released, and if the port is
  ///   in use, no directory is created
  public static NodeLoop start(Options options, @Nullable Faults faults) throws StartFailed {
    return start(options, NodeSecurity.RELOAD_PERIOD, faults);
  }

  /// Starts a node that reloads its credentials every `reloadPeriod`.
  static NodeLoop start(Options options, Duration reloadPeriod, @Nullable Faults faults)
      throws StartFailed {
    requireUsable(options);
    DirectoryLock lock = null;
    Loop thread = null;
    OrderedBytes state = null;
    try {
      thread = Platform.current().loop(options.name());
      // Bind an explicit port first, so that no files are created if it is in use.
      boolean hasExplicitPort = options.bind().getPort() != 0;
      NodeTransport transport =
          hasExplicitPort
              ? Platform.current().bind(options.transport().binder(), thread, options.bind())
              : null;
      lock = DirectoryLock.acquire(options.dataDirectory());
      // Refuse a directory whose data was written by a different state machine.
      KeptMachine.require(options.dataDirectory(), options.group());
      if (transport == null) {
        transport =
            PortFile.bind(
                options.transport().binder(), thread, options.bind(), options.dataDirectory());
      }
      state = options.state().open(options.dataDirectory());
      NodeLoop node = new NodeLoop(options, lock, thread, transport, state, reloadPeriod, faults);
      thread.later(node::begin);
      lock = null;
      thread = null;
      state = null;
      return node;
    } catch (IOException | IllegalArgumentException e) {
      throw new StartFailed(String.valueOf(e.getMessage()), e);
    } catch (StateFailed e) {
      throw new StartFailed(describe(options, e), e);
    } finally {
      if (state != null) {
        state.close();
      }
      cleanUpFailedStart(thread, lock);
    }
  }

  public StateKind state() {
    return options.state();
  }

  /// The address at which others reach this node.
  public Address address() {
    return address;
  }

  /// Returns how many frames and streams this node has rejected, by reason.
  public SortedMap<String, Long> refused() {
    return refused.counts();
  }

  /// Returns how many messages this node has sent and received.
  public Traffic traffic() {
    return countingTransport.traffic();
  }

  /// Returns the current time in nanoseconds, on the clock that this node uses for its timestamps.
  public long nowNanos() {
    return platform.uptimeNanos();
  }

  /// Queues a command for the node.
  ///
  /// @return false if the node has stopped, or if [#COMMANDS_MAX] commands are waiting and this one
  ///   has no priority
  public boolean submit(Command command) {
    return queue(
        new RuntimeInput.Asked(Upkeep.hasPriority() ? new Command.Prioritize(command) : command));
  }

  /// Queues a request to one of the node's services.
  ///
  /// @return false if the request is rejected, for the same reasons as in [#submit]
  public boolean consult(RuntimeInput.Consulted question) {
    return queue(question);
  }

  private boolean queue(RuntimeInput input) {
    if (isStopped()) {
      return false;
    }
    return Upkeep.hasPriority()
        ? thread.later(() -> step(input))
        : commands.size() < COMMANDS_MAX && commands.add(input);
  }

  /// Whether the node has permanently stopped accepting commands.
  public boolean isStopped() {
    return stopped || closing.get();
  }

  /// Stops the node as a crash would: no member is notified. When this returns, the node's threads,
  /// port and directory are released. If it is called on the loop, for example from the outlet, it
  /// does not wait.
  @Override
  public void close() {
    beginClose();
    if (!thread.inLoop()) {
      awaitClosed();
    }
  }

  private void begin() {
    thread.onFailure(this::onLoopFailed);
    transport.open(address, event -> step(new RuntimeInput.Network(event)), new RefusedStreams());
    LoopbackKey key = options.loopbackKey();
    if (key != null) {
      transport.protect(
          new Encryption(
              key.tls(options.cluster()),
              options.protection(),
              _ -> CompletableFuture.failedFuture(new IOException("the node has no CA")),
              /* skipsOwnProcess= */ true));
    }
    if (security == null) {
      Thread.startVirtualThread(() -> LocalMembers.clear(transport.local().port()));
    } else {
      security.start(
          transport.local().port(),
          question -> step(new RuntimeInput.Consulted(0, question, _ -> {})));
    }
    step(new RuntimeInput.Start());
    if (!stopped) {
      seedWatch =
          SeedWatch.start(
              options.name(), options.seeds(), InetAddress::getAllByName, this::onSeeds);
    }
  }

  private void giveUpJoining(String reason) {
    thread.later(
        () -> {
          if (rejection.isJoining() && !isStopped()) {
            LOG.error("Node {} stopped: {}", options.name(), reason);
            deliver(new Delivery.Failed(reason));
            stop();
          }
        });
  }

  private final class RefusedStreams implements NodeTransport.Refusals {
    @Override
    public void refused(Address peer, String reason) {
      refused.trace(platform.uptimeNanos(), new RuntimeTrace.FrameDropped(peer.toString(), reason));
    }

    @Override
    public void mismatched(Address peer, Mismatch.Kind kind, String reason) {
      rejection.onMismatch(peer, kind, reason);
    }
  }

  /// Returns a TLS server engine that presents the node's current certificate.
  ///
  /// @throws IllegalStateException if the node has no credentials
  public SSLEngine server() {
    return tls().server();
  }

  /// Returns a snapshot of the node's current certificate and revocations. A new object replaces it
  /// when they change.
  ///
  /// @throws IllegalStateException if the node has no credentials
  public Tls tls() {
    return security().current();
  }

  private NodeSecurity security() {
    NodeSecurity nodeSecurity = security;
    if (nodeSecurity == null) {
      throw new IllegalStateException("the node has no credentials");
    }
    return nodeSecurity;
  }

  /// Reloads the node's credentials from their files.
  ///
  /// @return a future that completes with an empty string on success, or with the reason why the
  ///   credentials cannot be used. It never completes if the node has stopped
  public CompletableFuture<String> reloadCredentials() {
    return security().reload().handle((_, failure) -> failureText(failure));
  }

  /// Returns a future that completes with an empty string once the node's current secrets are on
  /// disk, or with an error message if saving them failed.
  public CompletableFuture<String> secretsSaved() {
    return security().saved().handle((_, failure) -> failureText(failure));
  }

  /// Returns a failure's message, or an empty string for no failure.
  private static String failureText(@Nullable Throwable failure) {
    return switch (failure) {
      case null -> "";
      case CompletionException wrapped -> failureText(wrapped.getCause());
      case UncheckedIOException wrapped -> failureText(wrapped.getCause());
      default -> String.valueOf(failure.getMessage());
    };
  }

  /// Returns the last peer that rejected this node's certificate. The result is cleared when a
  /// stream frame arrives from any member.
  public Optional<Address> rejectedBy() {
    return rejection.rejectedBy();
  }

  /// Sets the handler for certificate requests from joining nodes (see `Enrolment`).
  public void enrol(Function<byte[], CompletableFuture<byte[]>> handler) {
    security().enrol(handler);
  }

  /// Changes how strictly a node with credentials requires encryption.
  public void protect(Protection protection) {
    NodeSecurity nodeSecurity = security();
    thread.later(() -> nodeSecurity.protect(protection));
  }

  /// Passes newly discovered seeds to the node. Called on the [SeedWatch]'s thread.
  private void onSeeds(SeedWatch.Found found) {
    Command command = new Command.UseSeeds(found.seeds(), found.trouble());
    thread.later(() -> step(new RuntimeInput.Asked(command)));
  }

  /// Processes an input, and queues the end of the *turn*. A turn is a batch of all inputs that are
  /// already waiting; the runtime flushes its output at the end.
  private void step(RuntimeInput input) {
    if (input instanceof RuntimeInput.Network(TransportEvent event)) {
      countingTransport.received(event);
      rejection.onNetwork(event);
    } else if (input instanceof RuntimeInput.Storage(DiskEvent event)) {
      timedDisk.completed(event);
    }
    stepRuntime(input);
    if (!turnEndQueued && !stopped) {
      turnEndQueued = thread.later(this::endTurn);
    }
  }

  private void endTurn() {
    turnEndQueued = false;
    stepRuntime(new RuntimeInput.TurnEnded());
    options.outlet().flush();
    if (!stopped) {
      storeSize.set(
          options.state().inMemory()
              ? runtime.storeBytes()
              : MemoryBudget.HISTORY_PER_COMMAND_BYTES_MAX);
    }
  }

  private void stepRuntime(RuntimeInput input) {
    if (stopped) {
      return;
    }
    if (stepping) {
      onBug(new IllegalStateException("steps must not be nested"));
      return;
    }
    stepping = true;
    try {
      lastNanos = Math.max(lastNanos, platform.uptimeNanos());
      runtime.step(lastNanos, input);
    } catch (Throwable bug) {
      onBug(bug);
    } finally {
      stepping = false;
    }
    if (failed) {
      stop();
    }
  }

  /// Passes a disk completion from a disk thread to the loop. If a sync is about to follow, the
  /// loop is not woken, because the node has nothing to do until the sync completes.
  private void onCompleted(DiskEvent event) {
    try {
      thread.later(() -> onDiskEvent(event), !disk.syncFollows());
    } catch (Error e) {
      // The completion could not be queued. Stop the node, which would otherwise wait for it
      // forever.
      thread.later(() -> onLoopFailed(e));
      throw e;
    }
  }

  private void onDiskEvent(DiskEvent event) {
    if (faultyDisk == null) {
      step(new RuntimeInput.Storage(event));
    } else {
      faultyDisk.completed(event);
    }
  }

  private void deliver(Delivery delivery) {
    failed |= delivery instanceof Delivery.Failed;
    if (delivery instanceof Delivery.PhaseChanged changed) {
      rejection.onPhase(changed.phase());
    }
    if (faults != null && delivery instanceof Delivery.MemberChanged(MemberEvent event)) {
      faults.onMemberEvent(event);
    }
    if (delivery instanceof Delivery.MemberChanged(MemberEvent event)
        && event.kind() == MemberEvent.Kind.JOINED) {
      warnOfUnreachable(event.member());
    }
    options.outlet().deliver(delivery);
  }

  /// Logs a warning if the transport can never reach a member, for example an IPv6 member from an
  /// IPv4 socket. This node will keep declaring that member dead, and the warning explains why.
  private void warnOfUnreachable(Member member) {
    try {
      transport.checkReachable(member.address());
    } catch (NoRouteToHostException e) {
      if (member.address().equals(address)) {
        LOG.warn("This node advertises the address {}, but {}", address, e.getMessage());
      } else {
        LOG.warn(
            "The member {} at {} cannot be reached: {}",
            member.name(),
            member.address(),
            e.getMessage());
      }
    }
  }

  /// Handles a broken invariant or any other bug in the node or its outlet. The node's state can no
  /// longer be trusted, so it stops.
  private void onBug(Throwable bug) {
    if (!failed) {
      unreportedBug = bug;
    }
    failed = true;
    try {
      String reason = describe(bug);
      LOG.error("Node {} {}", options.name(), reason, bug);
      options.tracer().trace(lastNanos, new RuntimeTrace.Halted(reason));
    } catch (OutOfMemoryError _) {
      // Notifying the outlet matters more than logging.
    } catch (RuntimeException e) {
      LOG.error("The tracer of node {} failed when the node stopped", options.name(), e);
    } finally {
      report();
    }
  }

  /// Handles an error on the loop outside a step, or the death of the loop itself.
  private void onLoopFailed(Throwable bug) {
    if (!isStopped()) {
      onBug(bug);
      stop();
    }
  }

  private String describe(Throwable bug) {
    return switch (bug) {
      case StateFailed lost -> describe(options, lost);
      case OutOfMemoryError _ -> "ran out of memory: give it more, or use --state rocksdb";
      default -> "stopped by a bug" + culprit(bug) + ": " + bug;
    };
  }

  /// Names the user's method, such as a storage engine's, that the node called when it failed.
  static String culprit(Throwable bug) {
    return Stream.of(bug.getStackTrace())
        .takeWhile(frame -> !frame.getClassName().startsWith("dev.dcore."))
        .filter(frame -> !frame.getClassName().matches("(java|jdk|sun)\\..*"))
        .reduce((_, caller) -> caller)
        .map(frame -> " in " + frame.getClassName() + "." + frame.getMethodName())
        .orElse("");
  }

  private void report() {
    Throwable bug = unreportedBug;
    try {
      if (bug != null) {
        options.outlet().deliver(new Delivery.Failed(describe(bug)), bug);
      }
      unreportedBug = null;
    } catch (OutOfMemoryError _) {
      // Retried by closeSoon.
    } catch (RuntimeException e) {
      unreportedBug = null;
      LOG.error("The listener of node {} failed when the node stopped", options.name(), e);
    }
  }

  private static String describe(Options options, StateFailed state) {
    Path stateDirectory = options.dataDirectory().resolve(OrderedBytes.DIRECTORY);
    return ("the state on its disk failed (%s): if the disk is full, free some space and start the"
            + " node again; if the state is damaged and others share the store, delete %s and start"
            + " the node again with --state %s; otherwise restore a backup")
        .formatted(state.getMessage(), stateDirectory, options.state().name());
  }

  private void stop() {
    stopped = true;
    closeSoon(REPORTS_MAX);
  }

  private void closeSoon(int reportsLeft) {
    try {
      thread.after(
          CLOSE_DELAY,
          () -> {
            report();
            if (unreportedBug == null || reportsLeft == 0) {
              beginClose();
            } else {
              closeSoon(reportsLeft - 1);
            }
          });
    } catch (RejectedExecutionException _) {
      if (closing.compareAndSet(false, true)) {
        closeAll(); // The loop is dead, so close directly on its thread.
      }
    }
  }

  private void beginClose() {
    if (closing.compareAndSet(false, true)) {
      if (faults != null) {
        faults.heal(); // A paused loop would not end.
      }
      thread.later(this::closeAll);
      thread.stop();
    }
  }

  /// The last task of the loop.
  private void closeAll() {
    stopped = true;
    alarm.wakeAt(Long.MAX_VALUE);
    if (seedWatch != null) {
      seedWatch.close();
    }
    if (security != null) {
      security.close();
    }
    transport.close();
    storeSize.close();
    // Release the lock last, because the directory is in use until all operations have completed.
    disk.close(
        () -> {
          lock.release();
          closed.countDown();
        });
  }

  private void awaitClosed() {
    boolean released =
        Uninterruptibly.await(
            () ->
                thread.awaitStopped()
                    && LocalWait.await(closed::await, CLOSE_WAIT)
                    && disk.awaitClosed(CLOSE_WAIT));
    if (!released) {
      LOG.warn(
          "Node {} stopped, but its disk is still busy; its directory stays locked until "
              + "the disk has finished",
          options.name());
    }
  }

  private static void requireUsable(Options options) throws StartFailed {
    if (options.bind().isUnresolved()) {
      throw new StartFailed(
          "the host name " + options.bind().getHostString() + " to listen on cannot be resolved",
          null);
    }
    if (options.advertise() == null && options.bind().getAddress().isAnyLocalAddress()) {
      throw new StartFailed(
          "a node that listens on every address must advertise the one that other nodes "
              + "should use: set advertise",
          null);
    }
  }

  private static void cleanUpFailedStart(@Nullable Loop thread, @Nullable DirectoryLock lock) {
    try {
      if (thread != null) {
        thread.stop();
        boolean _ = Uninterruptibly.await(thread::awaitStopped);
      }
    } finally {
      if (lock != null) {
        lock.release();
      }
    }
  }
}
