package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The leader's side of log replication (section 3.5 of Ongaro's dissertation). It sends pipelined
/// batches to each peer while its own disk writes them (10.2), tracks each peer's [Progress], and
/// advances the commit index.
///
/// It also sends the heartbeats, steps down without a quorum, and limits log compaction while a
/// peer lags. Peers reply to heartbeats with their [Abilities]: the command version, features and
/// capacity that they support.
///
/// A *notice* is a heartbeat or an empty append that is sent only to announce a new commit index.
/// Peers do not reply to such a heartbeat.
///
/// Invariant: the leader commits by counting replicas only for an entry of its own term (3.6.2),
/// and counts only durable copies, including its own. A [QuorumPolicy] adds conditions on which
/// voters must hold an entry, based on their tags. It can delay a commit, but never permits an
/// earlier one.
final class Replication {
  /// The number of election timeouts after which a silent peer counts as absent. The leader forgets
  /// an absent learner, and stops retaining a snapshot or log entries for an absent voter. The
  /// period is long enough for a peer to reconnect in the middle of a snapshot transfer.
  private static final int ABSENT_TIMEOUTS = 10;

  /// A lagging follower can hold back log compaction for at most this many checkpoints (snapshots
  /// on disk). The aim is that a follower that has downloaded a snapshot still finds the entries
  /// that follow it. A large state is checkpointed whenever the log has grown by an eighth of the
  /// state's size, so the retained log can grow as large as the snapshot. That suffices if the
  /// download is faster than the log's growth.
  private static final int KEPT_CHECKPOINTS = 8;

  /// The leader counts as [#busy] if a new entry arrives less than `BUSY_NOTICES * noticeNanos`
  /// after the last commit.
  private static final int BUSY_NOTICES = 4;

  /// With more peers than this, heartbeats are most of an idle leader's work, so a learner gets
  /// only every second one. An election timeout still spans at least two of those.
  static final int FULL_RATE_PEERS_MAX = 32;

  private final RaftState replica;
  private final SnapshotSender snapshotSender;
  private final BuggifyPoint forceSingleEntry;
  private final BuggifyPoint skipHeartbeat;
  private final BuggifyPoint forceSnapshot;
  private final Function<NodeId, Metadata> tagsOf;
  private final Runnable onCommit;

  /// Every other voter and learner. Empty unless this node is the leader.
  private final Map<NodeId, Progress> peers = new LinkedHashMap<>();

  /// The last heartbeat round sent in this term.
  private long round;

  /// Whether the last periodic round left out the learners.
  private boolean learnersSkipped;

  /// The index of the no-op entry that starts this leader's term.
  private long termStartIndex;

  /// The index of the last uncommitted command inherited from earlier terms; if there is none, the
  /// commit index at the election.
  private long lastInheritedCommand;

  /// The highest index of this term that a majority holds, or 0. It exceeds the commit index only
  /// while the policy is not met.
  private long majorityIndex;

  /// The highest index that all checkpoints cover.
  private long checkpointed;

  /// Whether the timer for commit notices is set.
  private boolean noticeArmed;

  /// The deadline for which the notice timer was last set. If the timer is cancelled and set again
  /// before this time, the deadline is reused.
  private long noticeDueNanos = Long.MIN_VALUE;

  /// Whether entries arrive in quick succession, so that the next append will probably carry the
  /// commit index.
  private boolean busy;

  /// When a majority last acknowledged new entries.
  private long committedNanos;

  private long electedNanos;

  Replication(
      RaftState replica,
      SnapshotSender snapshotSender,
      Choices choices,
      Function<NodeId, Metadata> tagsOf,
      Runnable onCommit) {
    this.tagsOf = tagsOf;
    this.replica = replica;
    this.snapshotSender = snapshotSender;
    this.forceSingleEntry = choices.buggify("one-entry-a-message", 0.5);
    this.skipHeartbeat = choices.buggify("heartbeat-not-sent", 0.1);
    this.forceSnapshot = choices.buggify("state-in-place-of-entries", 0.2);
    this.onCommit = onCommit;
  }

