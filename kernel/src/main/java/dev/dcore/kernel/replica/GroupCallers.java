package dev.dcore.kernel.replica;

import dev.dcore.kernel.base.Abilities;
import dev.dcore.kernel.consensus.Entry;
import dev.dcore.kernel.consensus.RaftEffect;
import dev.dcore.kernel.consensus.RaftInput;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Client;
import dev.dcore.kernel.store.ClientReply;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.Operation;
import dev.dcore.kernel.store.ReplicatedEntry;
import dev.dcore.kernel.store.ReplicatedState;
import dev.dcore.kernel.store.SessionDisuse;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Callers of a replica, from their request to its answer. Each is answered once, also when the
/// replica stops on the way. The state machine's companion proposes as they do, while this node
/// leads, and has the answers for some of them.
///
/// Proposals are gathered until the turn of the loop ends, so that those that came together are one
/// message to each other node and one write here. A leader gives each its time, and refuses what
/// the state machine does not take. When Raft has taken them, writers wait for their entry to be
/// applied, and readers for the state to hold all that their read must see. Watchers wait for the
/// changes that the companion collects.
final class GroupCallers {
  /// Raft takes nothing from a node that does not lead.
  private static final byte[] NOTHING = {};

  /// Commands of the companion that are proposed at once: what others ask comes in between.
  private static final int PROPOSED_MAX = 64;

  /// While the state waits for a time, an idle leader writes its clock after this part of the
  /// remaining wait, within these bounds. A crash loses no more time than that.
  private static final int TICKS_PER_WAIT = 16;

  private static final long TICK_NANOS_MIN = 1_000_000_000L;
  private static final long TICK_NANOS_MAX = 60 * TICK_NANOS_MIN;

  private static final ClientReply REPLACED =
      new ClientReply.NotLeader("another leader replaced the entry", NodeId.NONE);

  /// A request on its way through Raft, which gives it back with each answer.
  ///
  /// @param answer called once
  /// @param reading answers a read from the state as it is then
  record Caller(Consumer<GroupAnswer> answer, Supplier<GroupAnswer> reading) {
    /// Of what the replica itself proposes.
    static final Caller NONE = writer(_ -> {});

    static Caller writer(Consumer<GroupAnswer> answer) {
      return new Caller(answer, GroupAnswer.Done::new);
    }

    void answer(ClientReply reply) {
      answer.accept(new GroupAnswer.Replied(reply));
    }
  }

  /// @param own whether the replica itself proposes it, so that it is never refused
  /// @param previous the sequence of its session that has to be in the log before it, or 0
  private record Proposal(Caller caller, Operation operation, boolean own, long previous) {}

  private record Writer(Consumer<GroupAnswer> answer, long index, long term) {}

  private record Reader(Caller caller, long index, long order) {}

  /// A request that came before the state is open.
  private record Early(Runnable again, Consumer<GroupAnswer> answer) {}

  private final NodeId self;
  private final Companion companion;
  private final ReplicatedState state;
  private final ResultBudget results;
  private final SessionOrder order = new SessionOrder();
  private final SessionDisuse disuse = new SessionDisuse();

  /// The time that a leader writes into entries: that of the state as it found it, and from there
  /// on by its own monotonic clock. So it never goes back, and no machine's wall clock has a say.
  private long stateNanos;

  private long sinceNanos;

  /// Times of this node at which the last entry was applied, and at which a tick may be due.
  private long appliedNanos;

  private long tickNanos = Companion.NEVER;

  /// Number of times that sessions had been trimmed when a trim was proposed last, or -1.
  private long trimsBefore = -1;

  /// Whether a change to the history is proposed and not answered yet.
  private boolean historyProposed;

  private List<Proposal> gathered = new ArrayList<>();

  /// Whether a proposal has come since the last [#take] began.
  private boolean added;

  private final Deque<Writer> writers = new ArrayDeque<>();
  private final PriorityQueue<Reader> readers =
      new PriorityQueue<>(Comparator.comparingLong(Reader::index).thenComparingLong(Reader::order));
  private long readersCame;

