package dev.dcore.kernel.wire;

import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.raft.RaftMessages;
import java.util.List;
import java.util.Map;

/// One sample of every Raft message.
final class RaftSamples {
  private static final Shape VOTER = new Shape("voter", Map.of());
  private static final Shape CONFIGURATION = new Shape("configuration", Map.of(1, VOTER, 2, VOTER));
  private static final Shape ENTRY = new Shape("entry", Map.of());
  private static final byte[] KEY = {'k', 'e', 'y'};

  private static final Configuration VOTERS =
      new Configuration(List.of(Samples.N1), List.of(Samples.N1, Samples.N2));

  private RaftSamples() {}

  static List<Sample<RaftMessage>> all() {
    List<Entry> entries =
        List.of(
            new Entry(301, 7, Entry.Kind.NOOP, new byte[0]),
            new Entry(302, 7, Entry.Kind.COMMAND, new byte[] {1, 0, (byte) 0xff}),
            new Entry(303, 7, Entry.Kind.CONFIGURATION, VOTERS.encode()));
    return List.of(
        sample("pre-vote", Map.of(), new RaftMessage.PreVote(7, 300, 6)),
        sample("pre-voted", Map.of(), new RaftMessage.PreVoted(7, true)),
        sample("request-vote", Map.of(), new RaftMessage.RequestVote(7, 300, 6, true)),
        sample("voted", Map.of(), new RaftMessage.Voted(7, true)),
        sample("append", Map.of(5, ENTRY), new RaftMessage.Append(7, 300, 6, 299, entries)),
        sample("appended", Map.of(), new RaftMessage.Appended(7, 303)),
        sample("append-refused", Map.of(), new RaftMessage.Refused(7, 300, 298, 5)),
        sample("heartbeat", Map.of(), new RaftMessage.Heartbeat(7, 300, 41)),
        sample(
            "heartbeat-answered",
            Map.of(),
            new RaftMessage.HeartbeatAnswered(7, 41, new Abilities(2, 300, List.of("m/1", "n/2")))),
        sample("ask-index", Map.of(), new RaftMessage.AskIndex(7, 12)),
        sample("index-is", Map.of(), new RaftMessage.IndexIs(7, 12, 300)),
        sample("timeout-now", Map.of(), new RaftMessage.TimeoutNow(7)),
        sample("learn", Map.of(), new RaftMessage.Learn(7, Samples.N2)),
        sample("offer", Map.of(4, CONFIGURATION), new RaftMessage.Offer(7, 300, 6, VOTERS)),
        sample("ask-chunk", Map.of(), new RaftMessage.AskChunk(7, 300, KEY)),
        sample(
            "chunk",
            Map.of(),
            new RaftMessage.Chunk(7, 300, KEY, new byte[] {'l'}, new byte[] {4, 5, 6}, true)),
        sample("ask-tail", Map.of(), new RaftMessage.AskTail(7, 6, -9, 300, true)),
        sample(
            "tail-is",
            Map.of(7, CONFIGURATION),
            new RaftMessage.TailIs(7, -9, true, 300, 6, true, VOTERS, 200)));
  }

  static Sample<Configuration> withPolicy() {
    Configuration voters = VOTERS.with(QuorumPolicy.parse("zones=2 roles=db,archive weight=5"));
    return Sample.of("configuration-with-policy", CONFIGURATION, voters, Configuration.CODEC);
  }

  private static Sample<RaftMessage> sample(
      String name, Map<Integer, Shape> nested, RaftMessage message) {
    return Sample.of(name, new Shape(name.replace('-', ' '), nested), message, RaftMessages.TABLE);
  }
}
