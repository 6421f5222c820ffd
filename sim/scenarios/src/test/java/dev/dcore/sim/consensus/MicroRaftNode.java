package dev.dcore.sim.consensus;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.time.EventQueue;
import dev.dcore.sim.transport.Endpoint;
import dev.dcore.sim.transport.SimNetwork;
import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.exception.IndeterminateStateException;
import io.microraft.exception.NotLeaderException;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.message.RaftMessage;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.report.RaftNodeReport;
import io.microraft.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One incarnation of a MicroRaft node in the simulator. Its tasks run sequentially in virtual
/// time, over the simulated network and disk. It reports its actions to our checkers as the trace
/// events of our own replica.
///
/// While a sync is pending the node runs nothing, as if it were blocked in that call. The task's
/// messages, answers and trace events are released after the sync, or lost if the node dies first.
final class MicroRaftNode implements Endpoint, RaftNodeExecutor, Transport {
  /// Snapshots are frequent enough that some are sent to followers.
  private static final RaftConfig CONFIG =
      RaftConfig.newBuilder()
          .setLeaderElectionTimeoutMillis(500)
          .setLeaderHeartbeatPeriodSecs(1)
          .setLeaderHeartbeatTimeoutSecs(2)
          .setCommitCountToTakeSnapshot(50)
          .setAppendEntriesRequestBatchSize(8)
          .setMaxPendingLogEntryCount(100)
          .build();

  private static final int READ_TICKET = 1;
  private static final int FILE_BYTES_MAX = 64 << 20;

  /// A query to the state machine. Queries are not replicated.
  record Question(byte[] query) {}

  /// The environment that all nodes of a run share.
  interface Surroundings {
    EventQueue queue();

    int size();

    /// Whether the stores really sync when asked to.
    boolean syncs();

    /// Stores a message and returns the number that represents it in a datagram.
    long hand(RaftMessage message);

    RaftMessage handed(long number);

    void trace(SimProcess process, TraceEvent event);

    void answered(SimProcess process, long ticket, GroupAnswer answer);

    /// Reports that the disk failed, so the node must stop.
    void failed(SimProcess process);

    /// Reports that the node holds entries it should have discarded, and must restart from disk.
    void keptStaleEntries(SimProcess process);

    void violate(String what);
  }

  private final SimProcess process;
  private final Surroundings surroundings;
  private final MicroRaftEndpoint self;
  private final dev.dcore.kernel.internal.wire.Transport network;
  private final Disk disk;
  private final Choice entropy;
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final Deque<Runnable> outbox = new ArrayDeque<>();
  private final Deque<RaftTrace.Committed> untold = new ArrayDeque<>();
  private final MicroRaftMachine machine;
  private @Nullable MicroRaftStore store;
  private @Nullable RaftNode node;
  private Role role = Role.FOLLOWER;
  private long term;
  private NodeId leader = NodeId.NONE;
  private boolean alive = true;
  private boolean paused;
  private boolean running;

  MicroRaftNode(SimProcess process, SimNetwork links, Choices choices, Surroundings surroundings) {
    this.process = process;
    this.surroundings = surroundings;
    this.self = new MicroRaftEndpoint(process.index() + 1);
    this.entropy = choices.choice("random");
    this.machine = new MicroRaftMachine(this::onApplied, this::onInstalled, surroundings::violate);
    this.network = links.open(this);
    this.disk = process.disk().open(this::onDisk);
    disk.read(READ_TICKET, MicroRaftStore.FILE, FILE_BYTES_MAX);
  }

  static NodeId id(@Nullable RaftEndpoint endpoint) {
    return endpoint == null ? NodeId.NONE : new NodeId(1, ((MicroRaftEndpoint) endpoint).number());
  }

  MicroRaftMachine machine() {
    return machine;
  }

  boolean leads() {
    return role == Role.LEADER;
  }

  boolean open() {
    return node != null;
  }

  void end() {
    alive = false;
  }

  /// The commits that have not been reported yet because a sync is pending.
  List<RaftTrace.Committed> untold() {
    return List.copyOf(untold);
  }

  void pause() {
    paused = true;
  }

  boolean paused() {
    return paused;
  }

  void resume() {
    paused = false;
    workSoon();
  }

  // ------------------------------------------------------------------------------------- lifecycle

