package dev.dcore.io.runtime;

import dev.dcore.io.identity.SystemEntropy;
import dev.dcore.io.identity.Tls;
import dev.dcore.io.persistence.DirectoryLock;
import dev.dcore.io.platform.ClientMemory;
import dev.dcore.io.platform.NodeDisk;
import dev.dcore.io.platform.Platform;
import dev.dcore.io.retry.Uninterruptibly;
import dev.dcore.io.transport.Loop;
import dev.dcore.io.transport.Mismatch;
import dev.dcore.io.transport.NodeTransport;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.cluster.swim.Swim;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.memory.MemoryBudget;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.kernel.node.NodeRuntime;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateFailed;
import dev.dcore.kernel.runtime.Command;
import dev.dcore.kernel.runtime.Delivery;
import dev.dcore.kernel.runtime.GroupConfig;
import dev.dcore.kernel.runtime.NodeConfig;
import dev.dcore.kernel.runtime.Outlet;
import dev.dcore.kernel.runtime.Ports;
import dev.dcore.kernel.runtime.RuntimeInput;
import dev.dcore.kernel.runtime.RuntimeTrace;
import dev.dcore.kernel.secrets.Protection;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.Seals;
import dev.dcore.kernel.transport.TransportEvent;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One node: a thread that waits for packets, completed writes, an alarm and commands, and steps
/// the node's [NodeRuntime] with each.
///
/// Its methods are safe for use by several threads. Tracer and outlet are called on the loop.
@Internal
public final class NodeLoop implements AutoCloseable {
  /// Commands that wait for the loop: more than a program has that runs a virtual thread for each
  /// of its own requests. Further ones are refused.
  public static final int COMMANDS_MAX = 1 << 18;

  /// Time that [#close] waits for a disk that stalls.
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(10);

  /// Time for which the streams of a node that stops by itself stay open: so its last callers read
  /// the reason before they see the stream end.
  private static final Duration LAST_WORDS = Duration.ofMillis(100);

  /// A node that has run out of memory may lack the memory to say so. It tries again this often,
  /// with [#LAST_WORDS] in between.
  private static final int REPORTS_MAX = 50;

