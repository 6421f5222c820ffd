package dev.dcore.checks.released;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.released.Transcript.Api;
import dev.dcore.checks.released.Transcript.Feed;
import dev.dcore.io.identity.Authority;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvMessages;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchMessages;
import dev.dcore.kernel.transport.Address;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Populates a `dcore up` cluster with every kind of data, and calls each command and route that
/// needs a cluster: first while the cluster is healthy, then while agent `n3` is dead.
final class ClusterScenario {
  /// An offset well inside the written records of the log's first segment.
  private static final int AMONG_RECORDS = 5_000;

  /// The maximum number of times to kill `n3` until one survivor reports the failure and the other
  /// confirms it.
  private static final int DEATHS_MAX = 10;

  private final Transcript dcore;
  private final Api n1;
  private final Api n2;

  ClusterScenario(Transcript dcore) {
    this.dcore = dcore;
    this.n1 = dcore.api(".dcore/n1");
    this.n2 = dcore.api(".dcore/n2");
  }

  void play() throws Exception {
    dcore.run("app new app");
    dcore.run("up --nodes=3 --detach --app=app");
    Feed events = n1.open("GET /v1/events");
    Feed monitor = dcore.start("monitor --agent=n1");
    Feed watch = dcore.start("kv watch --agent=n1 --from=1 k");
    Feed subscriber = dcore.start("subscribe --agent=n1 news");
    monitor.await("resync");
    members();
    keys();
    watch.await(".events[].value string", "\"delete\"");
    configuration();
    messages(subscriber);
    topics();
    queues();
    crdts();
    aggregates();
    coordination();
    resources();
    services();
    replicas();
    security();
    agent();
    faults();
    outage();
    for (Feed feed : List.of(events, monitor)) {
      feed.await(
          ".accuser string",
          ".event.payload string",
          ".member.rttMillis number",
          ".member.zone string");
    }
    dcore.run("chaos restart n3");
    dcore.run(1, "chaos random --seed=1 --for=1s --expect=kv.reads<0");
    dcore.run("chaos kill n3");
    dcore.run("certs revoke n3 --agent=n1");
    n1.ask("POST /v1/certificates/revoke?certificate=n3");
    dcore.run("certs admit n3 --agent=n1");
    n1.ask("POST /v1/certificates/admit?name=n3");
    dcore.run("down");
    files();
  }

  private void files() throws Exception {
    dcore.run("identity .dcore/n1");
    Path log = dcore.file(".dcore/n2/wal");
    Files.writeString(log.resolve("notes.txt"), "no segment");
    dcore.run("wal inspect .dcore/n2");
    Path segment = log.resolve(dcore.run("wal verify .dcore/n2").first("segments", "file"));
    byte[] whole = Files.readAllBytes(segment);
    byte[] damaged = whole.clone();
    damaged[AMONG_RECORDS] ^= 1;
    Files.write(segment, damaged);
    dcore.run(1, "wal inspect .dcore/n2", ".damage.offset number");
    dcore.run(1, "wal verify .dcore/n2", ".damage.offset number");
    Files.write(segment, whole);
    // A node's log cannot be salvaged. A copy in another directory counts as an application's log.
    Path own = Files.createDirectory(dcore.file("orders"));
    Files.write(own.resolve(segment.getFileName()), whole);
    dcore.run("wal salvage orders salvaged");
    dcore.run("restore store.dcb");
  }

  private void members() throws Exception {
    dcore.run("tags --agent=n1 --set=zone=a --set=role=db");
    dcore.run("tags --agent=n3 --set=zone=b");
    n2.ask("POST /v1/tags?set=zone=a");
    n2.ask("GET /v1/tags");
    dcore.run("event --agent=n1 deploy v2");
    n1.ask(202, "POST /v1/event?name=deploy v3");
    dcore.run("members", ".[].rttMillis number", ".[].zone string");
    dcore.run("members --view=stable", ".members[].name string");
    n1.ask("GET /v1/members", ".[].rttMillis number");
    n1.ask("GET /v1/stable-view", ".members[].name string");
    String[] located = {".roundTrips[].millis number", ".members[].coordinate.x number"};
    dcore.run("topology", located);
    n1.ask("GET /v1/topology", located);
    String[] measured = {".measuredMillis number", ".estimatedMillis number", ".error number"};
    dcore.run("rtt n1 n2", measured);
    n1.ask("GET /v1/rtt?from=n1&to=n2", measured);
    n1.open("GET /v1/events").await(".members[].rttMillis number", ".members[].zone string");
    dcore.run(
        "monitor --agent=n1 --for=300ms", ".members[].rttMillis number", ".members[].zone string");
    dcore.run("drain n2");
    n2.ask("POST /v1/drain?on=false");
    n1.ask("POST /v1/dashboard/drain?member=n2&on=false");
  }

