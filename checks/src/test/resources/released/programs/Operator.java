package lab;

import dev.dcore.cli.JvmFlags;
import dev.dcore.cli.OutputOptions;
import dev.dcore.io.runtime.OfflineGroup;
import dev.dcore.kernel.cluster.planning.Wish;
import dev.dcore.kernel.cluster.seeding.SeedList;
import dev.dcore.kernel.cluster.swim.SwimTrace;
import dev.dcore.kernel.consensus.*;
import dev.dcore.kernel.identity.*;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.*;
import dev.dcore.kernel.transport.*;
import dev.dcore.node.*;
import dev.dcore.node.admin.*;
import dev.dcore.node.agent.*;
import dev.dcore.node.storage.StoredLog;
import java.io.OutputStream;
import java.net.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/** Uses the members of release 0.1 that are deprecated. Operator.txt is what it prints there. */
public class Operator {
  static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);
  static final Duration LONG = Duration.ofMinutes(1);

  /** A command is a key; the answer to a query lists the keys that changed, or reads two. */
  record Keys() implements StateMachine {
    public byte[] apply(byte[] key, StateWriter state) {
      state.put(key, key);
      return key;
    }

    public String refusal(byte[] key, StateReader state) {
      return "";
    }

    public byte[] query(byte[] scanMax, StateHistory state) {
      if (scanMax[0] == 0) return ("c is " + state.entry("c".getBytes()) + ", b is " + new String(state.get("b".getBytes()))).getBytes();
      var changes = state.changes(KeyRange.ALL, 0, scanMax[0]);
      if (changes == null) return "too many".getBytes();
      return changes.stream().map(entry -> new String(entry.key())).toList().toString().getBytes();
    }
  }

  public static void main(String[] arguments) throws Exception {
    Path home = Path.of(arguments[0], "home"), backup = Path.of(arguments[0], "backup");
    NodeId id = Node.identity(home);
    agent(home, id, backup);
    say("no agent", AgentFile.read(home));
    say("log", home.relativize(StoredLog.in(home).directory()), StoredLog.in(home).inspect().intact());
    OfflineGroup.restore(backup, List.of(home), List.of(id));
    server(home, id);
    values(id);
  }

  static NodeBuilder builder(NodeId id) {
    return Node.builder().name("n1").bind("127.0.0.1:0").voters(id.toString()).stateMachine(new Keys());
  }

  static void agent(Path home, NodeId id, Path backup) throws Exception {
    try (Agent agent = Agent.start(builder(id), home, ANY_PORT)) {
      Map<String, Object> facts = agent.facts().json();
      say("facts", facts.keySet(), AgentFile.NAME, AgentFile.read(home).get().equals(agent.facts()));
      say("token", AdminToken.loadOrCreate(home).equals(AdminToken.load(home.resolve(AdminToken.FILE))));
      say("status", status(agent.facts(), AdminToken.loadOrCreate(home).value()));
      Group group = agent.node().awaitUp(LONG).group().get();
      group.submit("a".getBytes(), LONG).get(1, TimeUnit.MINUTES);
      group.submit("b".getBytes(), LONG).get(1, TimeUnit.MINUTES);
      say("changes", changes(group, 100), changes(group, 1));
      try (OutputStream out = Files.newOutputStream(backup)) {
        group.backup(out);
      }
      group.submit("c".getBytes(), LONG).get(1, TimeUnit.MINUTES);
    }
  }

  static void server(Path home, NodeId id) throws Exception {
    try (AdminPort port = AdminPort.take(ANY_PORT);
        Node node = builder(id).dataDirectory(home).start().awaitUp(LONG);
        AdminServer server = AdminServer.start(node, new AdminToken("secret"), port);
        Watch<MemberChange> events = node.events()) {
      say("restored", changes(node.group().get(), 0));
      say("server", status(server.facts(), "secret"), status(server.facts(), "another"));
      say("member", AdminJson.member(node.members().getFirst()).keySet(), AdminJson.members(node.members()).size());
      say("change", AdminJson.change(events.poll(LONG)).keySet());
      say("explanation", AdminJson.explanation(node.explain("n1").get().get()).keySet());
      node.cluster().awaitStableView(view -> true, LONG);
      say("view", AdminJson.stableView(node.cluster().stableView().get(), node.members()).keySet());
    }
  }

  static void values(NodeId id) throws Exception {
    say("text", AdminJson.text(Collections.singletonMap("a", null)));
    say("metadata", Metadata.of(Map.of("zone", "a")).bytes());
    var follower = new RaftStatus.Follower(id, true, "probe", 3, 4);
    var status = new RaftStatus(dev.dcore.kernel.consensus.Role.LEADER, 1, id, 9, 6, 8, 6, 2, dev.dcore.kernel.consensus.Configuration.NONE, List.of(follower));
    say("raft", status.commit(), status.applied(), status.boundary(), follower.mode(), follower.match());
    say("traces", new SwimTrace.Refuted(1, 2, "n2").accusedIncarnation(),
        new SwimTrace.AccusationIgnored(3, "n2").accusedIncarnation(), new RaftTrace.TailCut(4, 5).lastIndex());
    Address address = new Address("127.0.0.1", 7000);
    say("address", AddressCodec.CODEC.decode(AddressCodec.CODEC.encode(address)));
    say("seeds", new SeedList(address, List.of(), false).nobody(), new SeedList(address, List.of(), true).nobody());
    say("plan", new Wish(10, 30_000_000_000L, 1, 0.01).plan().timing() != null);
    try {
      new Wish(10, 1, 1, 0.01).plan();
    } catch (Wish.Refused refused) {
      say("refused", !refused.getMessage().isEmpty());
    }
    say("command", CommandLine.populateCommand(new OutputOptions(), "--json").json(), JvmFlags.ofAgents().isEmpty());
  }

  static String changes(Group group, int scanMax) throws Exception {
    return new String(group.ask(new byte[] {(byte) scanMax}, ReadLevel.LINEARIZABLE, LONG).get(1, TimeUnit.MINUTES));
  }

  static int status(AgentFacts agent, String token) throws Exception {
    URL url = URI.create("http://" + agent.admin() + "/v1/status").toURL();
    var request = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
    request.setRequestProperty("Authorization", "Bearer " + token);
    return request.getResponseCode();
  }

  static void say(String what, Object... values) {
    System.out.println(what + " " + Arrays.toString(values));
  }
}
