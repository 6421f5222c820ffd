package dev.dcore.sim.pairs;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.sim.pairs.Pair.eventually;
import static dev.dcore.sim.pairs.Pair.soon;
import static dev.dcore.sim.pairs.Site.SHARED;
import static dev.dcore.sim.pairs.Site.TIMEOUT;
import static dev.dcore.sim.pairs.Use.stored;
import static dev.dcore.sim.pairs.Use.unstored;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.internal.store.access.AccountChange;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.Aggregates;
import dev.dcore.node.Applications;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Chaos;
import dev.dcore.node.Cluster;
import dev.dcore.node.Configuration;
import dev.dcore.node.CrdtSet;
import dev.dcore.node.Crdts;
import dev.dcore.node.Dcore;
import dev.dcore.node.Group;
import dev.dcore.node.Job;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptLease;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.KeyChange;
import dev.dcore.node.MemberAggregates;
import dev.dcore.node.Messages;
import dev.dcore.node.Node;
import dev.dcore.node.RateLimiter;
import dev.dcore.node.Records;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.ReplicatedMachine;
import dev.dcore.node.Requests;
import dev.dcore.node.Resources;
import dev.dcore.node.Security;
import dev.dcore.node.Setting;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.Watch;
import dev.dcore.node.WriteTraces;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.audit.AuditFeature;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.coordination.CoordinationFeature;
import dev.dcore.node.internal.coordination.applications.ApplicationsFeature;
import dev.dcore.node.internal.coordination.catalogue.CatalogueFeature;
import dev.dcore.node.internal.coordination.configuration.ConfigurationFeature;
import dev.dcore.node.internal.coordination.limiter.LimiterFeature;
import dev.dcore.node.internal.coordination.resources.ResourcesFeature;
import dev.dcore.node.internal.coordination.schedules.SchedulesFeature;
import dev.dcore.node.internal.crdt.CrdtFeature;
import dev.dcore.node.internal.diagnostics.DiagnosticsFeature;
import dev.dcore.node.internal.etcd.EtcdAccounts;
import dev.dcore.node.internal.etcd.EtcdService;
import dev.dcore.node.internal.members.MembersFeature;
import dev.dcore.node.internal.members.OptionComparison;
import dev.dcore.node.internal.members.StoppingMembers;
import dev.dcore.node.internal.members.aggregates.AggregatesFeature;
import dev.dcore.node.internal.messaging.MessagingFeature;
import dev.dcore.node.internal.messaging.queue.QueueFeature;
import dev.dcore.node.internal.messaging.topics.TopicsFeature;
import dev.dcore.node.internal.operations.chaos.ChaosFeature;
import dev.dcore.node.internal.operations.dashboard.DashboardFeature;
import dev.dcore.node.internal.operations.tracing.TracingFeature;
import dev.dcore.node.internal.remote.RemoteFeature;
import dev.dcore.node.internal.security.SecurityFeature;
import dev.dcore.node.internal.store.KeptAccess;
import dev.dcore.node.internal.store.LastBackup;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.reconciliation.ReconciliationFeature;
import dev.dcore.sim.program.Simulated;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/// The ordinary use of each feature. To add one, write a method with [Row], and add its line to the
/// manual's table.
final class Rows {
  private static final byte[] EMPTY = {};

  private final Site site;
  private final Caller caller;
  private final Dcore dcore;

  /// A name that only this row and this caller use.
  private final String name;

  private final List<String> received = new CopyOnWriteArrayList<>();

  Rows(Site site, Caller caller, String name) {
    this.site = site;
    this.caller = caller;
    this.dcore = caller.dcore();
    this.name = name;
  }

  static List<Method> all() {
    return Stream.of(Rows.class.getDeclaredMethods())
        .filter(each -> each.isAnnotationPresent(Row.class))
        .sorted(Comparator.comparing(Method::getName))
        .toList();
  }

  // ------------------------------------------------------------------------------------------ keys

  @Row(
      name = "put a key",
      covers = {StoreFeature.class, RemoteFeature.class, TextKeyValues.class})
  Use put() {
    TextKeyValues keys = dcore.keyValues();
    return stored(value -> keys.put(value, value), this::hasKey);
  }

  @Row(name = "read a key")
  Use get() throws Exception {
    TextKeyValues keys = dcore.keyValues();
    prepare(value -> keys.put(value, value));
    return new Use.Query(value -> assertEquals(Optional.of(value), keys.get(value)));
  }