  private void keys() throws Exception {
    Feed watch = n1.open("GET /v1/kv/watch?prefix=k&from=1");
    String lease = dcore.run("lease grant --ttl=10m").field("lease");
    dcore.run("kv put k1 v --lease=" + lease);
    dcore.run("kv get k1");
    dcore.run("kv cas k1 v w");
    dcore.run(1, "kv cas k1 v x");
    dcore.run("kv list");
    dcore.run("lease keep-alive " + lease);
    dcore.run("lease list");
    dcore.run("kv delete k1");
    dcore.run(1, "kv delete --prefix=none");
    dcore.run("lease revoke " + lease);
    lease = n1.ask("POST /v1/lease?ttl=600000").field("lease");
    n1.ask("PUT /v1/kv?key=k2&lease=" + lease + " v");
    n1.ask("GET /v1/kv?key=k2");
    n1.ask("PUT /v1/kv/cas?key=k2&expected=v w");
    n1.ask("PUT /v1/kv/cas?key=k2&expected=v x");
    n1.ask("GET /v1/kv/list?prefix=k");
    n1.ask("POST /v1/lease/keep-alive?lease=" + lease);
    n1.ask("GET /v1/lease");
    n1.ask("DELETE /v1/kv?key=k2");
    n1.ask("DELETE /v1/kv/list?prefix=none");
    n1.ask("POST /v1/lease/revoke?lease=" + lease);
    watch.await(".events[].value string", "\"delete\"");
    dcore.run("quota set billing/ 1MiB");
    n1.ask("PUT /v1/quota?prefix=shop/&bytes=1000");
    dcore.run("quota list");
    n1.ask("GET /v1/quota");
    dcore.run("quota remove billing/");
    n1.ask("DELETE /v1/quota?prefix=shop/");
    n1.ask("PUT /v1/kv?key=kept v");
    dcore.run("trace", ".traces[].parts[].node string");
    n1.ask("GET /v1/traces", ".traces[].parts[].node string");
  }

  private void configuration() throws Exception {
    dcore.run("config set limit 1");
    n1.ask("PUT /v1/config?key=limit&by=ann 2");
    dcore.run("config rollback limit --to=1");
    n1.ask("POST /v1/config/rollback?key=limit&to=2&by=ann");
    // Listings truncate values once their total size exceeds 1 MiB.
    for (String key : List.of("large", "large", "large", "larger", "largest")) {
      n1.ask("PUT /v1/config?key=" + key + "&by=ann " + "x".repeat(400_000));
    }
    for (String key : List.of("limit", "large")) {
      dcore.run("config history " + key);
      n1.ask("GET /v1/config/history?key=" + key);
    }
    dcore.run("config get limit");
    n1.ask("GET /v1/config?key=limit");
    dcore.run("config list");
    n1.ask("GET /v1/config/list");
    dcore.run("config delete limit");
    n1.ask("DELETE /v1/config?key=large&by=ann");
    dcore.run("config purge limit");
    n1.ask("DELETE /v1/config/history?key=large");
  }

  private void messages(Feed subscriber) throws Exception {
    dcore.run("request --agent=n1 n2 echo hello");
    n1.ask("POST /v1/message/request?to=n2&name=echo hello");
    for (String name : List.of("echo", "unknown")) {
      String answered =
          name.equals("echo") ? ".answers[].answer string" : ".answers[].error string";
      dcore.run(Transcript.ANY_EXIT, "query --agent=n1 " + name + " hello", answered);
      n1.ask("POST /v1/message/query?name=" + name + " hello", answered);
    }
    Feed stream = n2.open("GET /v1/message/subscribe?topic=news");
    subscriber.await("begin");
    n1.ask("POST /v1/message/publish?topic=news hello");
    dcore.run("publish --agent=n1 news hello");
    stream.await(".body string");
    subscriber.await(".body string");
    dcore.run("send --agent=n1 n2 hello");
    String number = dcore.run("send --agent=n1 --within=1h n2 hello").field("number");
    dcore.run("explain --agent=n1 --message=" + number);
    n1.ask("GET /v1/message/explain?number=" + number);
    n2.ask("POST /v1/message/confirm?receipt=1");
  }

