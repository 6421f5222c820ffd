package dev.dcore.sim.searched;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.raft.RaftMessages;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.sim.searched.RaftNode.Cue;
import dev.dcore.sim.searched.RaftSearch.Damage;
import java.util.List;
import java.util.stream.IntStream;

/// Connects a [RaftNode] to the network and the disk of a search.
final class RaftService implements Service {
  /// Models a client that has seen this index committed and then reads at another node. The message
  /// makes the order of the two operations visible in the reader's state.
  record ReadAfter(long committed) {}

  private record Stored(byte[] payload) {}

  private record StoredLog(List<Stored> entries) {}

  private static final RecordCodec<StoredLog> LOG = RecordCodec.plain("log", StoredLog.class);
  private static final MessageTable<ReadAfter> CLIENT =
      new MessageTable.Builder<ReadAfter>()
          .plain(Channel.CODE_MIN + 1, "read-after", ReadAfter.class)
          .build();

  private final Host host;
  private final RaftSearch search;
  private final Channel<RaftMessage> peers;
  private final Channel<ReadAfter> client;
  private final DurableValue ballotFile;
  private final DurableValue logFile;
  private final Script<Cue> script;
  private boolean savesBallot;
  private boolean savesLog;
  private long told;
  RaftNode node;

  /// The highest commit index of any node after the opening.
  long opened;

  RaftService(Host host, RaftSearch search) {
    this.host = host;
    this.search = search;
    peers =
        Wire.channel(
            host,
            RaftMessages.TABLE,
            Carrier.STREAM,
            (from, message) -> step(new RaftInput.Received(from, message)));
    client =
        host.channel(CLIENT, Carrier.DATAGRAM, (_, it) -> step(new RaftInput.Read(it.committed())));
    ballotFile = host.value("ballot");
    logFile = host.value("log");
    script = new Script<>(host, this::perform);
  }

  @Override
  public void start(NodeIdentity self) {
    List<NodeId> ids = ids();
    int index = ids.indexOf(self.id());
    List<RaftNode> nodes = search.open(ids);
    opened = nodes.stream().mapToLong(each -> each.commit).max().orElseThrow();
    node = nodes.get(index);
    if (self.boot() == 1) {
      script.play(search.scripts().get(index));
    } else {
      restart(self, ids);
    }
    told = node.commit;
  }

  /// If a file was never written, the node restarts with its state from the end of the opening.
  private void restart(NodeIdentity self, List<NodeId> ids) {
    Ballot ballot = ballotFile.get().length == 0 ? node.ballot : Ballot.decode(ballotFile.get());
    List<Entry> log = logFile.get().length == 0 ? node.savedLog : decode(logFile.get());
    Damage damage = search.damage();
    node =
        new RaftNode(
            self,
            ids,
            search.preVote(),
            damage == Damage.BALLOT ? Ballot.LOST : ballot,
            damage == Damage.LAST_ENTRY ? log.subList(0, Math.max(0, log.size() - 1)) : log,
            damage != Damage.NONE);
    if (damage != Damage.NONE) {
      script.play(List.of(Cue.TIMEOUT));
    }
    flush();
  }

  private List<NodeId> ids() {
    return host.members().stream().map(Member::id).sorted().toList();
  }

  private void perform(Cue cue) {
    node.perform(cue);
    flush();
  }

  private void step(RaftInput input) {
    node.step(input);
    flush();
  }

  private void flush() {
    if (search.slowDisks()) {
      saveBallot();
      saveLog();
    } else {
      node.saveAtOnce();
    }
    node.takeSendable().forEach(send -> peers.send(send.to(), send.message()));
    if (search.reader() > 0 && node.raft.leads() && node.commit > told) {
      told = node.commit;
      client.send(ids().get(search.reader() - 1), new ReadAfter(told));
    }
  }

  private void saveBallot() {
    Ballot ballot = node.ballot;
    if (!savesBallot && !node.isBallotSaved()) {
      savesBallot = true;
      ballotFile.save(
          ballot.encode(),
          () -> {
            savesBallot = false;
            node.onSaved(ballot);
            flush();
          });
    }
  }

  private void saveLog() {
    if (!savesLog && !node.isLogSaved()) {
      List<Entry> log = List.copyOf(node.log);
      savesLog = true;
      logFile.save(
          LOG.encode(new StoredLog(log.stream().map(each -> new Stored(each.payload())).toList())),
          () -> {
            savesLog = false;
            node.onSaved(log);
            flush();
          });
    }
  }

  private static List<Entry> decode(byte[] bytes) {
    List<Stored> stored = LOG.decodeOwn(bytes, "log").entries();
    return IntStream.range(0, stored.size())
        .mapToObj(i -> Entry.of(i + 1, stored.get(i).payload()))
        .toList();
  }
}