  @Row(name = "delete a key")
  Use delete() throws Exception {
    TextKeyValues keys = dcore.keyValues();
    prepare(value -> keys.put(value, value));
    return stored(value -> assertTrue(keys.delete(value)), value -> !hasKey(value));
  }

  @Row(name = "run a transaction")
  Use transact() throws Exception {
    TextKeyValues keys = dcore.keyValues();
    keys.put(name, "");
    return stored(
        value ->
            keys.transact(
                transaction -> {
                  transaction.put(value, transaction.get(name).orElseThrow() + value);
                  return true;
                }),
        this::hasKey);
  }

  @Row(name = "store a record that expires")
  Use putRecord() {
    TextKeyValues keys = dcore.keyValues();
    Records<byte[]> records = keys.records("", byte[].class);
    return stored(
        value ->
            keys.transact(
                transaction -> {
                  var _ = records.listIn(transaction, value);
                  records.putIn(
                      transaction,
                      value,
                      value.getBytes(StandardCharsets.UTF_8),
                      Duration.ofDays(1));
                  return true;
                }),
        this::hasKey);
  }

  @Row(name = "watch keys")
  Use watch() throws Exception {
    dcore.keyValues().put(name, "");
    Watch<KeyChange> watch = dcore.keyValues().watch(name);
    Thread.startVirtualThread(
        new FutureTask<>(
            () -> {
              while (!watch.isClosed()) {
                switch (watch.poll(TIMEOUT)) {
                  case KeyChange.Put put -> received.add(put.value());
                  case KeyChange.Snapshot all -> received.addAll(all.keys().values());
                  case KeyChange.Deleted _ -> fail("nobody deletes the key");
                  case null -> {}
                }
              }
              return true;
            }));
    return new Use.Listener(value -> witness().keyValues().put(name, value), received);
  }

  @Row(name = "keep a lease")
  Use lease() throws Exception {
    KeptLease lease = dcore.keyValues().lease(LinearizableStore.LEASE);
    dcore.keyValues().put(name, name, lease);
    return new Use.Hold(lease::held, () -> hasKey(name));
  }

  @Row(name = "put through etcd's service", membersOnly = true, covers = EtcdService.class)
  Use etcd() {
    EtcdService etcd = MemberNode.of(node()).etcd();
    return stored(
        value -> etcd.put(EtcdRequest.Put.of(utf8(value), utf8(value), 0)).get(), this::hasKey);
  }

  @Row(name = "add a role of etcd's API", membersOnly = true, covers = KeptAccess.class)
  Use account() {
    Pass root = Pass.lasting("root", Role.ADMINISTER);
    EtcdAccounts accounts = MemberNode.of(node()).etcd().accounts(() -> {});
    return unstored(
        value -> root.call(() -> accounts.change(AccountChange.addRole(value))).get(),
        value -> {
          try (EtcdAccounts other = MemberNode.of(witness()).etcd().accounts(() -> {})) {
            return other.read().get().role(value).isPresent();
          }
        });
  }

  @Row(name = "command a state machine", covers = ReplicatedMachine.class)
  Use machine() {
    ReplicatedMachine machine = dcore.stateMachine(SHARED);
    return stored(
        value -> assertArrayEquals(utf8(value), machine.submit(utf8(value)).get()),
        value -> witness().stateMachine(SHARED).query(utf8(value)).get().length > 0);
  }

  // ---------------------------------------------------------------------------------- coordination

  @Row(
      name = "acquire a lock",
      covers = {CoordinationFeature.class, LinearizableStore.class})
  Use lock() throws Exception {
    Lock lock = dcore.locks().lock(name);
    AtomicLong token = new AtomicLong();
    return new Use.Query(
        _ -> {
          try (Grant grant = lock.acquire(TIMEOUT)) {
            assertTrue(token.getAndSet(grant.fencingToken()) < grant.fencingToken());
          }
        });
  }

  @Row(name = "stay the elected leader")
  Use lead() throws Exception {
    Grant grant = dcore.locks().election(name).lead(TIMEOUT);
    return new Use.Hold(grant::held, () -> witness().locks().election(name).leader().isPresent());
  }

  @Row(name = "run a schedule")
  Use schedule() {
    List<String> sent = new CopyOnWriteArrayList<>();
    var _ = dcore.schedule(name, "*/2 * * * * *", ZoneOffset.UTC, _ -> received.addAll(sent));
    return new Use.Listener(sent::add, received);
  }