  private void topics() throws Exception {
    dcore.run("publish --keep prices 1");
    n1.ask("POST /v1/topic/publish?topic=prices 2");
    String reports = "?topic=prices&subscriber=reports";
    String reader = n1.ask("POST /v1/topic/read" + reports).field("reader");
    n1.ask("POST /v1/topic/release" + reports + "&handled=0&reader=" + reader);
    n1.ask("POST /v1/topic/move" + reports + "&from=0");
    reader = n1.ask("POST /v1/topic/read" + reports).field("reader");
    n1.ask(
        "POST /v1/topic/read" + reports + "&handled=0&reader=" + reader, ".messages[].body string");
    n1.ask("GET /v1/topic/messages?topic=prices&from=0", ".messages[].body string");
    dcore.run("subscribe prices --from=1h --idle=300ms", ".body string");
    dcore.run("topic skip prices 1 --subscriber=reports");
    n1.ask("POST /v1/topic/skip" + reports + "&number=1");
    dcore.run("topic keep prices --time=1h");
    n1.ask("POST /v1/topic/keep?topic=prices&time=7200000");
    dcore.run("topic list");
    n1.ask("GET /v1/topic");
    dcore.run("topic delete prices --subscriber=reports");
    n1.ask("DELETE /v1/topic?topic=prices");
  }

  private void queues() throws Exception {
    dcore.run("queue put jobs a --id=a --attempts=1");
    String receipt = dcore.run("queue take jobs --time=10m").first("jobs", "receipt");
    dcore.run("queue extend jobs " + receipt + " --time=10m");
    dcore.run("queue release jobs " + receipt);
    dcore.run("queue list jobs --dead", ".jobs[].job number");
    dcore.run("queue retry jobs --dead");
    dcore.run("queue ack jobs " + dcore.run("queue take jobs --time=10m").first("jobs", "receipt"));
    n1.ask("POST /v1/queue/put?queue=jobs&id=b&attempts=1 b");
    String take = "POST /v1/queue/take?queue=jobs&time=600000";
    String held = "?queue=jobs&receipt=" + n1.ask(take).first("jobs", "receipt");
    n1.ask("POST /v1/queue/extend" + held + "&time=600000");
    n1.ask("POST /v1/queue/release" + held);
    n1.ask("POST /v1/queue/retry?queue=jobs");
    n1.ask("POST /v1/queue/ack?queue=jobs&receipt=" + n1.ask(take).first("jobs", "receipt"));
    for (String id : List.of("c", "d")) {
      n1.ask("POST /v1/queue/put?queue=jobs&delay=600000&id=" + id + " later");
    }
    dcore.run("queue list");
    dcore.run("queue list jobs --limit=1");
    n1.ask("GET /v1/queue");
    n1.ask("GET /v1/queue/jobs?queue=jobs&limit=1");
    dcore.run(1, "queue delete jobs --dead");
    n1.ask("DELETE /v1/queue/jobs?queue=jobs");
    dcore.feed("one\ntwo\n", "queue put work");
  }

  private void crdts() throws Exception {
    Feed stream = n1.open("GET /v1/crdt/watch?name=carts&type=map");
    dcore.run("crdt add visits 2 --agent=n1");
    n1.ask("POST /v1/crdt/add?name=visits&amount=-1");
    dcore.run("crdt enable open");
    dcore.run("crdt disable open");
    dcore.run("crdt set motd hello");
    dcore.run("crdt insert tags red --agent=n1");
    dcore.run("crdt put carts ann tea --agent=n1");
    n1.ask("PUT /v1/crdt?name=carts&type=map&key=bob jam");
    n1.ask("POST /v1/crdt/update?name=carts&type=map {\"edits\":[{\"key\":\"eve\"}]}");
    stream.await(".entry.values[].value string");
    dcore.start("crdt watch carts --agent=n1").await(".entry.values[].value string");
    for (String what : List.of("visits", "carts", "carts ann")) {
      dcore.run("crdt get " + what + " --agent=n1");
    }
    n1.ask("GET /v1/crdt?name=visits&type=counter");
    n1.ask("GET /v1/crdt?name=carts&type=map&key=ann");
    n1.ask("GET /v1/crdt/entries?name=carts&type=map&limit=1");
    dcore.run("crdt list --agent=n1");
    n1.ask("GET /v1/crdt/list");
    dcore.run("crdt status --agent=n1", ".replicas[].agreedMillis number");
    n1.ask("GET /v1/crdt/status", ".replicas[].agreedMillis number");
    dcore.run("crdt remove carts ann --agent=n1");
    n1.ask("DELETE /v1/crdt?name=carts&type=map&key=bob");
    dcore.run("crdt delete tags --agent=n1");
    n1.ask("POST /v1/crdt/clear?name=visits&type=counter");
    n1.ask("POST /v1/crdt/forget?member=n9");
    dcore.run("crdt forget n1 --agent=n1");
  }