  private final Deque<Early> early = new ArrayDeque<>();
  private final Map<Long, Consumer<GroupAnswer>> takers = new LinkedHashMap<>();
  private final TreeSet<Long> watches = new TreeSet<>();
  private long lastWatch;
  private boolean open;

  /// Whether the companion leads: the state has all that was committed before.
  private boolean companionLeads;

  private ClientReply.@Nullable Stopped stopped;

  GroupCallers(NodeId self, Companion companion, ReplicatedState state) {
    this.self = self;
    this.companion = companion;
    this.state = state;
    this.results = new ResultBudget(state);
  }

  /// The role of this node has changed.
  void onRole(long nowNanos, boolean leader) {
    companionLeads = false;
    companion.follow();
    order.forget();
    if (leader) {
      disuse.lead();
      results.lead();
      trimsBefore = -1;
      historyProposed = false;
      setClock(nowNanos);
    } else {
      endWriters(new ClientReply.Indeterminate("the leader changed meanwhile"));
    }
  }

  // ------------------------------------------------------------------------------------- proposals

  void add(Caller caller, Operation operation) {
    add(caller, operation, 0);
  }

  /// @param previous as in [dev.dcore.kernel.store.ClientCall.WriteAfter], or 0
  void add(Caller caller, Operation operation, long previous) {
    gathered.add(new Proposal(caller, operation, caller.equals(Caller.NONE), previous));
    added = true;
  }

  /// Time at which [#proposeDue] has something next.
  long deadlineNanos() {
    return companionLeads ? Math.min(companion.deadlineNanos(), tickNanos) : Companion.NEVER;
  }

  /// Proposes what the companion wants now, and that newer commands are allowed.
  ///
  /// @param version all voters know the state machine's commands up to it
  void proposeDue(long nowNanos, int version) {
    if (companionLeads && nowNanos >= tickNanos) {
      tick(nowNanos);
    }
    if (nowNanos >= deadlineNanos()) {
      for (byte[] command : companion.due(nowNanos, PROPOSED_MAX)) {
        if (state.allows(command)) {
          add(Caller.NONE, Operation.Execute.once(command));
        }
      }
    }
    if (version > state.version()) {
      add(Caller.NONE, new Operation.AllowVersion(version));
    }
  }

  private void tick(long nowNanos) {
    long awaited = companion.awaitedNanos(state.reader());
    tickNanos = Companion.NEVER;
    if (awaited == Companion.NEVER) {
      return;
    }
    long part = (awaited - state.nowNanos()) / TICKS_PER_WAIT;
    long due = appliedNanos + Math.clamp(part, TICK_NANOS_MIN, TICK_NANOS_MAX);
    if (nowNanos >= due) {
      add(Caller.NONE, new Operation.Tick());
    } else {
      tickNanos = due;
    }
  }

  /// Proposes, once, that the state forgets what sessions no longer need.
  void trimSessions() {
    Operation trim = state.trimDue(disuse.unusedSince(state.position(), state.nowNanos()));
    if (trim != null && state.trims() != trimsBefore) {
      trimsBefore = state.trims();
      add(Caller.NONE, trim);
    }
  }

  /// Proposes what keeps the history within its limits, one command at a time.
  ///
  /// @param versionOfAll as for [ReplicatedState#historyDue]
  void limitHistory(long nowNanos, Abilities all, int versionOfAll) {
    if (companionLeads && !historyProposed) {
      Operation due = state.historyDue(all, versionOfAll, nowNanos - appliedNanos);
      if (due != null) {
        historyProposed = true;
        gathered.add(new Proposal(Caller.writer(_ -> historyProposed = false), due, true, 0));
      }
    }
  }

  /// Entries were applied. The logical time goes on from that of the state when this node begins to
  /// lead. Entries of earlier leaders may be ahead of it, and take it along: else it would stand
  /// still until it has caught up with them.
  void advanceClock(long nowNanos) {
    if (state.nowNanos() > clock(nowNanos)) {
      setClock(nowNanos);
    }
  }

