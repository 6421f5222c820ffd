package dev.dcore.bench.features;

import static dev.dcore.bench.features.Feature.needing;
import static dev.dcore.bench.features.Turn.PATIENCE;
import static dev.dcore.bench.features.Turn.require;
import static dev.dcore.node.Dcore.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.bench.features.Turn.Operation;
import dev.dcore.io.coordinators.Counter;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.node.CrdtCounter;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.JobHandler;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.KeyChange;
import dev.dcore.node.RateLimiter;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.Watch;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.testbed.process.Child;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/// The table of features, and their loads. To measure another feature, add a row to [#ALL].
final class Features {
  /// The rate and the burst of the limiter, which are too high to refuse anything.
  private static final int LIMIT = 100_000_000;

  private static final int LISTED_KEYS = 10;

  static final Feature PUT =
      needing(0, 1, "put")
          .withValues()
          .java(t -> writes(t, c -> t.dcore.keyValues().put(t.key(c), t.value)))
          .http(t -> writes(t, c -> t.leader.send("PUT", "/v1/kv?key=" + t.key(c), t.value)))
          .command(t -> writes(t, c -> t.leader.run("kv put", t.key(c), t.value)));

  static final Feature GET =
      needing(1, 0, "get")
          .withValues()
          .java(t -> reads(t, () -> t.dcore.keyValues().get(t.key(0)).orElse("")))
          .http(
              t -> reads(t, () -> t.leader.send("GET", "/v1/kv?key=" + t.key(0), "").text("value")))
          .command(t -> reads(t, () -> t.leader.run("kv get", t.key(0))));

  static final List<Feature> ALL =
      List.of(
          PUT,
          GET,
          needing(0, 1, "put-ttl")
              .java(t -> writes(t, c -> putWithTimeToLive(t, c)))
              .http(
                  t ->
                      writes(
                          t,
                          c -> t.leader.send("PUT", "/v1/kv?ttl=120000&key=" + t.key(c), t.value)))
              .command(t -> writes(t, c -> t.leader.run("kv put --ttl=2m", t.key(c), t.value))),
          needing(1, 1, "transaction").withValues().java(t -> transactions(t, t::key)),
          needing(1, 1, "hot-key").java(t -> transactions(t, _ -> t.key(0))),
          needing(1, 1, "listing").java(Features::listings),
          needing(0, 1, "counter").java(Features::counter),
          needing(0, 2, "lock")
              .java(t -> c -> hold(t.dcore.locks().lock(t.name + "-" + c)))
              .command(t -> c -> t.leader.run("lock", t.name + "-" + c, "--", "true")),
          needing(0, 2, "semaphore-free")
              .java(t -> semaphore(t, t.callers + 1))
              .command(
                  t ->
                      _ -> t.leader.run("lock --permits=" + (t.callers + 1), t.name, "--", "true")),
          needing(0, 2, "semaphore-full").java(t -> semaphore(t, Math.ceilDiv(t.callers, 2))),
          needing(0, 1, "limiter")
              .java(Features::limiter)
              .http(Features::httpLimiter)
              .command(
                  t ->
                      _ ->
                          t.leader.run(
                              "limiter acquire", "--rate=" + LIMIT, "--burst=" + LIMIT, t.name)),
          needing(0, 2, "job")
              .withValues()
              .java(t -> jobs(t, _ -> JobOptions.DEFAULT, (_, _) -> {}))
              .http(t -> httpJobs(t, _ -> ""))
              .command(t -> commandJobs(t, _ -> "")),
          needing(0, 2, "keyed-job")
              .java(t -> jobs(t, c -> JobOptions.DEFAULT.withKey("k" + c), (_, _) -> {}))
              .http(t -> httpJobs(t, c -> "&key=k" + c))
              .command(t -> commandJobs(t, c -> " --key=k" + c)),
          needing(1, 2, "job-ackin").java(t -> bookings(t, t.callers)),
          needing(1, 2, "job-ackin-hot-key").java(t -> bookings(t, 1)),
          needing(0, 1, "topic")
              .withValues()
              .java(Features::topic)
              .http(Features::httpTopic)
              .command(Features::commandTopic),
          needing(0, 1, "watch")
              .withValues()
              .java(t -> watches(t, 1))
              .http(Features::httpWatch)
              .command(Features::commandWatch),
          needing(0, 1, "200-watches").java(t -> watches(t, 200)),
          needing(1, 0, "request")
              .withValues()
              .java(t -> returnsValue(t, () -> echo(t)))
              .http(t -> returnsValue(t, () -> httpEcho(t)))
              .command(
                  t ->
                      returnsValue(
                          t, () -> t.leader.run("request", t.leader.name(), "echo", t.value))),
          needing(0, 1, "crdt")
              .java(t -> additions(t, _ -> t.dcore.crdts().counter(t.name).add(1)))
              .http(t -> additions(t, _ -> t.leader.post("/v1/crdt/add?name=" + t.name, "")))
              .command(t -> additions(t, _ -> t.leader.run("crdt add", t.name))));

