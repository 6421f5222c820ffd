package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.base.Role;
import dev.dcore.sim.program.AccessCalls.Outcome;
import dev.dcore.sim.program.AccessModel.Call;
import dev.dcore.sim.program.AccessModel.Credential;
import dev.dcore.sim.program.AccessModel.Enqueue;
import dev.dcore.sim.program.AccessModel.Get;
import dev.dcore.sim.program.AccessModel.Inspect;
import dev.dcore.sim.program.AccessModel.Kind;
import dev.dcore.sim.program.AccessModel.Lease;
import dev.dcore.sim.program.AccessModel.Put;
import dev.dcore.sim.program.AccessModel.Renew;
import dev.dcore.sim.program.AccessModel.Revoke;
import dev.dcore.sim.program.AccessModel.Span;
import dev.dcore.sim.program.AccessModel.Take;
import dev.dcore.sim.program.AccessModel.Terms;
import dev.dcore.sim.program.AccessModel.Verdict;
import dev.dcore.sim.program.AccessModel.Watch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;

/// The clients of an [AccessWorkload]. They keep every credential that they ever had, and keep
/// trying it at random agents. An [AccessChecker] sees each outcome.
final class AccessHolders {
  static final List<String> PREFIXES = List.of("a/", "b/", "c/");

  /// Outlasts a run, so that only a revocation deletes a lease's keys.
  private static final Duration LEASE = Duration.ofHours(2);

  private record Wait(Credential who, Call call, String agent, FutureTask<Outcome> outcome) {}

  private final SplittableRandom random;
  private final SecuredAgents agents;
  private final AccessModel model;
  private final AccessChecker checker;
  private final List<Credential> credentials = new ArrayList<>();
  private final List<Lease> leases = new ArrayList<>();
  private final List<Wait> waits = new ArrayList<>();
  private int names;

  AccessHolders(
      SplittableRandom random, SecuredAgents agents, AccessModel model, AccessChecker checker) {
    this.random = random;
    this.agents = agents;
    this.model = model;
    this.checker = checker;
  }

  void add(Credential credential) {
    credentials.add(credential);
  }

  /// Lets a team put a key below each of its prefixes, all on one new lease.
  ///
  /// @param agent has heard of the token
  void lease(Credential token, Terms terms, String agent) {
    try {
      AdminClient http = agents.http(agent, token.secret());
      List<String> keys = newNames().stream().filter(key -> terms.writes("keys", key)).toList();
      if (!terms.has(Role.OPERATE) && !keys.isEmpty()) {
        String id = http.post("/v1/lease", "ttl", LEASE.toMillis()).exact("leaseText");
        for (String key : keys) {
          var _ = http.send("PUT", "/v1/kv", AccessCalls.VALUE, "key", key, "lease", id);
        }
        leases.add(new Lease(Long.parseLong(id), token.name(), keys));
      }
    } catch (IOException _) {
      // A fault has struck. If this never succeeds, the checker's verdicts stay unconfirmed.
    }
  }

  /// For a store that is replaced.
  void forgetLeases() {
    leases.clear();
  }

  /// Tries every credential once.
  void tryAll(boolean settled) throws Exception {
    for (Credential each : credentials.reversed()) {
      var _ = attempt(each, telling(each), pick(agents.names), settled);
    }
  }

  /// Tries the credentials of a name that has just changed: the latest ones, at every agent.
  void tryName(String name, boolean settled) throws Exception {
    List<Credential> own = credentials.stream().filter(each -> each.name().equals(name)).toList();
    for (Credential each : own) {
      if (each.origin() == null || own.indexOf(each) >= own.size() - 4) {
        for (String agent : agents.names) {
          var _ = attempt(each, random.nextInt(3) > 0 ? telling(each) : any(each), agent, settled);
        }
        if (each.kind().isToken() && !leases.isEmpty()) {
          tryLease(each, pick(leases), settled);
        }
      }
    }
    for (Lease each : List.copyOf(leases)) {
      if (each.holder().equals(name)) {
        tryLease(own.getLast(), each, settled);
      }
    }
  }