  /// Starts a term as leader.
  void onElected() {
    replica.checkLeads();
    peers.clear();
    round = 0;
    majorityIndex = 0;
    electedNanos = replica.now();
    termStartIndex = replica.log.lastIndex() + 1;
    lastInheritedCommand = termStartIndex - 1;
    while (lastInheritedCommand > replica.commit()
        && replica.log.get(lastInheritedCommand).kind() != Entry.Kind.COMMAND) {
      lastInheritedCommand--;
    }
    trackVoters();
    propose(Entry.Kind.NOOP, new byte[0]);
    broadcastHeartbeat();
  }

  void onSteppedDown() {
    peers.clear();
    snapshotSender.release();
  }

  /// Whether there is no follower or learner.
  boolean isAlone() {
    return peers.isEmpty();
  }

  /// Whether every peer has been sent the log up to that index. Always true on a non-leader.
  boolean hasSent(long through) {
    return !anyPeer(peer -> peer.next() <= through);
  }

  /// Whether any peer satisfies the predicate. Avoids streams, because it runs on every commit.
  private boolean anyPeer(Predicate<Progress> predicate) {
    for (Progress peer : peers.values()) {
      if (predicate.test(peer)) {
        return true;
      }
    }
    return false;
  }

  void trackVoters() {
    replica.log.configuration().all().forEach(this::track);
  }

  /// Starts replicating to a node, unless it is already a peer.
  void track(NodeId peer) {
    replica.checkLeads();
    if (!peer.equals(replica.self) && !peers.containsKey(peer)) {
      Progress progress = new Progress(peer, replica.log.lastIndex() + 1, replica.now());
      peers.put(peer, progress);
      replicate(progress);
    }
  }

  boolean tracks(NodeId peer) {
    return peers.containsKey(peer);
  }

  /// Whether a command fits into the backlog. The followers can commit without the leader's disk,
  /// so applied entries count too until that disk has them.
  boolean hasRoom(int bytes) {
    return replica.backlogBytes() + bytes <= replica.config.waitingBytesMax();
  }

  /// Appends an entry and sends it.
  Entry propose(Entry.Kind kind, byte[] data) {
    Entry entry = append(kind, data);
    replicate();
    return entry;
  }

  /// Appends an entry without sending it, so that [#replicate] can send a batch.
  Entry append(Entry.Kind kind, byte[] data) {
    Invariant.check(replica.leads(), "only the leader may create entries");
    busy =
        replica.commit() < replica.log.lastIndex()
            || replica.now() - committedNanos < BUSY_NOTICES * replica.config.noticeNanos();
    Entry entry = new Entry(replica.log.lastIndex() + 1, replica.term(), kind, data);
    replica.append(entry);
    if (kind == Entry.Kind.CONFIGURATION) {
      trackVoters();
    }
    return entry;
  }

  /// Sends to each node the entries that it lacks.
  void replicate() {
    peers.values().forEach(this::replicate);
    if (noticeArmed && !anyPeer(this::lacksNotice)) {
      // The appends have delivered the commit index, so the timer would wake the event loop for
      // nothing.
      noticeArmed = false;
      replica.emit(new RaftEffect.CancelTimer(RaftTimer.NOTICE));
    }
  }

  /// Sends the round that is due once per heartbeat interval.
  void heartbeatPeriodically() {
    learnersSkipped = !learnersSkipped && peers.size() > FULL_RATE_PEERS_MAX;
    if (learnersSkipped) {
      heartbeatVoters();
    } else {
      broadcastHeartbeat();
    }
  }

  /// Sends a new round of heartbeats to all peers.
  void broadcastHeartbeat() {
    round++;
    for (Progress peer : peers.values()) {
      heartbeat(peer, round);
    }
  }

  /// Sends a new round of heartbeats to the voters only, since no other reply confirms a round.
  void heartbeatVoters() {
    round++;
    for (NodeId voter : replica.log.configuration().all()) {
      Progress peer = peers.get(voter);
      if (peer != null) {
        heartbeat(peer, round);
      }
    }
  }