  private void onDisk(DiskEvent event) {
    if (!alive) {
      return;
    }
    MicroRaftStore opened = store;
    if (opened == null) {
      switch (event) {
        case DiskEvent.Read(long _, byte[] bytes) -> begin(bytes);
        case DiskEvent.Failed _ -> surroundings.failed(process);
        default -> throw new AssertionError("nothing else was asked for");
      }
    } else if (opened.onDisk(event)) {
      workSoon();
    } else {
      surroundings.failed(process);
    }
  }

  private void begin(byte[] file) {
    MicroRaftRecords found = MicroRaftRecords.read(file, surroundings.size());
    MicroRaftStore opened = new MicroRaftStore(disk, found, surroundings.syncs(), this::tell);
    store = opened;
    if (file.length > 0) {
      opened.secure();
    }
    SnapshotEntry snapshot = found.snapshot();
    long index = snapshot == null ? 0 : snapshot.getIndex();
    List<Entry> entries = found.entries().stream().map(MicroRaftStore::entry).toList();
    term = found.term();
    Boundary boundary =
        new Boundary(
            index,
            snapshot == null ? 0 : snapshot.getTerm(),
            Configuration.of(
                MicroRaftEndpoint.all(surroundings.size()).stream()
                    .map(MicroRaftNode::id)
                    .toList()));
    NodeId voted = found.votedFor() == 0 ? NodeId.NONE : new NodeId(1, found.votedFor());
    tell(new GroupTrace.Opened(index, index, entries.size(), term));
    tell(new RaftTrace.Started(new Ballot(term, voted), boundary, entries));
    machine.restoring(true);
    RaftNode.RaftNodeBuilder builder =
        RaftNode.newBuilder()
            .setGroupId("simulated")
            .setConfig(CONFIG)
            .setExecutor(this)
            .setTransport(this)
            .setStateMachine(machine)
            .setStore(opened)
            .setRaftNodeReportListener(this::onReport)
            .setRandom(new Drawn())
            .setClock(new Virtual());
    RestoredRaftState state = found.state(self);
    if (state == null) {
      builder
          .setLocalEndpoint(self)
          .setInitialGroupMembers(MicroRaftEndpoint.all(surroundings.size()));
    } else {
      builder.setRestoredState(state);
    }
    RaftNode built = builder.build();
    node = built;
    var _ = built.start();
    execute(() -> machine.restoring(false));
    workSoon();
  }