  private Features() {}

  // Keys

  private static Operation writes(Turn t, Operation put) {
    deleteKeysAfter(t);
    t.check(
        () -> {
          Collection<String> values = t.dcore.keyValues().list(t.prefix()).values();
          require(values.stream().filter(t.value::equals).count() == t.callers, "a put was lost");
        });
    return put;
  }

  private static void deleteKeysAfter(Turn t) {
    t.cleanUp(() -> await(t.dcore.keyValues().bytes().deleteAll(bytes(t.prefix()), 10_000)));
  }

  private static void putWithTimeToLive(Turn t, int caller) throws Exception {
    var _ = await(t.dcore.keyValues().bytes().put(bytes(t.key(caller)), bytes(t.value), PATIENCE));
  }

  private static Operation reads(Turn t, Callable<String> get) throws Exception {
    deleteKeysAfter(t);
    t.dcore.keyValues().put(t.key(0), t.value);
    return returnsValue(t, get);
  }

  private static Operation returnsValue(Turn t, Callable<String> call) {
    return _ -> require(t.value.equals(call.call()), "the answer has another value");
  }

  // Transactions and counters

  private static Operation transactions(Turn t, IntFunction<String> key) {
    checkCounts(t, 0);
    return c -> t.dcore.keyValues().transact(tx -> increment(t, tx, key.apply(c)));
  }

  /// A key holds its count, a space and the turn's value.
  private static long increment(Turn t, TextTransaction tx, String key)
      throws GroupFailed, InterruptedException {
    long count = tx.get(key).map(Features::count).orElse(0L) + 1;
    tx.put(key, count + " " + t.value);
    return count;
  }

  private static long count(String value) {
    return Long.parseLong(value.substring(0, value.indexOf(' ')));
  }

  /// @param untimed the increments that preceded the turn
  private static void checkCounts(Turn t, int untimed) {
    deleteKeysAfter(t);
    t.check(
        () -> {
          Collection<String> values = t.dcore.keyValues().list(t.prefix()).values();
          long sum = values.stream().mapToLong(Features::count).sum();
          require(sum == t.operations() + untimed, "an increment was lost or repeated");
        });
  }

  private static Operation listings(Turn t) throws Exception {
    String listed = t.prefix() + "listed/";
    t.dcore
        .keyValues()
        .transact(
            tx -> {
              for (int i = 0; i < LISTED_KEYS; i++) {
                tx.put(listed + i, "listed");
              }
              return LISTED_KEYS;
            });
    return writes(
        t,
        c ->
            t.dcore
                .keyValues()
                .transact(
                    tx -> {
                      int keys = tx.list(listed).size();
                      require(keys == LISTED_KEYS, "a listing is incomplete");
                      tx.put(t.key(c), t.value);
                      return keys;
                    }));
  }