  private void tryLease(Credential who, Lease lease, boolean settled) throws Exception {
    String agent = pick(agents.names);
    // Most leases should last until their holder's next grant.
    if (attempt(who, new Renew(lease), agent, settled) == Outcome.SERVED && random.nextInt(5) > 0) {
      return;
    }
    if (attempt(who, new Revoke(lease), agent, settled) != Outcome.REFUSED) {
      leases.remove(lease);
    } else if (settled) {
      for (String key : lease.keys()) {
        assertTrue(
            agents.node(agent).keyValues().get(key).isPresent(),
            "a refused revocation has deleted " + key);
      }
    }
  }

  private Outcome attempt(Credential who, Call call, String agent, boolean settled)
      throws Exception {
    long begun = Simulated.nanos();
    Outcome outcome = new AccessCalls(agents, agent).make(who, call, random.nextInt(3) == 0);
    checker.check(who, call, agent, new Span(begun, Simulated.nanos()), outcome, settled);
    return outcome;
  }

  /// A call that the credential could make when it was new, if there is one.
  private Call telling(Credential who) {
    List<Call> once =
        calls(who).stream().filter(call -> AccessModel.wasAllowed(who, call)).toList();
    return once.isEmpty() ? any(who) : pick(once);
  }

  private Call any(Credential who) {
    return pick(calls(who));
  }

  private static List<Call> calls(Credential who) {
    List<Call> calls = new ArrayList<>();
    PREFIXES.forEach(prefix -> calls.add(new Put(prefix + "key")));
    if (who.kind().isToken()) {
      PREFIXES.forEach(prefix -> calls.add(new Get(prefix + "key")));
      PREFIXES.forEach(prefix -> calls.add(new Enqueue(prefix + "jobs")));
      calls.add(new Inspect("/v1/certificates", Role.READ));
      calls.add(new Inspect("/v1/access", Role.ADMINISTER));
    }
    return calls;
  }

  // ----------------------------------------------------------------------------------------- waits

  /// Each valid token begins to wait for a job and to watch a key, as far as it may.
  void beginWaits() throws InterruptedException {
    for (Credential each : credentials) {
      if (each.kind().isToken()) {
        beginWait(each, newNames().stream().<Call>map(Take::new).toList());
        beginWait(each, newNames().stream().<Call>map(Watch::new).toList());
      }
    }
    Thread.sleep(200);
  }

  private void beginWait(Credential who, List<Call> calls) {
    Span now = new Span(Simulated.nanos(), Simulated.nanos());
    for (Call call : calls) {
      if (model.verdict(who, call, now) == Verdict.ALLOWED) {
        String agent = pick(agents.names);
        var outcome = new FutureTask<>(() -> new AccessCalls(agents, agent).make(who, call, false));
        Thread.startVirtualThread(outcome);
        waits.add(new Wait(who, call, agent, outcome));
        return;
      }
    }
  }

  /// Writes what the waits wait for. Each counts as a call that begins with that write.
  void endWaits(String agent, boolean settled) throws Exception {
    long begun = Simulated.nanos();
    Credential owner = new Credential(Kind.TOKEN, "owner", agents.owner(agent).token(), null);
    for (Wait each : waits) {
      Call write =
          each.call instanceof Take(String queue)
              ? new Enqueue(queue)
              : new Put(((Watch) each.call).key());
      var _ = new AccessCalls(agents, agent).make(owner, write, false);
    }
    for (Wait each : waits) {
      Outcome outcome = each.outcome.get();
      checker.check(
          each.who, each.call, each.agent, new Span(begun, Simulated.nanos()), outcome, settled);
    }
    waits.clear();
  }

  /// One below each prefix. None begins with another.
  private List<String> newNames() {
    int number = ++names;
    return PREFIXES.stream().map(prefix -> prefix + number + "-name").toList();
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