  /// Sends the commit index to one peer. This is skipped if the index has already been sent and
  /// replication to the peer is running normally.
  void sendCommit(NodeId to) {
    Progress peer = peers.get(to);
    if (peer == null) {
      return;
    }
    if (peer.mode() == Progress.Mode.REPLICATE) {
      noticeNow(peer);
    } else {
      heartbeat(peer, RaftMessage.Heartbeat.NOTICE);
    }
  }

  private void heartbeat(Progress peer, long heartbeatRound) {
    if (skipHeartbeat.fires()) {
      return;
    }
    long commit = Math.min(replica.commit(), peer.match());
    peer.sentCommit(commit);
    replica.send(peer.id, new RaftMessage.Heartbeat(replica.term(), commit, heartbeatRound));
  }

  /// Whether the peer could advance its commit index beyond the last one that it was sent.
  private boolean lacksNotice(Progress peer) {
    return peer.sentCommit()
        < (awaitsAck(peer) ? replica.commit() : Math.min(replica.commit(), peer.match()));
  }

  /// Whether the peer has been sent all committed entries, but has not yet acknowledged them all.
  private boolean awaitsAck(Progress peer) {
    return peer.match() < replica.commit()
        && peer.next() > replica.commit()
        && peer.maySend(replica.config);
  }

  /// Announces the commit index, which watchers on the peers are waiting for. An idle leader sends
  /// it at once. A busy leader sets a short timer instead, because the next append will probably
  /// carry the index anyway.
  ///
  /// Learners take priority, since they exist to serve reads and watches. If there are any, the
  /// voters always wait for the timer.
  private void noticeSoon(Collection<Progress> recipients) {
    if (replica.config.noticeNanos() == 0) {
      return;
    }
    boolean hasLearners = anyPeer(this::isDeferredLearner);
    boolean anyWaits = false;
    for (Progress peer : recipients) {
      boolean hasPriority = !hasLearners || isDeferredLearner(peer);
      if (hasPriority && !busy) {
        noticeNow(peer);
      }
      anyWaits |= lacksNotice(peer);
    }
    if ((busy || hasLearners) && !noticeArmed && anyWaits) {
      noticeArmed = true;
      if (noticeDueNanos <= replica.now()) {
        noticeDueNanos = replica.now() + replica.config.noticeNanos();
      }
      replica.emit(new RaftEffect.SetTimer(RaftTimer.NOTICE, noticeDueNanos));
    }
  }

  /// Sends the commit index to a peer that lacks it. A heartbeat can commit only up to the peer's
  /// match index. So a peer with unacknowledged entries gets an empty append instead, whose
  /// consistency check lets the peer commit further.
  private void noticeNow(Progress peer) {
    if (!lacksNotice(peer)) {
      return;
    }
    if (awaitsAck(peer)) {
      sendAppend(peer, List.of());
    } else {
      heartbeat(peer, RaftMessage.Heartbeat.NOTICE);
    }
  }

  /// Sends the commit index to every peer that lacks it.
  void onNoticeTimer() {
    noticeArmed = false;
    peers.values().forEach(this::noticeNow);
  }

  long round() {
    return round;
  }

  /// The last heartbeat round that a quorum has acknowledged.
  long confirmedRound() {
    return replica.log.configuration().quorumValue(this::roundOf);
  }

  private long roundOf(NodeId id) {
    Progress peer = peers.get(id);
    return peer != null ? peer.round() : id.equals(replica.self) ? round : 0;
  }

  /// The command version and the features that all voters support, and the smallest capacity of any
  /// replica. A voter that has not reported counts as version 0, but limits neither size nor
  /// features.
  Abilities abilitiesOfAll() {
    int version = replica.abilities.version();
    long bytes = replica.abilities.heldBytesMax();
    List<String> features = replica.abilities.features();
    for (Progress peer : peers.values()) {
      Abilities reported = peer.abilities();
      bytes = reported.heldBytesMax() == 0 ? bytes : Math.min(bytes, reported.heldBytesMax());
      if (replica.log.configuration().votes(peer.id)) {
        version = Math.min(version, reported.version());
        if (reported.version() > 0) {
          features = Abilities.common(features, reported.features());
        }
      }
    }
    return new Abilities(version, bytes, features);
  }

