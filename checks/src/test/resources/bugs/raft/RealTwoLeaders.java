import io.microraft.MembershipChangeMode;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteResponse;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Reproduces two leaders in one term of MicroRaft without the simulator. Four members share a JVM,
/// and only lose messages.
class RealTwoLeaders implements Transport, StateMachine {
  record Member(String getId) implements RaftEndpoint {}

  static final Map<Object, RaftNode> nodes = new ConcurrentHashMap<>();

  /// The pairs of sender and receiver whose messages arrive. At first, only `a` can be elected.
  static volatile Set<String> links = Set.of("ab", "ba", "ac", "ca", "ad", "da");

  /// Votes for earlier terms are lost, because `c` and `d` may need several terms to elect a leader.
  static volatile int firstTermWithVotes;

  public static void main(String[] arguments) throws Exception {
    List<RaftEndpoint> members =
        Stream.of("a", "b", "c", "d").<RaftEndpoint>map(Member::new).toList();
    members.forEach(member -> nodes.put(member.getId(), build(member, members)));
    nodes.values().forEach(RaftNode::start);
    RaftNode a = nodes.get("a");
    await(() -> leads("a"));
    long first = a.replicate("first").join().getCommitIndex();
    await(() -> nodes.keySet().stream().allMatch(name -> commitIndex(name) == first));

    links = Set.of("ac", "ad", "cd", "dc");
    a.changeMembership(a.getLocalEndpoint(), MembershipChangeMode.REMOVE_MEMBER, 0);
    await(() -> !leads("a") && (leads("c") || leads("d")));
    String leader = leads("c") ? "c" : "d";
    nodes.get(leader).replicate("second").join();

    firstTermWithVotes = term(leader);
    links = Set.of("ab", "ba", "cd", "dc");
    await(() -> leads("a") && term("a") >= term(leader) && leads(leader));
    IO.println("a leads term " + term("a") + ", and " + leader + " leads term " + term(leader));
    System.exit(0);
  }

  static RaftNode build(RaftEndpoint member, List<RaftEndpoint> members) {
    RaftConfig.RaftConfigBuilder config =
        RaftConfig.newBuilder().setLeaderHeartbeatPeriodSecs(1).setLeaderHeartbeatTimeoutSecs(3);
    return RaftNode.newBuilder()
        .setGroupId("real")
        .setConfig(config.build())
        .setLocalEndpoint(member)
        .setInitialGroupMembers(members)
        .setTransport(new RealTwoLeaders())
        .setStateMachine(new RealTwoLeaders())
        .build();
  }

  static boolean leads(String name) {
    return new Member(name).equals(nodes.get(name).getTerm().getLeaderEndpoint());
  }

  static int term(String name) {
    return nodes.get(name).getTerm().getTerm();
  }

  static long commitIndex(Object name) {
    return nodes.get(name).getReport().join().getCommitIndex();
  }

  static void await(Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; !condition.call(); attempt++) {
      if (attempt == 2_000) {
        nodes.forEach((name, node) -> IO.println("not reproduced; " + name + ": " + node.getTerm()));
        Thread.dumpStack();
        System.exit(1);
      }
      Thread.sleep(20);
    }
  }

  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    boolean isEarlyVote = message instanceof VoteResponse && message.getTerm() < firstTermWithVotes;
    if (!isEarlyVote && links.contains("" + message.getSender().getId() + target.getId())) {
      nodes.get(target.getId()).handle(message);
    }
  }

  @Override
  public boolean isReachable(RaftEndpoint member) {
    return true;
  }

  @Override
  public Object runOperation(long index, Object operation) {
    return operation;
  }

  @Override
  public void takeSnapshot(long index, Consumer<Object> chunks) {
    chunks.accept(index);
  }

  @Override
  public void installSnapshot(long index, List<Object> chunks) {}

  @Override
  public Object getNewTermOperation() {
    return "new term";
  }
}