  // ------------------------------------------------------------------------------------- executor

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    workSoon();
  }

  @Override
  public void submit(Runnable task) {
    execute(task);
  }

  @Override
  public void schedule(Runnable task, long delay, TimeUnit unit) {
    surroundings
        .queue()
        .in(
            unit.toNanos(delay),
            () -> {
              if (alive) {
                execute(task);
              }
            });
  }

  private void workSoon() {
    if (!running) {
      running = true;
      surroundings.queue().in(0, this::work);
    }
  }

  private void work() {
    running = false;
    while (alive && !paused && !busy()) {
      Runnable out = outbox.pollFirst();
      Runnable next = out == null ? tasks.pollFirst() : out;
      if (next == null) {
        return;
      }
      next.run();
    }
  }

  private boolean busy() {
    return store == null || store.busy();
  }

  // ------------------------------------------------------------------------------------- transport

  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    String host = "n" + ((MicroRaftEndpoint) target).number();
    Address to = Simulation.address(host);
    outbox.add(
        () ->
            network.sendDatagram(
                to, ByteBuffer.allocate(Long.BYTES).putLong(surroundings.hand(message)).array()));
  }

  @Override
  public boolean isReachable(RaftEndpoint endpoint) {
    return true;
  }

  @Override
  public Address address() {
    return process.address();
  }

  @Override
  public int index() {
    return process.index();
  }

  @Override
  public boolean alive() {
    return alive;
  }

  @Override
  public void receive(TransportEvent event) {
    RaftNode opened = node;
    if (opened != null
        && event instanceof TransportEvent.DatagramReceived(Address _, byte[] bytes)) {
      opened.handle(surroundings.handed(ByteBuffer.wrap(bytes).getLong()));
    }
  }

  // -------------------------------------------------------------------------------------- requests

  void ask(long ticket, GroupRequest request) {
    RaftNode opened = node;
    if (opened == null) {
      answer(ticket, notLeader("it is opening", NodeId.NONE));
      workSoon();
      return;
    }
    CompletableFuture<Ordered<GroupAnswer>> asked =
        switch (request) {
          case GroupRequest.Call(ClientCall.Write(Operation operation)) ->
              opened.replicate(new ReplicatedEntry(0, operation).encode());
          case GroupRequest.Call(ClientCall.Query(byte[] query, boolean linearizable)) ->
              opened.query(
                  new Question(query),
                  linearizable ? QueryPolicy.LINEARIZABLE : QueryPolicy.EVENTUAL_CONSISTENCY,
                  Optional.empty(),
                  Optional.empty());
          default -> throw new AssertionError("no client asks for " + request);
        };
    var _ = asked.whenComplete((done, failure) -> onDone(ticket, done, failure));
  }

  private void onDone(
      long ticket, @Nullable Ordered<GroupAnswer> done, @Nullable Throwable failure) {
    if (done != null) {
      answer(ticket, done.getResult());
      return;
    }
    Throwable why = failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
    String reason = String.valueOf(why);
    answer(
        ticket,
        switch (why) {
          case IndeterminateStateException _ ->
              new GroupAnswer.Replied(new ClientReply.Indeterminate(reason));
          case NotLeaderException known ->
              notLeader(reason, known.getLeader() == null ? NodeId.NONE : id(known.getLeader()));
          case null, default -> notLeader(reason, NodeId.NONE);
        });
  }

  private static GroupAnswer notLeader(String reason, NodeId leader) {
    return new GroupAnswer.Replied(new ClientReply.NotLeader(reason, leader));
  }

  private void answer(long ticket, GroupAnswer answer) {
    outbox.add(() -> surroundings.answered(process, ticket, answer));
  }

  // --------------------------------------------------------------------------------------- tracing

  private void tell(TraceEvent event) {
    outbox.add(() -> surroundings.trace(process, event));
  }

  private void onReport(RaftNodeReport report) {
    Role now =
        switch (report.getRole()) {
          case LEADER -> Role.LEADER;
          case CANDIDATE -> Role.CANDIDATE;
          case FOLLOWER, LEARNER -> Role.FOLLOWER;
        };
    NodeId known = id(report.getTerm().getLeaderEndpoint());
    if (now != role || report.getTerm().getTerm() != term || !known.equals(leader)) {
      role = now;
      term = report.getTerm().getTerm();
      leader = known;
      tell(new RaftTrace.RoleChanged(role, term, leader));
    }
  }

  private void onApplied(long index) {
    LogEntry entry = store.get(index);
    tell(new RaftTrace.Durable(index));
    untold.add(new RaftTrace.Committed(index, term));
    outbox.add(() -> surroundings.trace(process, untold.remove()));
    tell(new GroupTrace.Carried(MicroRaftStore.entry(entry)));
  }

  private void onInstalled(long index) {
    tell(new RaftTrace.Installed(index, store.snapshotTerm(index), term));
    // MicroRaft keeps the log entries that follow the snapshot.
    List<LogEntry> kept = new ArrayList<>(store.after(index));
    if (!kept.isEmpty() && store.contradicted(index)) {
      // A bug in MicroRaft 0.7: RaftLog.setSnapshot keeps the entries after a snapshot even if the
      // entry at its index has another term, which breaks log matching (Raft paper, figure 13,
      // steps 6 and 7). MicroRaftRecords discards them, so restart the node before it sends more.
      outbox.add(() -> surroundings.keptStaleEntries(process));
      return;
    }
    kept.forEach(entry -> tell(new RaftTrace.Appended(MicroRaftStore.entry(entry))));
  }

  /// Draws from one of the simulator's labelled random streams.
  private final class Drawn extends Random {
    private static final long serialVersionUID = 1;

    @Override
    protected int next(int bits) {
      return (int) (entropy.bits() >>> (Long.SIZE - bits));
    }
  }

  private final class Virtual extends Clock {
    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }

    @Override
    public Instant instant() {
      return Instant.ofEpochMilli(millis());
    }

    /// Starts above 0, because 0 means "never".
    @Override
    public long millis() {
      return 1_000_000 + surroundings.queue().nowNanos() / 1_000_000;
    }
  }
}
