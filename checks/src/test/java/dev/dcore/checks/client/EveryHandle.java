package dev.dcore.checks.client;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeptLease;
import dev.dcore.node.KeyChange;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.Subscription;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.Watch;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A program that uses every handle with only the `dcore-client` jars on its class path. It prints
/// one line per use.
final class EveryHandle {
  record Mail(String to) {}

  private final DcoreClient client;
  private final Duration patience;

  private EveryHandle(DcoreClient client, Duration patience) {
    this.client = client;
    this.patience = patience;
  }

  /// @param arguments an agent's data directory, its CA certificate, and a timeout
  public static void main(String[] arguments) throws Exception {
    System.setErr(System.out); // So that a failure shows its whole trace.
    Path home = Path.of(arguments[0]);
    Path authority = Path.of(arguments[1]);
    Duration patience = Duration.parse(arguments[2]);
    AgentFacts facts = AgentFacts.read(home).orElseThrow();
    try (DcoreClient local = DcoreClient.connect(home).within(patience)) {
      local.keyValues().put("local", "written");
    }
    AdminClient admin = AdminClient.of(facts, home).within(patience);
    String token = admin.post("/v1/access", "name", "light", "role", "administer").exact("token");
    try (DcoreClient client =
        DcoreClient.connect(authority, new DcoreClient.Agent(facts.admin(), token))) {
      EveryHandle program = new EveryHandle(client.within(patience), patience);
      program.keys();
      program.coordination();
      program.schedule();
      program.messages();
      program.others();
    }
    try (DcoreClient stranger =
        DcoreClient.connect(authority, new DcoreClient.Agent(facts.admin(), "wrong"))) {
      say("stranger", stranger.members());
    } catch (DcoreException e) {
      say("stranger", e.code());
    }
    for (Callable<?> member : List.<Callable<?>>of(Node::builder, () -> LocalCluster.start(1))) {
      try {
        say("member", member.call());
      } catch (IllegalStateException e) {
        say("member", e.getMessage());
      }
    }
  }

  private void keys() throws Exception {
    TextKeyValues keys = client.keyValues();
    say("transaction", keys.transact(all -> all.get("local").orElseThrow()));
    try (Watch<KeyChange> watch = keys.watch("leased");
        KeptLease lease = keys.lease(patience)) {
      keys.put("leased", "seen", lease);
      KeyChange change;
      do {
        change = watch.next(patience).orElseThrow();
      } while (change instanceof KeyChange.Snapshot);
      say("watch", ((KeyChange.Put) change).value());
    }
  }

  private void coordination() throws Exception {
    try (Grant _ = client.locks().lock("door").acquire(patience);
        Grant _ = client.locks().election("chief").lead(patience)) {
      say("locks", client.locks().lock("door").contenders().size());
    }
    client.configuration().setting("limit", Integer.class, 1).set(2);
    say("configuration", client.configuration().history("limit").size());
    say("service", client.services().register("shop", 8080, () -> true).address().port());
  }

  private void schedule() throws Exception {
    CompletableFuture<Instant> tick = new CompletableFuture<>();
    try (var _ = client.schedule("light", "* * * * * *", ZoneOffset.UTC, tick::complete)) {
      say("schedule", tick.get().toEpochMilli() % 1_000);
    }
  }

  private void messages() throws Exception {
    Mail mail = new Mail("ann");
    var jobs = client.queue("jobs", Mail.class);
    var news = client.durableTopic("news", Mail.class);
    var job = new CompletableFuture<Mail>();
    var message = new CompletableFuture<Mail>();
    try (Subscription _ = jobs.work((body, _) -> job.complete(body));
        Subscription _ = news.subscribe("reader", (body, _) -> message.complete(body))) {
      Dcore.await(jobs.put(mail));
      Dcore.await(news.publish(mail));
      say("queue", job.get(patience.toSeconds(), TimeUnit.SECONDS));
      say("durable topic", message.get(patience.toSeconds(), TimeUnit.SECONDS));
    }
    var heard = new CompletableFuture<Mail>();
    try (Subscription _ = client.subscribe("gossip", Mail.class, heard::complete)) {
      // The client subscribes in the background, and earlier messages are lost.
      long begun = System.nanoTime();
      while (!heard.isDone() && System.nanoTime() - begun < patience.toNanos()) {
        client.publish("gossip", mail);
      }
      say("topic", heard.resultNow());
    }
    say("request", Dcore.await(client.requests().toMember("n1", mail, Mail.class, patience)));
  }

  private void others() throws Exception {
    say("members", client.members().getFirst().name());
    say("crdt", client.crdts().within(Duration.ofMinutes(1)).counter("visits").add(3));
    say("aggregate", client.aggregates().get("absent"));
    byte[] echo = Dcore.await(client.stateMachine("echo").submit(new byte[] {'e'}));
    say("state machine", new String(echo, StandardCharsets.UTF_8));
  }

  private static void say(String what, Object result) {
    System.out.println(what + ": " + result);
  }
}
