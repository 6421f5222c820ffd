package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Rounds;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Measures how much access checks and the audit log slow down writes. It compares three clients:
///
/// - The "team" client has a token that may write one key prefix.
/// - The "role" client has a token with the role `operate`.
/// - The baseline has the agent's own token, which needs no access check. Its agents do not audit
///   writes.
final class KvRights {
  private static final int ROUNDS = 21;
  private static final int OUTSTANDING = 256;
  private static final Duration RUN_DURATION = Duration.ofSeconds(2);

  /// Unmeasured rounds for JIT compilation.
  private static final int WARM_UPS = 10;

  private static final List<String> UNAUDITED = List.of("--audit-drop-client-writes");

  /// The team client's write throughput, divided by the baseline's.
  private static final Figure TEAM =
      Figure.atLeast("writes, a team's token and audit ÷ neither", "ratio", 0.95);

  /// The role client's write throughput, divided by the baseline's.
  private static final Figure ROLE =
      Figure.atLeast("writes, a role's token and audit ÷ neither", "ratio", 0.95);

  private KvRights() {}

  static List<Row> rows(Dcore dcore) throws InterruptedException {
    try (KvSystem audited = clusterWithCertificates(dcore, "audited", List.of());
        KvSystem unaudited = clusterWithCertificates(dcore, "unaudited", UNAUDITED)) {
      audited.start();
      unaudited.start();
      Path leader = audited.home(audited.leader());
      Path baseline = unaudited.home(unaudited.leader());
      try (KvClient plain = client(baseline, owner(baseline).token());
          KvClient team = client(leader, grant(owner(leader), "write", KvRecords.PREFIX));
          KvClient role = client(leader, grant(owner(leader), "role", "operate"))) {
        return compareThroughput(List.of(plain, team, role));
      }
    } catch (TestbedFailed | IOException e) {
      return List.of(Row.of(TEAM, Samples.failed(e)));
    }
  }

  /// Runs the write load on each client in turn, and compares its throughput with the baseline.
  ///
  /// @param clients the clients with the baseline token, the team token and the role token, in that
  ///   order
  private static List<Row> compareThroughput(List<KvClient> clients)
      throws TestbedFailed, InterruptedException {
    KvRecords records = new KvRecords();
    List<Double> team = new ArrayList<>();
    List<Double> role = new ArrayList<>();
    double[] rates = new double[clients.size()];
    for (int round = -WARM_UPS; round < ROUNDS; round++) {
      for (KvClient each : Rounds.order(clients, Math.abs(round))) {
        KvMeasured measured =
            KvLoad.run(each, records, KvLoad.Kind.WRITE, OUTSTANDING, RUN_DURATION.toNanos());
        measured.requireAll();
        rates[clients.indexOf(each)] = measured.perSecond();
      }
      if (round >= 0) {
        team.add(rates[1] / rates[0]);
        role.add(rates[2] / rates[0]);
      }
    }
    return List.of(
        Row.of(TEAM, new Samples(team)).with("plainPerSecond", rates[0]),
        Row.of(ROLE, new Samples(role)));
  }

  /// Creates a cluster whose agents have certificates, which they need in order to grant tokens.
  private static KvSystem clusterWithCertificates(Dcore dcore, String name, List<String> options)
      throws TestbedFailed {
    KvPlace place = new KvPlace(dcore.in(dcore.scratch().resolve(name)), KvKind.DCORE);
    for (Agent each :
        Agent.at(dcore.root(), place.home(), new ThisHost(), KvPlace.HOST, 1, KvSystem.NODES)) {
      each.certify(place.home().resolve("authority"));
    }
    return new KvSystem(place, options);
  }

  private static AdminClient owner(Path home) throws IOException {
    return AdminClient.of(AgentFacts.read(home).orElseThrow(), home);
  }

  /// Grants a right, and returns the new token. It first writes a key and pauses, because a new
  /// store rejects such grants until shortly after its first write.
  private static String grant(AdminClient owner, String right, String value)
      throws IOException, InterruptedException {
    var _ = owner.send("PUT", "/v1/kv", new byte[0], "key", KvRecords.PREFIX);
    Thread.sleep(RUN_DURATION);
    return owner.post("/v1/access", "name", "bench-" + right, right, value).exact("token");
  }

  private static KvClient client(Path home, String token) throws IOException {
    String address = AgentFacts.read(home).orElseThrow().admin();
    return new RemoteClient(DcoreClient.connect(new DcoreClient.Agent(address, token)));
  }
}
