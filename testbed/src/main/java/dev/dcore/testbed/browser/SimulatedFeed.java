package dev.dcore.testbed.browser;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.io.http.Answer;
import dev.dcore.io.http.HttpLimits;
import dev.dcore.io.http.HttpPort;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestHandler;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.MemberChange;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import dev.dcore.node.internal.members.NetworkApi;
import dev.dcore.node.internal.members.NetworkApi.TopologyInfo;
import dev.dcore.node.internal.members.NetworkApi.ZonePair;
import dev.dcore.node.internal.operations.dashboard.DashboardApi;
import dev.dcore.node.internal.operations.dashboard.DashboardApi.AgentInfo;
import dev.dcore.node.internal.operations.dashboard.DashboardApi.Details;
import dev.dcore.node.internal.operations.dashboard.DashboardApi.Summary;
import dev.dcore.node.internal.store.GroupApi.Follower;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import dev.dcore.node.internal.store.StoreApi;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A fake agent that serves the dashboard for a large simulated cluster. It sends one member's
/// initial view, and then replays that member's membership events in real time.
public final class SimulatedFeed implements RequestHandler, AutoCloseable {
  private static final int ZONES = 5;
  private static final Duration SETTLING = Duration.ofSeconds(20);
  private static final Duration BETWEEN_FAULTS = Duration.ofMillis(250);

  private record Change(long nanos, MemberEvent event) {}

  private final HttpPort port;
  private final List<Member> members;
  private final List<Change> changes = new ArrayList<>();

  /// Simulates a run in which nodes are constantly killed and restarted, and then starts serving.
  public SimulatedFeed(long seed, int nodes, Duration length) throws IOException {
    Simulation simulation = new Simulation(seed, RunChoices.plain(), false);
    for (int i = 1; i <= nodes; i++) {
      String name = "n" + i;
      Metadata tags = Metadata.of(Map.of("zone", zone(i % ZONES)));
      List<Address> seeds = List.of(Simulation.address("n1"));
      simulation.add(
          new NodeConfig(
              "simulated",
              SwimConfig.DEFAULT,
              new Swim.Settings(name, Simulation.address(name), tags, seeds)));
    }
    List<SimProcess> processes = simulation.processes();
    processes.forEach(SimProcess::start);
    simulation.runFor(SETTLING.toNanos());
    members = processes.getFirst().members();
    long began = simulation.queue().nowNanos();
    simulation.observe(
        new Observer() {
          @Override
          public void delivered(SimProcess process, Delivery delivery) {
            if (process.index() == 0 && delivery instanceof Delivery.MemberChanged(var event)) {
              changes.add(new Change(simulation.queue().nowNanos() - began, event));
            }
          }
        });
    Choice victims = simulation.choices("feed").choice("victim");
    for (long at = 0; at < length.toNanos(); at += BETWEEN_FAULTS.toNanos()) {
      SimProcess victim = processes.get((int) victims.between(1, nodes - 1));
      if (victim.running()) {
        victim.kill();
      } else {
        victim.start();
      }
      simulation.runFor(BETWEEN_FAULTS.toNanos());
    }
    port =
        HttpPort.take(
            "simulated",
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            HttpLimits.DEFAULT);
    port.serve(this, null);
  }

  public String address() {
    return "http://127.0.0.1:" + port.address().getPort() + "/dashboard#token=any";
  }

  @Override
  public Answer answer(Request request) throws RequestRefused, IOException {
    String path = request.path();
    if (path.equals(DashboardApi.PAGE.path())) {
      return file("page.html", "text/html; charset=utf-8");
    } else if (path.startsWith(DashboardApi.FILE.prefix())) {
      String name = path.substring(DashboardApi.FILE.prefix().length());
      return file(name, name.endsWith(".css") ? "text/css" : "text/javascript");
    } else if (path.equals(MembersApi.CHANGES.path())) {
      return Answer.events("application/x-ndjson", this::play);
    } else if (path.equals(MembersApi.MEMBERS.path())) {
      return MembersApi.MEMBERS.answer(MemberInfo.listOf(members));
    } else if (path.equals(DashboardApi.SUMMARY.path())) {
      return DashboardApi.SUMMARY.answer(summary());
    } else if (path.equals(DiagnosticsApi.LIVE.path())) {
      return DiagnosticsApi.LIVE.answer(new DiagnosticsApi.HealthInfo(true, List.of(), null, null));
    } else if (path.equals(DashboardApi.EVENTS.path())) {
      return DashboardApi.EVENTS.answer(List.of());
    } else if (path.equals(NetworkApi.TOPOLOGY.path())) {
      return NetworkApi.TOPOLOGY.answer(topology());
    }
    throw new RequestRefused(404, "a simulated run has no " + path);
  }