  @Row(name = "list the schedules", covers = SchedulesFeature.class)
  Use schedules() {
    var _ = dcore.schedule(name, "@yearly", ZoneOffset.UTC, _ -> {});
    return new Use.Query(
        _ -> eventually(() -> http().get("/v1/schedules").toString().contains(name)));
  }

  @Row(name = "add to a new counter")
  Use count() throws Exception {
    LinearizableStore locks = dcore.locks();
    return stored(
        value -> assertEquals(5, locks.counter(value).add(5)),
        value -> witness().locks().counter(value).get() == 5);
  }

  @Row(name = "pass a barrier")
  Use barrier() throws Exception {
    LinearizableStore locks = dcore.locks();
    return new Use.Query(
        value -> {
          var other =
              new FutureTask<>(
                  () -> {
                    witness().locks().barrier(value, 2).await(TIMEOUT);
                    return true;
                  });
          Node _ = witness(); // Both parties begin to wait together.
          Thread.startVirtualThread(other);
          locks.barrier(value, 2).await(TIMEOUT);
          assertTrue(other.get());
        });
  }

  @Row(name = "join a group", covers = Registry.class)
  Use announce() throws Exception {
    Registry group = dcore.locks().group(name);
    Map<String, String> tags = new TreeMap<>();
    return new Use.Query(
        value -> {
          tags.put(value, "");
          group.announce(tags);
          eventually(() -> group.participants().stream().anyMatch(it -> it.tags().equals(tags)));
        });
  }

  @Row(
      name = "change a setting",
      covers = {ConfigurationFeature.class, Configuration.class})
  Use set() throws Exception {
    Setting<String> setting = dcore.configuration().setting(name, String.class, "");
    return stored(
        setting::set,
        value ->
            witness().configuration().history(name).stream()
                .anyMatch(it -> has(it.value(), value)));
  }

  @Row(name = "follow a setting")
  Use follow() throws Exception {
    var _ = dcore.configuration().setting(name, String.class, "").onChange(received::add);
    return new Use.Listener(value -> witness().configuration().set(name, utf8(value)), received);
  }

  @Row(name = "delete a setting")
  Use unset() throws Exception {
    Configuration settings = dcore.configuration();
    prepare(value -> settings.set(value, utf8(value)));
    return stored(
        value -> assertTrue(settings.delete(value, "author").isPresent()),
        value -> witness().configuration().get(value).isEmpty());
  }

  @Row(
      name = "register a service",
      covers = {CatalogueFeature.class, Catalogue.class})
  Use register() throws Exception {
    Catalogue services = dcore.services();
    return new Use.Change(
        value -> services.register(value, 80, () -> true),
        value -> !witness().services().healthy(value).isEmpty(),
        caller.isMember() ? Use.Lifetime.STORE : Use.Lifetime.SESSION);
  }

  @Row(name = "report a service's health")
  Use health() throws Exception {
    AtomicBoolean healthy = new AtomicBoolean(true);
    var _ = dcore.services().register(name, 80, healthy::get);
    return new Use.Background(
        () -> {
          healthy.set(false);
          eventually(() -> witness().services().healthy(name).isEmpty());
          healthy.set(true);
          return soon(() -> witness().services().healthy(name).size() == 1);
        });
  }

  @Row(name = "follow a service")
  Use discover() throws Exception {
    var _ = dcore.services().subscribe(name, all -> all.forEach(it -> received.addAll(it.tags())));
    return new Use.Listener(
        value -> witness().services().register(name, 80, List.of(value), "", Catalogue.INTERVAL),
        received);
  }

  // ----------------------------------------------------------------------------- queues and topics

  @Row(
      name = "put a job",
      covers = {QueueFeature.class, JobQueue.class})
  Use enqueue() {
    JobQueue<String> queue = dcore.queue(name, String.class);
    return stored(value -> queue.put(value).get(), value -> hasJob(name, value));
  }

  @Row(
      name = "take a permit of a new limiter",
      covers = {LimiterFeature.class, RateLimiter.class})
  Use permit() {
    return new Use.Query(value -> assertTrue(dcore.rateLimiter(value, 10, 1).acquire(TIMEOUT)));
  }