  private void setClock(long nowNanos) {
    stateNanos = state.nowNanos();
    sinceNanos = nowNanos;
  }

  private long clock(long nowNanos) {
    return stateNanos + (nowNanos - sinceNanos);
  }

  boolean hasProposals() {
    return !gathered.isEmpty();
  }

  boolean hasNewProposals() {
    return added && hasProposals();
  }

  /// Takes what was gathered, except the proposals that wait for the [ResultBudget].
  ///
  /// @param leads whether this node does; Raft says so to callers of one that does not
  /// @param bytesInFlight of entries that were proposed before and are not applied
  /// @param all what all replicas can execute and hold
  /// @param obstacle why nothing is committed that is proposed now, or empty
  /// @param versionRises whether newer commands are about to be allowed: the first proposal that
  ///   needs them stays gathered, and so do the callers' proposals after it
  RaftInput.Propose take(
      long nowNanos,
      boolean leads,
      long bytesInFlight,
      Abilities all,
      String obstacle,
      boolean versionRises) {
    List<Proposal> taken = gathered;
    added = false;
    gathered = new ArrayList<>();
    List<RaftInput.Proposal> allowed = new ArrayList<>(taken.size());
    long bytes = bytesInFlight;
    results.begin(bytes);
    for (Proposal each : taken) {
      if (!leads) {
        allowed.add(new RaftInput.Proposal(each.caller, NOTHING));
      } else if (versionRises && waitsForVersion(each, bytes, all)) {
        gathered.add(each);
      } else if (!results.admits(each.operation, bytes) && !each.own && obstacle.isEmpty()) {
        postpone(each);
      } else if (!refused(each, bytes, all, obstacle) && !sentBack(each)) {
        bytes += propose(nowNanos, results.observed(each.caller), each.operation, allowed);
        Operation trim = results.trimDue();
        if (trim != null) {
          bytes += propose(nowNanos, Caller.NONE, trim, allowed);
        }
      }
    }
    return new RaftInput.Propose(allowed);
  }

  /// @return the bytes of the entry
  private int propose(
      long nowNanos, Caller caller, Operation operation, List<RaftInput.Proposal> batch) {
    byte[] entry = new ReplicatedEntry(clock(nowNanos), operation).encode();
    batch.add(new RaftInput.Proposal(caller, entry));
    results.onProposed(entry.length);
    order.onProposed(operation);
    return entry.length;
  }

  /// Sends a command back to its client if it would overtake an earlier one.
  private boolean sentBack(Proposal proposal) {
    boolean overtakes = !order.allows(proposal.operation, proposal.previous);
    if (overtakes) {
      proposal.caller.answer(notLeader("an earlier write has to be repeated first", self));
    }
    return overtakes;
  }

  private void postpone(Proposal proposal) {
    if (results.letsWait(proposal.operation)) {
      gathered.add(proposal);
    } else {
      proposal.caller.answer(
          new ClientReply.Rejected(
              ErrorCode.OVERLOADED,
              "too many writes wait behind transactions that read large values; try again later"));
    }
  }

  private boolean waitsForVersion(Proposal proposal, long bytesInFlight, Abilities all) {
    if (proposal.own) {
      return false;
    }
    if (!gathered.isEmpty()) {
      return true;
    }
    Refusal refusal = state.codedRefusal(proposal.operation, bytesInFlight, all);
    return !refusal.isEmpty() && refusal.code() == ErrorCode.UNSUPPORTED;
  }