  private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);

  /// The settings with which a node starts.
  ///
  /// @param cluster the label that keeps two clusters apart
  /// @param name unique in its cluster
  /// @param seeds the addresses that it asks to join; none begins a cluster, unless the directory
  ///   remembers one
  /// @param transport the same for all members
  /// @param credentials the directory of its certificate, or null for a node without
  /// @param protection how far it insists on encryption, if it has credentials
  /// @param bind where it listens; port 0 takes the one of the last start if it is free, and else
  ///   any that is
  /// @param advertise where others reach it, or null when that is where it listens
  /// @param dataDirectory made if there is none; one node at a time
  /// @param group the consensus group that it belongs to, or null for none
  /// @param state where the replica's state is ([StateKind])
  /// @param services the node's further services
  /// @param tracer called on the loop
  /// @param outlet called on the loop; [Delivery.Failed] is its last
  public record Options(
      String cluster,
      String name,
      Metadata metadata,
      SeedSources seeds,
      SwimConfig swim,
      TransportKind transport,
      @Nullable Path credentials,
      Protection protection,
      InetSocketAddress bind,
      @Nullable Address advertise,
      Path dataDirectory,
      @Nullable GroupConfig group,
      StateKind state,
      List<Service.Factory> services,
      Tracer tracer,
      Outlet outlet) {}

  private final Platform platform = Platform.current();
  private final Options options;
  private final Address address;
  private final Loop thread;
  private final NodeTransport transport;
  private final CountedTransport counted;
  private final NodeDisk disk;
  private final @Nullable Faults faults;
  private final @Nullable FaultyDisk faultyDisk;
  private final TimedDisk timed;
  private final LoopAlarm alarm;
  private final @Nullable NodeSecurity security;
  private final Refused refused;
  private final Rejection rejection;
  private final DirectoryLock lock;
  private final NodeRuntime runtime;
  private final ClientMemory.StateGauge storeSize = platform.clientMemory().stateGauge();
  private final AtomicInteger commands = new AtomicInteger();
  private final AtomicBoolean closing = new AtomicBoolean();
  private final CountDownLatch closed = new CountDownLatch(1);
  // Confined to the loop.
  private @Nullable SeedWatch seedWatch;
  private long lastNanos;
  private boolean stepping;
  private boolean turnEnds;
  private boolean failed;

  /// The bug that has stopped the node, until the outlet has been told.
  private @Nullable Throwable unreported;

  private volatile boolean stopped;

  private NodeLoop(
      Options options,
      DirectoryLock lock,
      Loop thread,
      NodeTransport bound,
      OrderedBytes state,
      Duration lookPeriod,
      @Nullable Faults faults)
      throws IOException {
    this.options = options;
    this.refused = new Refused(options.tracer());
    this.lock = lock;
    this.thread = thread;
    this.faults = faults;
    this.address = options.advertise() != null ? options.advertise() : bound.local();
    this.disk = platform.disk(options.name(), options.dataDirectory(), state, this::onCompleted);
    this.alarm = new LoopAlarm(thread, () -> step(new RuntimeInput.Woken()));
    SystemEntropy entropy = new SystemEntropy();
    if (faults == null) {
      this.transport = bound;
      this.faultyDisk = null;
    } else {
      faults.drive(thread);
      this.transport = new FaultyTransport(bound, faults, thread, entropy.nextLong());
      this.faultyDisk =
          new FaultyDisk(
              disk.port(),
              options.dataDirectory(),
              faults,
              thread,
              event -> step(new RuntimeInput.Storage(event)));
    }
    this.rejection = new Rejection(options.outlet()::deliver);
    this.counted = new CountedTransport(transport);
    this.timed = new TimedDisk(faultyDisk == null ? disk.port() : faultyDisk, refused);
    Path credentials = options.credentials();
    this.security =
        credentials == null
            ? null
            : new NodeSecurity(
                credentials, options, transport, thread, entropy.nextLong(), lookPeriod);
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
                    options.seeds().moving(),
                    ProtocolRange.OURS),
                options.group()),
            new Ports(
                counted,
                security == null ? Seals.none() : security.seals(),
                timed,
                state,
                alarm,
                entropy,
                refused,
                this::deliver),
            Choices.seeded(entropy.nextLong(), options.name()),
            services);
  }

  /// Starts a node and returns immediately. Further progress is reported to the outlet.
  ///
  /// @param faults that its ports make, or null for none
  /// @throws StartFailed when it cannot even begin; nothing is left behind, and of a port in use no
  ///   directory either
  public static NodeLoop start(Options options, @Nullable Faults faults) throws StartFailed {
    return start(options, NodeSecurity.LOOK_PERIOD, faults);
  }

  /// @param lookPeriod time after which changed certificates count
  static NodeLoop start(Options options, Duration lookPeriod, @Nullable Faults faults)
      throws StartFailed {
    requireUsable(options);
    DirectoryLock lock = null;
    Loop thread = null;
    OrderedBytes state = null;
    try {
      thread = Platform.current().loop(options.name());
      // A port that the user chose can be in use: that is known before anything is made.
      boolean chosen = options.bind().getPort() != 0;
      NodeTransport transport =
          chosen
              ? Platform.current().bind(options.transport().binder(), thread, options.bind())
              : null;
      lock = DirectoryLock.acquire(options.dataDirectory());
      KeptMachine.require(options.dataDirectory(), options.group());
      if (transport == null) {
        transport =
            PortFile.bind(
                options.transport().binder(), thread, options.bind(), options.dataDirectory());
      }
      state = options.state().open(options.dataDirectory());
      NodeLoop node = new NodeLoop(options, lock, thread, transport, state, lookPeriod, faults);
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
      undo(thread, lock);
    }
  }

  public StateKind state() {
    return options.state();
  }

  /// The address at which others reach this node.
  public Address address() {
    return address;
  }

  /// Numbers of frames and streams of others that this node refused, by reason.
  public SortedMap<String, Long> refused() {
    return refused.counts();
  }

  /// Numbers of messages that this node sent and received.
  public Traffic traffic() {
    return counted.traffic();
  }

  /// The clock of all that this node says, in nanoseconds.
  public long nowNanos() {
    return platform.uptimeNanos();
  }

  /// Gives the node a command.
  ///
  /// @return whether it was taken: not after the node has stopped, nor above [#COMMANDS_MAX]
  public boolean submit(Command command) {
    return queue(new RuntimeInput.Asked(command));
  }

  /// Asks a service of the node.
  ///
  /// @return as [#submit]
  public boolean consult(RuntimeInput.Consulted question) {
    return queue(question);
  }

  private boolean queue(RuntimeInput input) {
    if (isStopped() || commands.incrementAndGet() > COMMANDS_MAX) {
      commands.decrementAndGet();
      return false;
    }
    return thread.later(
        () -> {
          commands.decrementAndGet();
          step(input);
        });
  }

  /// Whether it takes no command any more, whatever room there is.
  public boolean isStopped() {
    return stopped || closing.get();
  }

  /// Stops the node as a crash would: no member is notified. When it returns, its threads, its port
  /// and its directory are free. Called on the loop, as from an outlet, it does not wait.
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
    if (security == null) {
      Thread.startVirtualThread(() -> LocalMembers.replace(transport.local().port()));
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

  /// The server's end of a TLS connection that shows the node's certificate of now.
  ///
  /// @throws IllegalStateException when the node has no credentials
  public SSLEngine server() {
    return tls().server();
  }

  /// The node's certificate and the revocations of now. Another object replaces it when they
  /// change.
  ///
  /// @throws IllegalStateException when the node has no credentials
  public Tls tls() {
    return security().current();
  }

  private NodeSecurity security() {
    NodeSecurity own = security;
    if (own == null) {
      throw new IllegalStateException("the node has no credentials");
    }
    return own;
  }

  /// Uses the files of the node's credentials as they are now.
  ///
  /// @return why they cannot be used, or empty; never completed for a node that has stopped
  public CompletableFuture<String> reloadCredentials() {
    return security().reload().handle((_, failure) -> failureText(failure));
  }

  /// @return why the secrets that the node has now are not on its disk, or empty once they are
  public CompletableFuture<String> secretsSaved() {
    return security().saved().handle((_, failure) -> failureText(failure));
  }

  /// The form in which these two released methods report a failure.
  private static String failureText(@Nullable Throwable failure) {
    return switch (failure) {
      case null -> "";
      case CompletionException wrapped -> failureText(wrapped.getCause());
      case UncheckedIOException wrapped -> failureText(wrapped.getCause());
      default -> String.valueOf(failure.getMessage());
    };
  }

  /// The last peer that refused this node's certificate, unless a member has sent a frame since.
  public Optional<Address> rejectedBy() {
    return rejection.by();
  }

  /// Answers machines that want to join and have no certificate (see `Enrolment`).
  public void enrol(Function<byte[], CompletableFuture<byte[]>> answers) {
    security().enrol(answers);
  }

  /// Changes how far a node with credentials insists on encryption.
  public void protect(Protection newer) {
    NodeSecurity own = security();
    thread.later(() -> own.protect(newer));
  }

  /// On the watch's thread.
  private void onSeeds(SeedWatch.Found found) {
    Command use = new Command.UseSeeds(found.seeds(), found.trouble());
    thread.later(() -> step(new RuntimeInput.Asked(use)));
  }

  /// Takes an input. What waits for the loop now is taken before the turn ends.
  private void step(RuntimeInput input) {
    if (input instanceof RuntimeInput.Network(TransportEvent event)) {
      counted.received(event);
      rejection.onNetwork(event);
    } else if (input instanceof RuntimeInput.Storage(DiskEvent event)) {
      timed.completed(event);
    }
    take(input);
    if (!turnEnds && !stopped) {
      turnEnds = thread.later(this::endTurn);
    }
  }

  private void endTurn() {
    turnEnds = false;
    take(new RuntimeInput.TurnEnded());
    options.outlet().flush();
    if (!stopped) {
      storeSize.set(
          options.state().inMemory()
              ? runtime.storeBytes()
              : MemoryBudget.HISTORY_PER_COMMAND_BYTES_MAX);
    }
  }

  private void take(RuntimeInput input) {
    if (stopped) {
      return;
    }
    if (stepping) {
      onBug(new IllegalStateException("a step within a step"));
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

  /// On a thread of the disk. A node needs a write only when it is synced.
  private void onCompleted(DiskEvent event) {
    try {
      thread.later(() -> stored(event), !disk.syncFollows());
    } catch (Error e) {
      // The node would wait for this completion forever.
      thread.later(() -> onLoopFailed(e));
      throw e;
    }
  }

  private void stored(DiskEvent event) {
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
      faults.learn(event);
    }
    if (delivery instanceof Delivery.MemberChanged(MemberEvent event)
        && event.kind() == MemberEvent.Kind.JOINED) {
      warnOfUnreachable(event.member());
    }
    options.outlet().deliver(delivery);
  }

  /// Else this node finds such a member dead again and again, and others that reach it do not.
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

  /// A broken invariant, or any other bug, here or in the embedder's outlet: what the node knows is
  /// no longer to be trusted, so it stops.
  private void onBug(Throwable bug) {
    if (!failed) {
      unreported = bug;
    }
    failed = true;
    try {
      String reason = describe(bug);
      LOG.error("Node {} {}", options.name(), reason, bug);
      options.tracer().trace(lastNanos, new RuntimeTrace.Halted(reason));
    } catch (OutOfMemoryError _) {
      // The outlet comes first.
    } catch (RuntimeException e) {
      LOG.error("The tracer of node {} failed when the node stopped", options.name(), e);
    } finally {
      report();
    }
  }

  /// An error outside a step, on the loop; or the end of the loop, which then runs nothing more.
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
      default -> "stopped by a bug: " + bug;
    };
  }

  private void report() {
    Throwable bug = unreported;
    try {
      if (bug != null) {
        options.outlet().deliver(new Delivery.Failed(describe(bug)), bug);
      }
      unreported = null;
    } catch (OutOfMemoryError _) {
      // It is tried again before the loop ends.
    } catch (RuntimeException e) {
      unreported = null;
      LOG.error("The listener of node {} failed when the node stopped", options.name(), e);
    }
  }

  private static String describe(Options options, StateFailed state) {
    Path stateDirectory = options.dataDirectory().resolve(OrderedBytes.DIRECTORY);
    return ("the state on its disk failed (%s): if the disk is full, free some space and start the"
            + " node again; if the state is damaged and others share the store, delete %s and start"
            + " the node again with --state %s; else restore a backup")
        .formatted(state.getMessage(), stateDirectory, options.state().name());
  }

  private void stop() {
    stopped = true;
    closeSoon(REPORTS_MAX);
  }

  private void closeSoon(int reportsLeft) {
    try {
      thread.after(
          LAST_WORDS,
          () -> {
            report();
            if (unreported == null || reportsLeft == 0) {
              beginClose();
            } else {
              closeSoon(reportsLeft - 1);
            }
          });
    } catch (RejectedExecutionException _) {
      if (closing.compareAndSet(false, true)) {
        closeAll(); // The loop has died, and this is its thread.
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
    // The lock is the last to go: while an operation is in flight, the directory is not free.
    disk.close(
        () -> {
          lock.release();
          closed.countDown();
        });
  }

  private void awaitClosed() {
    boolean free =
        Uninterruptibly.await(
            () ->
                thread.awaitStopped()
                    && closed.await(CLOSE_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                    && disk.awaitClosed(CLOSE_WAIT));
    if (!free) {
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

  private static void undo(@Nullable Loop thread, @Nullable DirectoryLock lock) {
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