  @Row(name = "take and finish a job")
  Use take() throws Exception {
    prepare(value -> dcore.queue(value, String.class).put(value).get());
    return stored(
        value -> {
          Job<String> job =
              dcore.queue(value, String.class).take(1, TIMEOUT, TIMEOUT).get().getFirst();
          assertEquals(value, job.body());
          assertTrue(job.ack().get());
        },
        value -> !hasJob(value, value));
  }

  @Row(name = "receive a new job")
  Use work() {
    var _ = dcore.queue(name, String.class).work((value, _) -> received.add(value));
    return new Use.Listener(
        value -> witness().queue(name, String.class).put(value).get(), received);
  }

  @Row(
      name = "publish to a durable topic",
      covers = {TopicsFeature.class, KeptTopic.class})
  Use publish() {
    KeptTopic<String> topic = dcore.durableTopic(name, String.class);
    return stored(
        value -> topic.publish(value).get(),
        value ->
            witness()
                .durableTopic(name, String.class)
                .read(0, Duration.ZERO)
                .get()
                .messages()
                .stream()
                .anyMatch(it -> has(it.bytes(), value)));
  }

  @Row(name = "receive from a durable topic")
  Use subscribe() {
    var _ =
        dcore
            .durableTopic(name, String.class)
            .subscribe("reader", (value, _) -> received.add(value));
    return new Use.Listener(
        value -> witness().durableTopic(name, String.class).publish(value).get(), received);
  }

  // -------------------------------------------------------------------------------------- messages

  @Row(
      name = "receive from a plain topic",
      covers = {MessagingFeature.class, Messages.class})
  Use listen() {
    var _ =
        dcore instanceof DcoreClient client
            ? client.subscribe(name, String.class, received::add)
            : node().messages().topic(name, String.class).subscribe(received::add);
    return new Use.Listener(
        value -> witness().messages().topic(name, String.class).publish(value).get(),
        received,
        false);
  }

  @Row(name = "send a request to a member", covers = Requests.class)
  Use request() {
    Requests requests = dcore.requests();
    return echoed(value -> requests.toMember("n3", SHARED, value, String.class, TIMEOUT));
  }

  @Row(name = "send on a reliable channel", membersOnly = true)
  Use channel() {
    ReliableChannel channel = node().messages().reliable(SHARED);
    return unstored(value -> channel.send("n3", SHARED, value).get(), site.handled::contains);
  }

  @Row(
      name = "create a resource",
      covers = {ResourcesFeature.class, Resources.class})
  Use create() {
    return stored(this::createResource, value -> witness().resources().find(value).isPresent());
  }

  @Row(name = "send a request to a resource")
  Use resource() throws Exception {
    createResource(name);
    var _ = witness().resources().move(name, "n1");
    Requests requests = dcore.requests();
    return echoed(value -> requests.toResource(name, SHARED, value, String.class, TIMEOUT));
  }

  @Row(
      name = "call a singleton application",
      membersOnly = true,
      covers = {ApplicationsFeature.class, Applications.class})
  Use application() {
    Applications applications = node().applications();
    return echoed(value -> applications.request(SHARED, "key", value, String.class, TIMEOUT));
  }

  // ------------------------------------------------------------------------- data without a leader

  @Row(
      name = "update a replicated set",
      covers = {CrdtFeature.class, Crdts.class})
  Use update() {
    CrdtSet set = dcore.crdts().set(name);
    return unstored(set::add, value -> witness().crdts().set(name).contains(value));
  }

  @Row(name = "follow a replicated set")
  Use observe() throws Exception {
    var _ = dcore.crdts().set(name).onChange((element, _) -> received.add(element));
    return new Use.Listener(value -> witness().crdts().set(name).add(value), received);
  }

  @Row(
      name = "read an aggregate",
      covers = {AggregatesFeature.class, Aggregates.class, MemberAggregates.class})
  Use aggregate() {
    Aggregates aggregates = dcore.aggregates();
    return new Use.Query(
        _ -> eventually(() -> aggregates.get(SHARED).filter(it -> it.sum() == 7).isPresent()));
  }

  // ------------------------------------------------------------------------------------ operations

  @Row(
      name = "list the members",
      covers = {MembersFeature.class, Cluster.class})
  Use members() {
    return new Use.Query(
        _ -> {
          List<Member> all = caller.isMember() ? node().cluster().members() : dcore.members();
          assertTrue(all.stream().map(Member::name).toList().containsAll(Site.AGENTS));
        });
  }

  @Row(name = "compare the members' options", covers = OptionComparison.class)
  Use options() {
    return new Use.Query(
        _ -> assertTrue(http().get("/v1/mismatches").list("mismatches").isEmpty()));
  }