  private boolean refused(Proposal proposal, long bytesInFlight, Abilities all, String obstacle) {
    if (proposal.own) {
      return false;
    }
    if (!obstacle.isEmpty() && proposal.operation instanceof Operation.OpenSession) {
      // Not as a rejection: a client of release 0.2 would never open a session again.
      proposal.caller.answer(
          stopped == null
              ? new ClientReply.NotLeader(
                  ErrorCode.UNAVAILABLE, Client.WRITES_WAIT + obstacle, NodeId.NONE)
              : stopped);
      return true;
    }
    Refusal refusal = state.codedRefusal(proposal.operation, bytesInFlight, all);
    if (refusal.isEmpty()
        && !obstacle.isEmpty()
        && proposal.operation instanceof Operation.Execute) {
      refusal = new Refusal(ErrorCode.UNAVAILABLE, Client.WRITES_WAIT + obstacle);
    }
    if (!refusal.isEmpty()) {
      proposal.caller.answer(new ClientReply.Rejected(refusal.code(), refusal.sentence()));
    }
    return !refusal.isEmpty();
  }

  // --------------------------------------------------------------------------------------- answers

  /// @param position of the state
  void on(RaftEffect.Answer answer, long position) {
    Caller caller = (Caller) answer.ticket();
    switch (answer) {
      case RaftEffect.Accepted(Object _, long index, long term) -> {
        writers.add(new Writer(caller.answer(), index, term));
        if (stopped != null) {
          stop(stopped);
        }
      }
      case RaftEffect.ReadAt(Object _, long index) -> {
        if (stopped == null) {
          readers.add(new Reader(caller, index, readersCame++));
          onState(position);
        } else {
          caller.answer(stopped);
        }
      }
      case RaftEffect.NotAccepted(Object _, String reason, NodeId leader) -> {
        order.forget();
        trimsBefore = -1; // It may have been a trim.
        caller.answer(notLeader(reason, leader));
      }
      case RaftEffect.ReadFailed(Object _, String reason, NodeId leader) ->
          caller.answer(notLeader(reason, leader));
      case RaftEffect.Reconfigured ended -> caller.answer().accept(answerOf(ended));
    }
  }

  private GroupAnswer answerOf(RaftEffect.Reconfigured ended) {
    ErrorCode code = ended.refusal().code();
    if (code == ErrorCode.UNAVAILABLE) {
      return new GroupAnswer.Replied(notLeader(ended.failure(), null));
    }
    if (code.indeterminate()) {
      return new GroupAnswer.Replied(new ClientReply.Indeterminate(ended.failure()));
    }
    return ended.failure().isEmpty()
        ? new GroupAnswer.Done()
        : GroupAnswer.rejected(code, ended.failure());
  }

  private ClientReply notLeader(String reason, @Nullable NodeId leader) {
    return stopped == null
        ? new ClientReply.NotLeader(reason, leader == null ? NodeId.NONE : leader)
        : stopped;
  }

  /// An entry was applied.
  ///
  /// @param ownTerm whether this node leads in its term; with the first one of that the state has
  ///   all that was committed before
  void onApplied(long nowNanos, Entry entry, Applied applied, boolean ownTerm) {
    companion.applied(nowNanos, applied);
    appliedNanos = nowNanos;
    tickNanos = nowNanos + TICK_NANOS_MIN;
    if (ownTerm && entry.kind() == Entry.Kind.NOOP) {
      companionLeads = true;
      companion.lead(nowNanos, state.reader());
    }
    while (!writers.isEmpty() && writers.getFirst().index() <= entry.index()) {
      Writer writer = writers.removeFirst();
      boolean own = writer.index() == entry.index() && writer.term() == entry.term();
      ClientReply reply = own ? new ClientReply.Written(applied) : REPLACED;
      writer.answer().accept(new GroupAnswer.Replied(reply));
    }
  }

  /// The state is that of this index.
  void onState(long index) {
    while (!readers.isEmpty() && readers.peek().index() <= index) {
      Caller caller = readers.remove().caller();
      caller.answer().accept(caller.reading().get());
    }
  }

  /// It is confirmed that this node led after the question came.
  GroupAnswer askedAsLeader(long nowNanos, byte[] question) {
    if (!companionLeads) {
      return new GroupAnswer.Replied(
          new ClientReply.NotLeader("this node is not the leader", NodeId.NONE));
    }
    try {
      byte[] answer = companion.askedAsLeader(nowNanos, question, state.reader());
      return new GroupAnswer.Replied(new ClientReply.Answered(state.position(), answer));
    } catch (UnknownQuery e) {
      return GroupAnswer.rejected(e.code(), String.valueOf(e.getMessage()));
    }
  }