  /// Whether the leader is still waiting for a voter to report its command version. It waits for at
  /// most one election timeout after being elected.
  boolean awaitsVersions() {
    return replica.now() - electedNanos < replica.config.electionNanos()
        && abilitiesOfAll().version() == 0;
  }

  /// The newest command version that the voters who have reported support; 0 while the others may
  /// still report.
  int versionOfKnownVoters() {
    if (awaitsVersions() || confirmedRound() == 0) {
      return abilitiesOfAll().version();
    }
    return replica.log.configuration().all().stream()
        .mapToInt(this::versionOf)
        .filter(version -> version > 0)
        .min()
        .orElse(0);
  }

  /// The newest command version that all voters and learners support; 0 until learners have had
  /// time to find this leader.
  int versionOfAllReplicas() {
    if (replica.now() - electedNanos < ABSENT_TIMEOUTS * replica.config.learnerNanos()) {
      return 0;
    }
    int version = replica.abilities.version();
    for (Progress peer : peers.values()) {
      version = Math.min(version, peer.abilities().version());
    }
    return version;
  }

  /// Returns the features that a new voter must support. These are the features that all current
  /// voters support, plus any that the replicated state already uses. A feature in use stays
  /// required even if a voter has restarted without it.
  private List<String> neededFeatures() {
    return Stream.concat(replica.featuresInUse().stream(), abilitiesOfAll().features().stream())
        .distinct()
        .toList();
  }

  /// Returns the features that a node lacks to become a voter, according to its last report.
  List<String> lacking(NodeId id) {
    Progress peer = peers.get(id);
    return peer == null ? List.of() : peer.abilities().lacking(neededFeatures());
  }

  /// The newest command version that the node has reported, or 0.
  int versionOf(NodeId id) {
    Progress peer = peers.get(id);
    return peer != null
        ? peer.abilities().version()
        : id.equals(replica.self) ? replica.abilities.version() : 0;
  }

  /// Runs once per heartbeat interval. Steps down if no majority has replied within an election
  /// timeout (CheckQuorum, section 6.2), and retries probes and stalled appends.
  void tick() {
    replica.checkLeads();
    long timeoutNanos = replica.config.electionNanos();
    NodeId self = replica.self;
    Configuration voters = replica.log.configuration();
    if (!voters.decides(id -> id.equals(self) || heardWithin(id, timeoutNanos))) {
      replica.becomeFollower(replica.term(), NodeId.NONE);
      return;
    }
    peers
        .values()
        .removeIf(
            peer ->
                !voters.votes(peer.id) && !heardWithin(peer.id, ABSENT_TIMEOUTS * timeoutNanos));
    for (Progress peer : peers.values()) {
      if (peer.stalled(replica.now(), timeoutNanos)) {
        onStalled(peer);
      }
      peer.allowProbe();
      replicate(peer);
    }
    snapshotSender.tick(
        peers.values().stream()
            .filter(peer -> peer.mode() == Progress.Mode.SNAPSHOT)
            .filter(peer -> heardWithin(peer.id, ABSENT_TIMEOUTS * timeoutNanos))
            .toList());
    if (!voters.policy().isNone()) {
      // The voters' tags may have changed, so the policy may now be met.
      maybeCommit();
    }
  }

  /// A peer that answers heartbeats may only have a slow disk, and probing would make each entry
  /// wait for the one before. It gets an empty append instead, which it refuses if it lacks any.
  private void onStalled(Progress peer) {
    if (heardWithin(peer.id, replica.config.electionNanos())
        && peer.next() > replica.log.boundary()) {
      sendAppend(peer, List.of());
    } else {
      peer.becomeProbe(peer.match() + 1);
    }
  }