  @Row(
      name = "take a backup",
      covers = {Group.class, LastBackup.class})
  Use backup() {
    return new Use.Query(
        _ -> {
          Path file = Files.createTempFile(name, ".dcb");
          try (OutputStream out = Files.newOutputStream(file)) {
            http().copy("/v1/store/backup?format=2", out);
          }
          assertEquals(List.of(), BackupContents.read(file).lacks());
          http().post("/v1/store/backup");
        });
  }

  @Row(
      name = "grant a token",
      covers = {SecurityFeature.class, Security.class})
  Use grant() {
    return unstored(
        value -> http().post("/v1/access", "name", value, "read", value),
        value -> site.owner("n3").get("/v1/access").toString().contains(value));
  }

  @Row(name = "search the audit log", covers = AuditFeature.class)
  Use audit() throws Exception {
    site.owner("n3").send("PUT", "/v1/kv", EMPTY, "key", name);
    return new Use.Query(
        _ ->
            eventually(
                () ->
                    http().get("/v1/audit", "name", name).list("lines").toString().contains(name)));
  }

  @Row(name = "open the dashboard", covers = DashboardFeature.class)
  Use dashboard() {
    return new Use.Query(
        _ ->
            assertTrue(
                http().get("/v1/dashboard").toString().contains("n3")
                    || site.node("n3").whenDown().isDone()));
  }

  @Row(name = "read an agent's log", covers = DiagnosticsFeature.class)
  Use log() {
    return new Use.Query(
        _ -> assertEquals(SHARED, http().list("/v1/log").getFirst().exact("text")));
  }

  @Row(
      name = "trace a write",
      covers = {TracingFeature.class, WriteTraces.class})
  Use trace() {
    return new Use.Background(
        () -> {
          http().send("PUT", "/v1/kv", EMPTY, "key", name);
          return soon(() -> !http().get("/v1/traces").list("traces").isEmpty());
        });
  }

  @Row(
      name = "inject a fault",
      covers = {ChaosFeature.class, Chaos.class})
  Use chaos() {
    return new Use.Query(
        _ -> {
          String id =
              http()
                  .post("/v1/chaos", "fault", "net n2->n3 --delay 1ms", "force", true)
                  .exact("id");
          assertTrue(http().get("/v1/chaos").toString().contains(id));
        });
  }

  @Row(name = "look for diverged keys", covers = ReconciliationFeature.class)
  Use reconcile() {
    return new Use.Query(
        _ ->
            assertNull(
                http().post("/v1/reconcile", "rule", "last").get("keys"),
                "shared keys never differ"));
  }

  @Row(name = "shut down", last = true, covers = StoppingMembers.class)
  Use close() {
    return new Use.Query(
        _ -> {
          long begun = Simulated.nanos();
          dcore.close();
          assertTrue(Simulated.nanos() - begun < TIMEOUT.toNanos(), "it has waited for a timeout");
          eventually(
              () ->
                  witness().cluster().member(dcore.name()).stream()
                      .allMatch(it -> it.state() == MemberState.LEFT));
        });
  }

  private Node node() {
    return (Node) dcore;
  }

  private Node witness() throws InterruptedException {
    return site.witness();
  }

  private AdminClient http() throws Exception {
    return caller.http().call();
  }

  /// Creates in advance what each round consumes.
  private void prepare(Use.Call call) throws Exception {
    for (Round round : Round.values()) {
      call.with(round.value(name));
    }
  }

  private Use echoed(Function<String, Future<String>> request) {
    return unstored(
        value -> assertEquals(value, request.apply(value).get()), site.handled::contains);
  }

  private void createResource(String resource) throws Exception {
    if (caller.isMember()) {
      var _ = node().resources().create(resource, ResourceSpec.of(SHARED + "-type"));
    } else {
      http().post("/v1/resources/create", "name", resource, "type", SHARED + "-type");
    }
  }

  private boolean hasKey(String key) throws Exception {
    return witness().keyValues().get(key).equals(Optional.of(key));
  }

  private boolean hasJob(String queue, String value) throws Exception {
    return witness().queue(queue, String.class).list(false, EMPTY, 10).get().jobs().stream()
        .anyMatch(it -> has(it.body(), value));
  }

  private static boolean has(byte[] encoded, String value) {
    return new String(encoded, StandardCharsets.UTF_8).contains(value);
  }
}