  private static Operation counter(Turn t) throws Exception {
    Counter counter = t.dcore.locks().counter(t.name);
    t.check(() -> require(counter.get() == t.operations(), "an addition was lost or repeated"));
    return _ -> counter.add(1);
  }

  private static Operation additions(Turn t, Operation add) {
    CrdtCounter counter = t.dcore.crdts().counter(t.name);
    t.check(() -> require(counter.get() == t.operations(), "an addition was lost or repeated"));
    return add;
  }

  // Locks and limiters

  private static void hold(Lock lock) throws Exception {
    try (Grant grant = lock.acquire(PATIENCE)) {
      require(grant.held(), "a new grant is not held");
    }
  }

  private static Operation semaphore(Turn t, int permits) throws Exception {
    Lock semaphore = t.dcore.locks().semaphore(t.name, permits);
    return _ -> hold(semaphore);
  }

  private static Operation limiter(Turn t) {
    RateLimiter limiter = t.dcore.rateLimiter(t.name, LIMIT, LIMIT);
    return _ -> require(limiter.tryAcquire(), "a permit was refused");
  }

  private static Operation httpLimiter(Turn t) {
    String path = "/v1/limiter/acquire?name=" + t.name + "&rate=" + LIMIT + "&burst=" + LIMIT;
    return _ -> require(t.leader.post(path, "").flag("acquired"), "a permit was refused");
  }

  // Jobs

  /// Each caller has a worker, and waits until its job has been handled.
  private static Operation jobs(Turn t, IntFunction<JobOptions> options, JobHandler<String> handler)
      throws Exception {
    JobQueue<String> queue = queue(t);
    for (int i = 0; i < t.callers; i++) {
      t.cleanUp(
          queue.work(
                  (body, job) -> {
                    handler.handle(body, job);
                    t.delivered(body);
                  })
              ::close);
    }
    return t.delivery(1, (c, message) -> await(queue.put(message, options.apply(c))));
  }

  /// Returns the turn's queue, in which all jobs must end up acknowledged.
  private static JobQueue<String> queue(Turn t) {
    JobQueue<String> queue = t.dcore.queue(t.name, String.class);
    t.check(
        () ->
            Child.await(
                "the last acknowledgement",
                PATIENCE,
                List.of(),
                () ->
                    Optional.of(queue.list(false, new byte[0], 1).join())
                        .filter(it -> it.jobs().isEmpty())));
    return queue;
  }

  /// Each job increments one of this many keys, in the transaction that acknowledges it.
  private static Operation bookings(Turn t, int keys) throws Exception {
    checkCounts(t, 1);
    AtomicInteger next = new AtomicInteger();
    return jobs(
        t,
        _ -> JobOptions.DEFAULT,
        (_, job) -> {
          String key = t.key(next.getAndIncrement() % keys);
          t.dcore
              .keyValues()
              .transact(
                  tx -> {
                    job.ackIn(tx);
                    return increment(t, tx, key);
                  });
        });
  }

  /// Each caller puts a job, takes one and acknowledges it.
  private static Operation httpJobs(Turn t, IntFunction<String> options) {
    var _ = queue(t);
    String queue = "?queue=" + t.name;
    return c -> {
      t.leader.post("/v1/queue/put" + queue + options.apply(c), t.value);
      List<JsonObject> jobs =
          t.leader.post("/v1/queue/take" + queue + "&wait=20000", "").list("jobs");
      require(!jobs.isEmpty() && jobs.getFirst().text("body").equals(t.value), "a job was lost");
      String ack = "/v1/queue/ack" + queue + "&receipt=" + jobs.getFirst().text("receipt");
      require(t.leader.post(ack, "").flag("acked"), "an acknowledgement was refused");
    };
  }

