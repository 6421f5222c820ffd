package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.checks.released.Transcript.Api;
import dev.dcore.cli.Dcore;
import dev.dcore.cli.Main;
import dev.dcore.cli.released.CommandFacts;
import dev.dcore.cli.released.JsonFields;
import dev.dcore.kernel.released.Promises;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.Node;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceRequest;
import dev.dcore.node.Resources;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.agent.Agent;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checks that every released route, and every released field of `--json` output and HTTP
/// responses, still exists. The scenario calls every command and route, including unreleased ones.
@Tag("real-time")
class ReleasedAnswersIT {
  private static final String FILE = "answers.txt";

  /// A protocol that fails as soon as a node crashes.
  private static final String FRAGILE =
      """
      import dev.dcore.kernel.service.Service;
      import dev.dcore.sim.service.*;

      class Fragile implements Service {
        static void simulate(Trial trial) {
          SimulatedCluster cluster = trial.start(_ -> new Fragile());
          cluster.onlyFaults(dev.dcore.sim.chaos.FaultKind.CRASH);
          cluster.always("both nodes run", () -> cluster.services(Fragile.class).size() == 2);
          cluster.runWithFaults(java.time.Duration.ofSeconds(5));
        }
      }
      """;

  @TempDir private Path directory;

  /// The timeout is long because the test makes hundreds of calls. Each call has its own timeout.
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void everyReleasedRouteAndFieldIsKept() throws Exception {
    Dcore dcore = new Dcore(directory);
    Promises seen;
    Promises routes;
    try (Transcript transcript = new Transcript(dcore)) {
      offline(transcript);
      simulator(transcript);
      routes = ownStores(transcript);
      requestToResource(transcript);
      new ClusterScenario(transcript).play();
      seen = transcript.seen();
    } finally {
      dcore.run("down");
    }

    Set<String> uncalled = routes.subjects();
    Promises commands = CommandFacts.of(Main.commandLine());
    commands.subjects().stream()
        .filter(each -> commands.of(each).contains("--json takes 0"))
        .forEach(uncalled::add);
    uncalled.removeAll(seen.subjects());
    // This command accepts --json, but all of its output comes from the commands that it runs.
    uncalled.remove("dcore queue work");
    routes.subjects().forEach(route -> seen.addAll(route, routes.of(route)));
    JsonFields.promises(seen).recordIfAsked(FILE);
    assertEquals("", String.join("\n", uncalled), "the scenario has to call these");
    for (Map.Entry<String, Promises> release : Promises.released(FILE).entrySet()) {
      assertEquals(
          "",
          String.join("\n", JsonFields.breaks(release.getValue(), seen)),
          "programs written for " + release.getKey() + " rely on these");
    }
  }

  private static void offline(Transcript dcore) throws Exception {
    dcore.run("version");
    dcore.run("completion");
    dcore.run("plan --detect-within=5s");
    dcore.run("certs init authority");
    dcore.run("certs issue n9 --authority=authority --data-dir=n9");
    dcore.run("certs client app --authority=authority --out=client");
  }

  private void simulator(Transcript dcore) throws Exception {
    String brief = " --nodes=3 --seconds=5 --fault-seconds=5";
    dcore.run("sim list");
    for (String scenario : List.of("membership", "bootstrap", "raft")) {
      dcore.run("sim " + scenario + brief);
    }
    dcore.run(Transcript.ANY_EXIT, "sim membership --runs=2" + brief);
    // A counter is printed only if its event occurs in one of the runs.
    dcore.run(Transcript.ANY_EXIT, "sim crash --no-matrix --runs=20");
    dcore.run("sim show membership" + brief);
    dcore.run("sim measure raft --operations=20 --runs=1");
    dcore.run("sim new Lease.java");
    dcore.run("sim new --from=two-phase-commit Commit.java");
    dcore.run("sim check Commit.java --nodes=2 --crashes=0");
    Files.writeString(directory.resolve("Fragile.java"), FRAGILE);
    dcore.run(1, "sim run Fragile.java --nodes=2 --seed=3 --shrink");
    Files.writeString(
        directory.resolve("shard.json"),
        dcore.run(1, "sim run Fragile.java --nodes=2 --seed=3 --runs=1 --shard=1/1").text());
    dcore.run(1, "sim merge shard.json");
    dcore.run("sim script " + dcore.run("sim script list").json().texts("scripts").getFirst());
    dcore.run("sim lessons");
    // Runs in a subprocess, because it writes to the current directory.
    dcore.start("sim lessons 1").await(".promise string");
    dcore.run("sim lessons 1 --hint");
    dcore.run("sim lessons 1 --answer");
  }