  private void aggregates() throws Exception {
    dcore.run("aggregate jobs --publish=2 --agent=n1");
    n1.ask("PUT /v1/aggregate?name=jobs&value=3");
    n1.ask("GET /v1/aggregate?name=jobs&by=zone", ".all.sum number", ".groups[].sum number");
    n1.ask("GET /v1/aggregates", ".aggregates[].sum number");
    dcore.run("aggregate jobs --agent=n1", ".all.sum number");
    n1.ask("DELETE /v1/aggregate?name=jobs");
  }

  private void coordination() throws Exception {
    dcore.start("elect --agent=n1 chief").await(".fencingToken number");
    dcore.run("elect --show chief", ".contenders[].fencingToken number");
    // The command holds the lock until its input is closed.
    Feed _ = dcore.start("lock --agent=n1 door cat");
    dcore.run("lock --show door", ".contenders[].fencingToken number");
    dcore.run("schedules");
    dcore.run("coordinator show");
    n1.ask("GET /v1/coordinator");
    dcore.run("coordinator export keys.jsonl");
    dcore.run("coordinator import keys.jsonl");
    byte[] key = {'c'};
    byte[] watch = WatchMessages.WATCHES.encode(new KvWatch(KeyRange.ofPrefix(key), 0));
    Feed notices =
        n1.open("GET /v1/coordinator/watch?watch=" + URLEncoder.encode(text(watch), ISO_8859_1));
    byte[] put =
        KvMessages.MUTATIONS.encode(
            new KvMutation.PutForTime(key, key, Duration.ofHours(1).toNanos()));
    n1.ask("POST /v1/coordinator/execute " + text(put));
    n1.ask("POST /v1/coordinator/ask " + text(KvMessages.QUERIES.encode(new KvQuery.Get(key, 0))));
    n1.ask(
        "POST /v1/coordinator/keep-alive?lease="
            + n1.ask("POST /v1/lease?ttl=600000").field("lease"));
    notices.await(".notice string");
    n1.ask("POST /v1/calls");
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  private void resources() throws Exception {
    // Agents register as candidates only once a resource exists, and `create` does not wait for an
    // owner if no registered candidate fits. So let all agents register before using `--needs`.
    dcore.run("resource create r0 --type=shard");
    n1.ask(
        "GET /v1/resources/explain?name=r0",
        "\"name\":\"n1\"",
        "\"name\":\"n2\"",
        "\"name\":\"n3\"");
    dcore.run("resource delete r0");
    String all = " --type=shard --from=a --to=m --spread=zone --needs=zone=a --tag=size=s";
    dcore.run("resource create r1" + all);
    n1.ask(
        "POST /v1/resources/create?name=r2&type=shard&from=m&to=z&spread=zone&needs=zone=a&tags=size=s");
    dcore.run("resource type shard --quota=10");
    n1.ask("POST /v1/resources/type?type=shard&quota=10");
    dcore.run("resource move r1 n1");
    n1.ask("POST /v1/resources/move?name=r2&to=n1");
    String[] explained = {".owner string", ".nodes[].refusal string"};
    dcore.run("resource explain r1", explained);
    n1.ask("GET /v1/resources/explain?name=r1", explained);
    dcore.run("resource list", ".resources[].owner string");
    n1.ask("GET /v1/resources", ".resources[].owner string");
    dcore.run("rebalance --dry-run", ".moves[].name string");
    n1.ask("GET /v1/resources/balance", ".moves[].name string");
    n1.ask("POST /v1/resources/balance", ".moves[].name string");
    dcore.run("resource delete r1");
    n1.ask("POST /v1/resources/delete?name=r2");
  }

  private void services() throws Exception {
    // The admin API fails this health check with 401, which fills the instance's `detail` field.
    int port = Address.parse(n1.facts().admin()).port();
    dcore.run(
        "service register web --agent=n1 --check=http:/v1/status --tag=a --port=" + port,
        ".detail string");
    n1.ask("POST /v1/services/api?check=http:/v1/status&tag=a&port=" + port, ".detail string");
    dcore.run("service list", ".services[].tags[] string");
    dcore.run("service list web", ".instances[].detail string");
    n1.ask("GET /v1/services", ".services[].tags[] string");
    n1.ask("GET /v1/services/api", ".instances[].detail string");
    dcore.run("service remove web --id=127.0.0.1:" + port);
    n1.ask("DELETE /v1/services/api?id=127.0.0.1:" + port);
  }

  private void replicas() throws Exception {
    lead();
    n1.ask(202, "POST /v1/group/transfer?to=n2");
    lead();
    n1.ask("POST /v1/group/voters?remove=n3");
    dcore.run("voters --add=n3");
    dcore.run("quorum set roles=db");
    String[] judged = {".leader string", ".voters[].role string", ".voters[].zone string"};
    dcore.run("quorum show", judged);
    dcore.run(Transcript.ANY_EXIT, "quorum what-if --lose=n1", judged);
    n1.ask("GET /v1/quorum?lose=n1", judged);
    n1.ask("POST /v1/quorum?policy=none");
    dcore.run("checkpoint --agent=n1");
    dcore.run("compact --agent=n1");
    n1.ask("POST /v1/store/checkpoint");
    n1.ask("POST /v1/store/compact");
    n1.ask("GET /v1/store");
    n1.ask("GET /v1/group", ".followers[].lag number", ".risks[] string");
    n1.ask("GET /v1/store/backup");
    n1.ask("POST /v1/store/backup");
    dcore.run("backup store.dcb");
    dcore.run("backup --verify store.dcb");
    dcore.run("status", ".store.replicas[].lag number", ".viewAgreement number", ".leader string");
    dcore.run("up --detach", ".store.replicas[].lag number", ".leader string");
  }

  /// Makes `n1` the leader, because some requests are accepted only by the leader.
  private void lead() throws Exception {
    n1.ask("POST /v1/dashboard/lead?member=n1");
    n1.ask("GET /v1/group", "\"role\":\"leader\"", ".followers[].lag number");
  }

  private void security() throws Exception {
    dcore.run("access grant ann read --expires=1h");
    String token = n1.ask("POST /v1/access?name=bob&role=read&expires=3600000").field("token");
    n1.refuses(403, "POST /v1/drain?on=false", token);
    n1.refuses(401, "GET /v1/status", "wrong");
    dcore.run("access list");
    n1.ask("GET /v1/access");
    dcore.run("access revoke ann");
    n1.ask("DELETE /v1/access?name=bob");
    dcore.run("dashboard --no-browser");
    n1.ask("POST /v1/access/dashboard?role=read");
    dcore.run("token create");
    n1.ask("POST /v1/tokens?expires=60000");
    String first = n1.ask("GET /v1/keys").first("keys", "number");
    String second = dcore.run("keys install").field("number");
    dcore.run("keys use " + second);
    dcore.run("keys remove " + first);
    n1.ask("POST /v1/keys/use?number=" + n1.ask("POST /v1/keys").field("number"));
    n1.ask("DELETE /v1/keys?number=" + second);
    n1.ask("POST /v1/protection?level=complete");
    dcore.run("certs renew --agent=n2");
    n2.ask("POST /v1/certificates/renew");
    n2.ask("POST /v1/certificates/authority");
    String authority = Authority.generate("dcore").pemWithKey();
    n2.ask("PUT /v1/certificates/authority " + authority);
    dcore.run("certs replace-authority");
    dcore.run("certs show");
    n1.ask("GET /v1/certificates");
  }

  private void agent() throws Exception {
    // A malformed datagram increments one of the agent's `refused` counters.
    Address address = Address.parse(n1.facts().address());
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.send(
          new DatagramPacket(
              new byte[1], 1, new InetSocketAddress(address.host(), address.port())));
    }
    n1.ask("GET /v1/status", ".refused.* number", ".viewAgreement number");
    for (String path :
        List.of(
            "/metrics",
            "/health/live",
            "/health/ready",
            "/health/startup",
            "/dashboard",
            "/dashboard/page.js",
            "/v1/process",
            "/v1/doctor",
            "/v1/log")) {
      n1.ask("GET " + path);
    }
    n1.ask("GET /v1/proof?challenge=abc");
    n1.ask("GET /v1/openapi.json");
    n1.open("GET /v1/log/follow?lines=5").await(".text string");
    n1.ask("GET /v1/dashboard", ".agents[].group.followers[].lag number");
    dcore.run("logs --lines=5");
    dcore.run("metrics --agent=n1");
    dcore.run("dump dump.zip --agent=n1");
    n1.ask(400, "GET /v1/kv");
    n1.ask(404, "GET /v1/kv?key=none");
    n1.ask(405, "POST /v1/status");
    n1.ask(409, "POST /v1/force-leave?member=n1");
    n1.ask(413, "POST /v1/event?name=large " + "x".repeat(20_000));
  }