  /// One worker keeps up with all callers, each of which starts a JVM for each job.
  private static Operation commandJobs(Turn t, IntFunction<String> options) throws Exception {
    var _ = queue(t);
    t.cleanUp(t.leader.start(t::delivered, "queue work", t.name, "--", "cut", "-c1-30")::close);
    return t.delivery(1, (c, job) -> t.leader.run("queue put" + options.apply(c), t.name, job));
  }

  // Durable topics, with one named subscriber

  private static KeptTopic<String> deletedAfter(Turn t) {
    KeptTopic<String> topic = t.dcore.durableTopic(t.name, String.class);
    t.cleanUp(() -> await(topic.delete()));
    return topic;
  }

  private static Operation topic(Turn t) throws Exception {
    KeptTopic<String> topic = deletedAfter(t);
    t.cleanUp(topic.subscribe("reader", (body, _) -> t.delivered(body))::close);
    return t.delivery(1, (_, message) -> await(topic.publish(message)));
  }

  private static Operation httpTopic(Turn t) throws Exception {
    var _ = deletedAfter(t);
    String read = "/v1/topic/read?subscriber=reader&wait=20000&topic=" + t.name;
    AtomicLong reader = new AtomicLong();
    AtomicLong handled = new AtomicLong();
    t.receive(
        () -> {
          JsonObject page = t.leader.post(read + "&reader=" + reader + "&handled=" + handled, "");
          reader.set(page.number("reader"));
          for (JsonObject message : page.list("messages")) {
            t.delivered(message.text("body"));
            handled.set(message.number("number"));
          }
        });
    return t.delivery(1, (_, text) -> t.leader.post("/v1/topic/publish?topic=" + t.name, text));
  }

  private static Operation commandTopic(Turn t) throws Exception {
    var _ = deletedAfter(t);
    t.cleanUp(t.leader.start(t::delivered, "subscribe --as=reader", t.name)::close);
    return t.delivery(1, (_, message) -> t.leader.run("publish --durable", t.name, message));
  }

  // Watches

  private static Operation watches(Turn t, int count) throws Exception {
    deleteKeysAfter(t);
    for (int i = 0; i < count; i++) {
      Watch<KeyChange> watch = t.dcore.keyValues().watch(t.prefix());
      t.cleanUp(watch::close);
      require(watch.poll(PATIENCE) instanceof KeyChange.Snapshot, "a watch did not begin");
      t.receive(
          () -> {
            if (watch.poll(PATIENCE) instanceof KeyChange.Put put) {
              t.delivered(put.value());
            }
          });
    }
    return t.delivery(count, (c, message) -> t.dcore.keyValues().put(t.key(c), message));
  }

  private static Operation httpWatch(Turn t) throws Exception {
    deleteKeysAfter(t);
    AdminClient.Events events = t.leader.stream("/v1/kv/watch", "prefix", t.prefix());
    t.cleanUp(events::close);
    require(events.next(Long.MAX_VALUE) != null, "a watch did not begin");
    t.receive(() -> t.delivered(String.valueOf(events.next(Long.MAX_VALUE))));
    return t.delivery(1, (c, message) -> t.leader.send("PUT", "/v1/kv?key=" + t.key(c), message));
  }

  private static Operation commandWatch(Turn t) throws Exception {
    deleteKeysAfter(t);
    long from = t.leader.send("PUT", "/v1/kv?key=" + t.key(0), "").number("revision");
    t.cleanUp(t.leader.start(t::delivered, "kv watch --from=" + from, t.prefix())::close);
    return t.delivery(1, (c, message) -> t.leader.run("kv put", t.key(c), message));
  }

  // Requests, to a handler that every agent has

  private static String echo(Turn t) throws Exception {
    var reply =
        t.dcore
            .requests()
            .toMember(t.leader.name(), "echo", bytes(t.value), byte[].class, PATIENCE);
    return new String(await(reply), UTF_8);
  }

  private static String httpEcho(Turn t) throws Exception {
    return t.leader
        .post("/v1/message/request?name=echo&to=" + t.leader.name(), t.value)
        .text("answer");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