  boolean heardWithin(NodeId id, long nanos) {
    Progress peer = peers.get(id);
    return peer != null && replica.now() - peer.heardNanos() < nanos;
  }

  void onDisconnected(NodeId id) {
    Progress peer = peers.get(id);
    if (peer != null && peer.mode() == Progress.Mode.REPLICATE) {
      peer.becomeProbe(peer.match() + 1);
    }
  }

  void onHeartbeatAnswered(NodeId from, RaftMessage.HeartbeatAnswered message) {
    replica.checkLeads();
    Progress peer = peers.get(from);
    if (peer != null) {
      peer.markActive(replica.now());
      peer.onHeartbeatAnswered(message);
    }
  }

  void onAppended(NodeId from, RaftMessage.Appended message) {
    replica.checkLeads();
    Progress peer = peers.get(from);
    if (peer == null) {
      return;
    }
    peer.markActive(replica.now());
    if (peer.mode() == Progress.Mode.SNAPSHOT) {
      if (message.match() < Math.min(replica.log.boundary(), snapshotSender.pinnedIndex())) {
        return;
      }
      peer.becomeProbe(message.match() + 1);
    }
    if (peer.maybeUpdate(message.match(), replica.now())) {
      maybeCommit();
    }
    replicate(peer);
    // A learner's reply commits nothing, and there may be hundreds of them for each entry.
    noticeSoon(isDeferredLearner(peer) ? List.of(peer) : peers.values());
  }

  void onRefused(NodeId from, RaftMessage.Refused message) {
    replica.checkLeads();
    Progress peer = peers.get(from);
    if (peer == null) {
      return;
    }
    peer.markActive(replica.now());
    boolean stale =
        peer.mode() == Progress.Mode.SNAPSHOT
            || message.previousIndex() < peer.match()
            || (peer.mode() == Progress.Mode.PROBE && message.previousIndex() != peer.next() - 1);
    if (!stale) {
      long hint = message.hintIndex();
      long lastPossibleMatch =
          hint < replica.log.boundary()
              ? hint
              : replica.log.findConflictByTerm(hint, message.hintTerm());
      peer.becomeProbe(Math.min(lastPossibleMatch, message.previousIndex() - 1) + 1);
      replicate(peer);
    }
  }

  /// Tells a node where the leader's log ends. A node asks this when it may have lost entries
  /// ([LogLossRecovery]).
  ///
  /// If the node has also lost its term and vote, it is not marked as active. A leader that has no
  /// majority without that node then steps down. This is intended: to recover, the node needs the
  /// other voters' terms, and those voters answer only when there is no leader.
  void onAskTail(NodeId from, RaftMessage.AskTail message) {
    replica.checkLeads();
    track(from);
    Progress peer = peers.get(from);
    if (peer == null) {
      return;
    }
    if (!message.ballotLost()) {
      peer.markActive(replica.now());
    }
    peer.onEntriesLost(message.lastIndex(), replica.log.lastIndex());
    replica.send(
        from,
        new RaftMessage.TailIs(
            replica.term(),
            message.round(),
            true,
            replica.log.lastIndex(),
            replica.log.lastTerm(),
            false,
            replica.log.configuration(),
            replica.commit()));
    if (message.ballotLost()) {
      propose(Entry.Kind.NOOP, new byte[0]);
    }
    replicate(peer);
  }

  /// Sends a snapshot chunk that has been read.
  void onChunkRead(NodeId to, RaftMessage.Chunk chunk) {
    Progress peer = peers.get(to);
    if (peer != null) {
      peer.sent(chunk);
    }
    replica.send(to, chunk);
  }

  /// The snapshot bytes sent so far to each peer that is receiving a snapshot.
  Map<NodeId, Long> transfers() {
    Map<NodeId, Long> sent = new LinkedHashMap<>();
    peers.values().stream()
        .filter(peer -> peer.mode() == Progress.Mode.SNAPSHOT)
        .forEach(peer -> sent.put(peer.id, peer.snapshotBytes()));
    return sent;
  }