  private void faults() throws Exception {
    dcore.run("chaos net n2->n3 --delay=1ms");
    dcore.run("chaos disk n3 --slow=1ms");
    n1.ask("POST /v1/chaos?fault=disk+n1+--slow+1ms");
    dcore.run("chaos list", ".faults[].victim string");
    n1.ask("GET /v1/chaos", ".faults[].victim string");
    dcore.run("chaos pause n3 --for=100ms");
    dcore.run("chaos partition n3 --for=100ms");
    dcore.run("chaos heal");
    n1.ask("DELETE /v1/chaos");
    // The opposite direction stays open, so n3 remains a member.
    dcore.run("chaos net n1->n3 --drop=100% --for=10m");
    String[] broken = {
      ".broken[].from string", ".paths[].missedAgoMillis number", ".paths[].roundTripMillis number"
    };
    dcore.run(Transcript.ANY_EXIT, "reachability --agent=n2", broken);
    n2.ask("GET /v1/reachability", broken);
    String[] reported = {
      ".silent.* string",
      ".members[].store.leader string",
      ".members[].applications[].address string"
    };
    dcore.run(Transcript.ANY_EXIT, "overview --agent=n1", reported);
    n1.ask("GET /v1/overview", reported);
    n1.ask("GET /v1/mismatches");
    dcore.run(
        Transcript.ANY_EXIT,
        "app list --agent=n1",
        ".silent.* string",
        ".applications[].address string");
    dcore.run("chaos heal");
  }