  /// Nothing is applied any more. Raft itself gives back the requests that it still holds.
  void stop(ClientReply.Stopped why) {
    stopped = why;
    List<Proposal> unsent = gathered;
    gathered = new ArrayList<>();
    unsent.forEach(each -> each.caller.answer(why));
    endWriters(why.everywhere() ? why : new ClientReply.Indeterminate(why.reason()));
    List<Reader> lost = new ArrayList<>(readers);
    readers.clear();
    lost.forEach(reader -> reader.caller().answer(why));
    List<Consumer<GroupAnswer>> waiting = new ArrayList<>();
    early.forEach(each -> waiting.add(each.answer()));
    waiting.addAll(takers.values());
    early.clear();
    takers.clear();
    waiting.forEach(each -> each.accept(GroupAnswer.rejected(why.refusal().code(), why.reason())));
  }

  /// Accepted entries may be applied or not: this node will not know.
  private void endWriters(ClientReply reply) {
    List<Writer> lost = new ArrayList<>(writers);
    writers.clear();
    lost.forEach(writer -> writer.answer().accept(new GroupAnswer.Replied(reply)));
  }

  // --------------------------------------------------------------------------------------- watches

  /// @param again asks the same again, when the state is open
  void whenOpen(Runnable again, Consumer<GroupAnswer> answer) {
    early.add(new Early(again, answer));
  }

  /// The state is as far as this node's own disk says: earlier requests are served now.
  void onOpen() {
    open = true;
    List<Early> waiting = List.copyOf(early);
    early.clear();
    waiting.forEach(each -> each.again().run());
  }

  /// The state is being replaced: callers that come now are served after that.
  void onReplacing() {
    open = false;
  }

  /// Another state is in the place of this one.
  void onRestored() {
    companion.restored(state.reader());
    serve();
  }

  void onWatch(byte[] question, Consumer<GroupAnswer> answer) {
    if (!open) {
      whenOpen(() -> onWatch(question, answer), answer);
      return;
    }
    long watch = ++lastWatch;
    String refused;
    try {
      if (companion.amend(question, state.reader())) {
        answer.accept(new GroupAnswer.Done());
        serve();
        return;
      }
      refused = companion.watch(watch, question, state.reader());
    } catch (UnknownQuery e) {
      refused = String.valueOf(e.getMessage());
    }
    if (refused.isEmpty()) {
      watches.add(watch);
      answer.accept(new GroupAnswer.Watching(watch, state.position()));
    } else {
      answer.accept(GroupAnswer.rejected(ErrorCode.LIMIT_EXCEEDED, refused));
    }
  }

  void onTake(long watch, Consumer<GroupAnswer> answer) {
    if (!watches.contains(watch)) {
      answer.accept(GroupAnswer.rejected(ErrorCode.NOT_FOUND, "there is no such watch"));
      return;
    }
    Consumer<GroupAnswer> other = takers.put(watch, answer);
    if (other != null) {
      other.accept(new GroupAnswer.Noticed(List.of()));
    }
    if (companion.isReady(watch)) {
      serve(watch);
    }
  }

  void onEndWatch(long watch) {
    companion.endWatch(watch);
    watches.remove(watch);
    Consumer<GroupAnswer> taker = takers.remove(watch);
    if (taker != null) {
      taker.accept(GroupAnswer.rejected(ErrorCode.NOT_FOUND, "the watch has ended"));
    }
  }

  /// Answers the watches for which something waits.
  void serve() {
    if (takers.isEmpty()) {
      return;
    }
    for (long watch : companion.newlyReady()) {
      serve(watch);
    }
  }

  private void serve(long watch) {
    Consumer<GroupAnswer> taker = takers.remove(watch);
    if (taker != null) {
      taker.accept(new GroupAnswer.Noticed(companion.take(watch)));
    }
  }
}