  long snapshotBytesSentTo(NodeId id) {
    Progress peer = peers.get(id);
    return peer == null ? 0 : peer.snapshotBytes();
  }

  /// Sends entries that were read from disk, or offers a snapshot if they have been compacted.
  void onLogRead(RaftInput.LogRead read) {
    Progress peer = peers.get(read.to());
    if (peer == null) {
      return;
    }
    peer.readingLog(false);
    if (peer.mode() == Progress.Mode.SNAPSHOT || peer.next() != read.from()) {
      return;
    }
    if (read.entries().isEmpty() || forceSnapshot.fires()) {
      peer.becomeSnapshot();
      snapshotSender.offer(peer);
      return;
    }
    send(peer, read.previousTerm(), read.entries());
    if (peer.mode() == Progress.Mode.PROBE) {
      peer.markProbeSent();
    }
    replicate(peer);
  }

  /// Returns the index up to which the log on disk can be compacted. Entries are retained for
  /// active peers that have only recently fallen behind.
  ///
  /// @param through the index that all checkpoints cover
  long compactableThrough(long through) {
    if (through > checkpointed) {
      checkpointed = through;
      peers.values().forEach(peer -> peer.checkpointed(through));
    }
    long compactable = through;
    for (Progress peer : peers.values()) {
      boolean active = heardWithin(peer.id, ABSENT_TIMEOUTS * replica.config.electionNanos());
      if (peer.isBrieflyBehind(KEPT_CHECKPOINTS) && active) {
        compactable = Math.min(compactable, snapshotSender.resumeIndex(peer));
      }
    }
    return compactable;
  }

  /// Commits the highest index that a quorum holds durably, if its entry is from the current term.
  /// Entries from earlier terms are committed only indirectly (section 3.6.2).
  void maybeCommit() {
    replica.checkLeads();
    long quorumIndex = replica.log.configuration().quorumValue(this::matchOf);
    long before = replica.commit();
    if (quorumIndex > before && replica.log.term(quorumIndex) == replica.term()) {
      majorityIndex = quorumIndex;
      committedNanos = replica.now();
      replica.commitTo(capByPolicy(quorumIndex));
      // Send to the learners before running the callback. If the committed entry removes this node
      // from the configuration, the callback makes it step down.
      for (Progress peer : peers.values()) {
        if (isDeferredLearner(peer)) {
          replicate(peer);
        }
      }
      onCommit.run();
      // A follower's reply normally triggers the notice. But if the leader's own disk write
      // completed the quorum, there might be no further reply, so trigger it here too.
      noticeSoon(peers.values());
    }
  }

  /// Returns the highest index that the quorum policy allows the leader to commit, given the index
  /// that a majority holds.
  ///
  /// The leader's no-op entry is exempt from the policy, because reads cannot proceed until it
  /// commits. However, committing the no-op also commits the commands inherited from earlier terms,
  /// so those must meet the policy first. Reads have to wait until then: the previous leader may
  /// have acknowledged those commands to clients, so a read must not miss them.
  private long capByPolicy(long quorumIndex) {
    Configuration now = replica.log.configuration();
    if (now.policy().isNone()) {
      return quorumIndex;
    }
    long met =
        Math.min(quorumIndex, now.policy().highestIndexMet(now.latest(), this::matchOf, tagsOf));
    return Math.max(met, replica.commit()) >= lastInheritedCommand
        ? Math.max(termStartIndex, met)
        : replica.commit();
  }

  /// Whether only the policy keeps this leader from committing the commands that it inherited.
  boolean policyBlocksInherited() {
    return majorityIndex >= termStartIndex && replica.commit() < termStartIndex;
  }

  /// Returns the index that Raft would have committed without a quorum policy. No election can undo
  /// the entries up to it. Configuration changes wait for this index instead of the commit index,
  /// because otherwise an unsatisfiable policy could never be replaced.
  long majorityIndex() {
    return Math.max(majorityIndex, replica.commit());
  }