  /// Kills `n3` and returns whether one survivor accused it and the other confirmed. This is not
  /// guaranteed, because both may accuse it at the same time.
  private boolean killAndExplain() throws Exception {
    dcore.run("chaos kill n3");
    Set<String> printed = new TreeSet<>();
    Set<String> answered = new TreeSet<>();
    for (String agent : List.of("n1", "n2")) {
      Api api = dcore.api(".dcore/" + agent);
      answered.addAll(api.ask("GET /v1/explain?member=n3", "\"state\":\"dead\"").facts());
      printed.addAll(dcore.run("explain n3 --agent=" + agent).facts());
    }
    List<String> wanted =
        List.of(".accuserSteps[].via string", ".steps[].via string", ".confirmedBy[] string");
    return printed.containsAll(wanted) && answered.containsAll(wanted);
  }

  private void outage() throws Exception {
    for (int deaths = 1; !killAndExplain(); deaths++) {
      assertTrue(deaths < DEATHS_MAX, "no survivor has explained the accusation of the other");
      dcore.run("chaos restart n3");
    }
    String[] audited = {".silent[].agent string", ".silent[].reason string"};
    dcore.run(Transcript.ANY_EXIT, "audit --agent=n2 --lines=5", audited);
    n2.ask("GET /v1/audit?lines=5", audited);
    for (int i = 0; i < 4; i++) {
      n1.ask("POST /v1/message/keep?to=n3&timeout=100 lost");
    }
    n1.ask("GET /v1/dashboard/events", ".[].accuser string");
    dcore.run(Transcript.ANY_EXIT, "doctor");
    dcore.run("keys list");
    String dead = ".letters[].number number";
    dcore.run(
        "dead-letters delete --agent=n1 "
            + dcore.run("dead-letters list --agent=n1", dead).first("letters", "number"));
    n1.ask(
        "POST /v1/message/discard?number="
            + n1.ask("GET /v1/message/dead?limit=10", dead).first("letters", "number"));
    dcore.run(
        "dead-letters retry --agent=n1 "
            + n1.ask("GET /v1/message/dead?limit=10", dead).first("letters", "number"));
    n1.ask(
        "POST /v1/message/retry?number="
            + n1.ask("GET /v1/message/dead?limit=10", dead).first("letters", "number"));
  }
}