  private void play(OutputStream out) throws IOException, InterruptedException {
    send(out, new MemberChange.Resync(Instant.now(), members));
    long began = System.nanoTime();
    for (Change change : changes) {
      long wait = began + change.nanos() - System.nanoTime();
      if (wait > 0) {
        Thread.sleep(Duration.ofNanos(wait));
      }
      send(out, new MemberChange.Changed(Instant.now(), change.event()));
    }
    while (true) {
      out.write('\n');
      out.flush();
      Thread.sleep(Duration.ofSeconds(5));
    }
  }

  private static void send(OutputStream out, MemberChange change) throws IOException {
    out.write(bytes(Json.object(MembersApi.Change.of(change))));
    out.flush();
  }

  /// Makes up a store status in which the first member leads and the others lag a little.
  private Summary summary() {
    List<Member> sampledMembers = members.stream().limit(200).toList();
    long now = System.nanoTime() / 1_000_000;
    List<Follower> followers = new ArrayList<>();
    for (Member each : sampledMembers) {
      followers.add(
          new Follower(each.name(), each.id().toString(), true, "replicate", now, now % 7, 0, 0L));
    }
    List<AgentInfo> agents = new ArrayList<>();
    for (Member each : sampledMembers) {
      GroupStatus group = replica(each, now, agents.isEmpty() ? followers : List.of());
      Details details = new Details("", Instant.EPOCH, 80L << 30, 200L << 30, group, null);
      agents.add(new AgentInfo(each.name(), details, null));
    }
    return new Summary("n1", "simulated", "raft", "owner", Role.READ, agents);
  }

  private static GroupStatus replica(Member member, long position, List<Follower> followers) {
    return new GroupStatus(
        new StoreApi.Origin(member.name(), true),
        followers.isEmpty() ? "follower" : "leader",
        3,
        "n1",
        position,
        position,
        position,
        position,
        0,
        position / 1_000 * 1_000,
        "memory",
        List.of(member.name()),
        List.of(member.id().toString()),
        followers,
        1_000L,
        40 << 20,
        40 << 20,
        320 << 20,
        null,
        null,
        null,
        null,
        false,
        null,
        List.of(),
        List.of());
  }

  private static TopologyInfo topology() {
    List<ZonePair> pairs = new ArrayList<>();
    for (int from = 0; from < ZONES; from++) {
      for (int to = from; to < ZONES; to++) {
        double millis = to == from ? 0.4 : 7.5 * (to - from) * (to + 1);
        pairs.add(new ZonePair(zone(from), zone(to), millis, 1));
      }
    }
    return new TopologyInfo("n1", List.of(), pairs);
  }

  private static String zone(int number) {
    return "zone-" + (char) ('a' + number);
  }

  private static Answer file(String name, String type) throws IOException {
    try (InputStream in = DashboardApi.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IOException("the page has no file " + name);
      }
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return Answer.of(200, type, text.replace("{others}", "").getBytes(StandardCharsets.UTF_8));
    }
  }

  private static byte[] bytes(Object json) throws IOException {
    return (JSON.std.with(JSON.Feature.WRITE_NULL_PROPERTIES).asString(json) + "\n")
        .getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public Answer refusal(int status, String message) {
    String json = "{\"error\":\"" + message.replace('"', '\'') + "\",\"code\":\"NOT_FOUND\"}";
    return Answer.of(status, "application/json", json.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void close() {
    port.close();
  }
}