  /// Checks that the voters meet their policy, not counting absent ones.
  Refusal checkPolicy(Configuration voters) {
    long timeoutNanos = ABSENT_TIMEOUTS * replica.config.electionNanos();
    return checkPolicy(voters, id -> id.equals(replica.self) || heardWithin(id, timeoutNanos));
  }

  /// Like [#checkPolicy(Configuration)], but also counts absent voters.
  Refusal checkPolicyOfAll(Configuration voters) {
    return checkPolicy(voters, _ -> true);
  }

  private Refusal checkPolicy(Configuration voters, Predicate<NodeId> counts) {
    return voters.policy().isNone()
        ? Refusal.NONE
        : voters.policy().check(voters.latest().stream().filter(counts).map(tagsOf).toList());
  }

  /// A node's match index for quorum purposes. The leader's own is its durable index.
  long matchOf(NodeId id) {
    Progress peer = peers.get(id);
    return peer != null ? peer.quorumMatch() : id.equals(replica.self) ? replica.durable() : 0;
  }

  /// Sends a probe or as many entries as flow control allows, reading from disk if necessary.
  private void replicate(Progress peer) {
    peer.checkInvariants();
    if (peer.next() <= replica.log.boundary()) {
      readLogFor(peer);
      return;
    }
    if (peer.mayProbe()) {
      sendAppend(peer, List.of());
      peer.markProbeSent();
    }
    long last = isDeferredLearner(peer) ? majorityIndex() : replica.log.lastIndex();
    while (peer.maySend(replica.config) && peer.next() <= last) {
      List<Entry> entries =
          replica.log.slice(
              peer.next(), forceSingleEntry.fires() ? 0 : replica.config.messageBytesMax());
      sendAppend(peer, entries.subList(0, (int) Math.min(entries.size(), last + 1 - peer.next())));
    }
  }

  /// Whether the peer is a learner that receives entries only once a majority has them. One message
  /// then carries both entry and commit index, and does not compete with the quorum for network and
  /// disk. The entries are sent even if the quorum policy is not met, because the learner may be
  /// catching up to become the voter that the policy needs.
  private boolean isDeferredLearner(Progress peer) {
    return replica.config.noticeNanos() > 0 && !replica.log.configuration().votes(peer.id);
  }

  private void readLogFor(Progress peer) {
    boolean canSend = peer.mayProbe() || peer.maySend(replica.config);
    if (canSend && !peer.readingLog() && heardWithin(peer.id, replica.config.electionNanos())) {
      peer.readingLog(true);
      replica.emit(
          new RaftEffect.ReadLog(
              peer.id, peer.next(), replica.log.boundary(), replica.config.messageBytesMax()));
    }
  }

  private void sendAppend(Progress peer, List<Entry> entries) {
    send(peer, replica.log.term(peer.next() - 1), entries);
  }

  private void send(Progress peer, long previousTerm, List<Entry> entries) {
    Invariant.check(
        peer.mode() != Progress.Mode.SNAPSHOT, "a peer that needs a snapshot gets no entries");
    replica.send(
        peer.id,
        new RaftMessage.Append(
            replica.term(), peer.next() - 1, previousTerm, replica.commit(), entries));
    peer.sentCommit(replica.commit());
    // An empty append does not count against the in-flight window.
    if (peer.mode() == Progress.Mode.REPLICATE && !entries.isEmpty()) {
      long bytes = entries.stream().mapToLong(Entry::bytes).sum();
      peer.sent(peer.next() + entries.size() - 1, bytes, replica.now());
    }
  }

  List<RaftStatus.Follower> followers() {
    List<String> needed = neededFeatures();
    int version = abilitiesOfAll().version();
    List<RaftStatus.Follower> followers = new ArrayList<>();
    for (Progress peer : peers.values()) {
      followers.add(
          new RaftStatus.Follower(
              peer.id,
              replica.log.configuration().votes(peer.id),
              peer.abilities().lacking(needed).isEmpty() && peer.abilities().version() >= version,
              peer.mode().name().toLowerCase(Locale.ROOT),
              peer.match(),
              replica.now() - peer.heardNanos()));
    }
    return followers;
  }
}