  /// Exercises agents with standalone stores: two in this JVM and one started by `dcore agent`.
  ///
  /// @return the routes that an agent serves, with their parameters
  private Promises ownStores(Transcript dcore) throws Exception {
    AtomicReference<Routes> served = new AtomicReference<>();
    dcore.start("agent --name=g3 --data-dir=g3 --quiet").await(".admin string");
    try (Agent _ = start("g1", (_, routes) -> served.set(routes));
        Agent second = start("g2", (_, _) -> {})) {
      Api g1 = dcore.api("g1");
      Api g2 = dcore.api("g2");
      g2.ask(202, "POST /v1/join?member=" + g1.facts().address());
      dcore.run("join --data-dir=g3 " + g1.facts().address());
      second.node().cluster().awaitMembers(3, PATIENCE);
      for (String key : List.of("a", "b")) {
        g1.ask("PUT /v1/kv?key=" + key + "1 1");
        g2.ask("PUT /v1/kv?key=" + key + "1 2");
        g1.ask("PUT /v1/kv?key=" + key + "2 3");
        g2.ask("PUT /v1/kv?key=" + key + "2 no-number");
      }
      String[] merged = {".keys[].refusal string", ".keys[].members[] string"};
      g2.ask("GET /v1/reconcile?rule=max", merged);
      g2.ask("POST /v1/reconcile?rule=max&prefix=a", merged);
      dcore.run(Transcript.ANY_EXIT, "reconcile --data-dir=g2 --rule=max b", merged);
      refusedJoin(g1);
      dcore.run("backup own.dcb --data-dir=g1");
      dcore.run("leave --data-dir=g3");
      dcore.run("restore own.dcb --data-dir=g3");
      g1.ask("GET /v1/rtt?from=g1&to=g2", ".measuredMillis number");
      g2.ask(202, "POST /v1/leave");
      g1.ask("POST /v1/force-leave?member=g2");
      dcore.run("force-leave g3 --data-dir=g1");
      g1.ask("POST /v1/write-off?member=g3");
      dcore.run("write-off g3 --data-dir=g1");
    }
    return parameters(served.get());
  }

  private void refusedJoin(Api agent) throws Exception {
    Transcript.Feed events = agent.open("GET /v1/events");
    events.await("resync");
    try (Node stranger =
        Node.builder()
            .name("stranger")
            .cluster("another")
            .dataDirectory(directory.resolve("stranger"))
            .start()) {
      agent.ask(202, "POST /v1/join?member=" + stranger.address());
      events.await(".reason string");
      agent.ask("GET /v1/dashboard/events", ".[].reason string");
    }
  }

  /// Only application code can handle a resource request, so this agent runs in this JVM.
  private void requestToResource(Transcript dcore) throws Exception {
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Agent agent =
        Agent.start(Node.builder().name("r1").expect(1), directory.resolve("r1"), anyPort)) {
      Resources resources = agent.node().awaitUp(PATIENCE).resources();
      resources.type(
          "room",
          new ResourceHandler() {
            @Override
            public void start(OwnedResource resource, byte[] state) {}

            @Override
            public String handle(OwnedResource resource, ResourceRequest request) {
              return resource.name();
            }
          });
      resources.create("lobby", ResourceSpec.of("room"));
      dcore.api("r1").ask("POST /v1/resources/request?resource=lobby&name=greet hello");
    }
  }

  private Agent start(String name, Routes.Subject more) throws Exception {
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return Agent.start(Node.builder().name(name), directory.resolve(name), anyPort, more);
  }

  /// Uses reflection, because the route table is not part of the API.
  private static Promises parameters(Routes routes) throws ReflectiveOperationException {
    Method table = routes.getClass().getDeclaredMethod("parameters");
    table.setAccessible(true);
    Promises promises = new Promises();
    ((Map<?, ?>) table.invoke(routes))
        .forEach(
            (route, names) ->
                promises.addAll(
                    route.toString(),
                    ((List<?>) names).stream().map(name -> "takes " + name).toList()));
    return promises;
  }
}
