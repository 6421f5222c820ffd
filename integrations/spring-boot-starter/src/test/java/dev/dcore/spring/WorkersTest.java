package dev.dcore.spring;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Subscription;
import dev.dcore.node.TextTransaction;
import dev.dcore.spring.Apps.Beans;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.Scope;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.SimpleTransactionStatus;

/// Checks workers and subscribers in an application context. The simulator's `WorkerGroupTest`
/// covers their timeouts.
@Tag("real-time")
class WorkersTest {
  private static LocalCluster cluster;
  private static Dcore dcore;
  private static int names;

  @RegisterExtension final Apps apps = new Apps();

  private final String name = "name-" + ++names;
  private final JobQueue<String> queue = dcore.queue(name, String.class);
  private final Journal journal = new Journal(name);

  @BeforeAll
  static void startCluster() throws Exception {
    cluster = LocalCluster.start(1, node -> node.stopTimeout(PATIENCE)).awaitHealthy();
    dcore = cluster.node(1);
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  /// A dependency of the handlers that records their calls and its own destruction.
  static final class Journal implements DisposableBean {
    final String name;
    final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    final Semaphore mayEnd = new Semaphore(0);

    Journal(String name) {
      this.name = name;
    }

    void handle(String text) throws InterruptedException {
      lines.add(text);
      if (text.equals("long")) {
        mayEnd.acquire();
        lines.add("ended");
      }
    }

    String next() throws InterruptedException {
      return lines.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void destroy() {
      lines.add("destroyed");
    }
  }

  private Beans beans(Class<?>... classes) {
    return Beans.of("node", dcore)
        .and(app -> List.of(classes).forEach(app::register))
        .and(Journal.class, journal);
  }

  private AnnotationConfigApplicationContext start(Beans beans, String... properties) {
    return apps.start(
        beans,
        Stream.concat(Stream.of("name=" + name), Stream.of(properties)).toArray(String[]::new));
  }

  /// Sends the text both as a job and as a topic message. Each application consumes one of the two.
  private void send(String text) throws Exception {
    var _ = queue.put(text).get();
    var _ = dcore.durableTopic(name, String.class).publish(text).get();
  }

  private void awaitEmptyQueue() throws Exception {
    Apps.await("no jobs", () -> queue.list(false, new byte[0], 1).get().jobs().isEmpty());
  }

  private static List<Thread> keepAlive() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("dcore-keep-alive") && !thread.isDaemon())
        .toList();
  }

  /// Runs `action` during the long job, and lets the job finish only once the action blocks or
  /// returns.
  private void duringTheLongJob(Runnable action) throws Exception {
    assertThat(journal.next()).isEqualTo("long");
    Thread thread =
        Thread.ofPlatform()
            .start(
                () -> {
                  action.run();
                  journal.lines.add("returned");
                });
    Apps.await("a wait", () -> thread.getState() == Thread.State.WAITING || !thread.isAlive());
    journal.mayEnd.release();
    thread.join();
  }

  record Worker(Journal journal) {
    @JobWorker(queue = "${name}")
    void handle(String text) throws InterruptedException {
      journal.handle(text);
    }
  }

  record Subscriber(Journal journal) {
    @TopicSubscriber(topic = "${name}", name = "#{'reports'}")
    void handle(KeptMessage message, String text) throws InterruptedException {
      journal.handle(message.number() > 0 ? text : "no number");
    }
  }

  static class WorkerBean {
    @Bean
    Subscription worker(Dcore dcore, Journal journal) {
      return dcore.queue(journal.name, String.class).work((text, _) -> journal.handle(text));
    }
  }

  static class SubscriberBeans {
    @Bean
    List<Subscription> subscribers(Dcore dcore, Journal journal) {
      var topic = dcore.durableTopic(journal.name, String.class);
      return List.of(topic.subscribe("reports", (text, _) -> journal.handle(text)));
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Worker.class, Subscriber.class, WorkerBean.class, SubscriberBeans.class})
  void aHandlerPausesWithTheContextAndIsDrainedBeforeItsBeansAreDestroyed(Class<?> type)
      throws Exception {
    var app = start(beans(type).lazily());
    send("long");

    duringTheLongJob(app::pause);

    assertThat(List.of(journal.next(), journal.next())).containsExactly("ended", "returned");
    send("long");
    journal.lines.add("restarts");
    app.restart();
    assertThat(journal.next()).isEqualTo("restarts");

    duringTheLongJob(app::close);

    assertThat(journal.lines).containsExactly("ended", "destroyed", "returned");
  }

  @Lazy
  record LazyWorker(Journal journal) {
    @JobWorker(queue = "${name}")
    void handle(String text) throws InterruptedException {
      journal.handle(text);
    }
  }

  static class LazySubscriberBean {
    @Bean
    @Lazy
    Subscriber subscriber(Journal journal) {
      return new Subscriber(journal);
    }
  }

  interface Service {
    static Service of(Journal journal) {
      return new Hidden(journal);
    }
  }

  record Hidden(Journal journal) implements Service {
    @JobWorker(queue = "${name}")
    void handle(String text) throws InterruptedException {
      journal.handle(text);
    }
  }

  @Lazy
  static class ByInterface {
    @Bean
    Service worker(Journal journal) {
      return new Hidden(journal);
    }

    @Bean
    Service idle(Journal journal) {
      journal.lines.add("a bean without workers is created");
      return new Service() {};
    }
  }

  @Lazy
  static class ByStaticFactory {
    @Bean
    Service worker(Journal journal) {
      return Service.of(journal);
    }
  }

  record ByFactoryBean(Journal journal) implements FactoryBean<Service> {
    @Override
    public Service getObject() {
      return new Hidden(journal);
    }

    @Override
    public Class<?> getObjectType() {
      return Service.class;
    }
  }

  /// Creates beans only on demand, like Spring Cloud's refresh scope.
  static class RefreshScope implements Scope {
    final Map<String, Object> instances = new ConcurrentHashMap<>();
    volatile Runnable destruction;
    volatile boolean failsOnce;

    @Override
    public Object get(String name, ObjectFactory<?> factory) {
      if (failsOnce) {
        failsOnce = false;
        throw new IllegalStateException("the scope is not active");
      }
      return instances.computeIfAbsent(name, _ -> factory.getObject());
    }

    @Override
    public Object remove(String name) {
      return instances.remove(name);
    }

    @Override
    public void registerDestructionCallback(String name, Runnable callback) {
      destruction = callback;
    }

    Beans with(Class<?> type) {
      return app -> {
        app.getBeanFactory().registerScope("refresh", this);
        app.registerBean("scoped", type, bean -> bean.setScope("refresh"));
      };
    }
  }

  record Once(Journal journal) {
    @Scheduled(initialDelay = 0)
    @OnOneInstance("${name}")
    void run() {
      journal.lines.add("runs");
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Worker.class, Once.class})
  void aMethodRunsAgainAfterItsScopeHasDestroyedItsBean(Class<?> type) throws Exception {
    RefreshScope scope = new RefreshScope();
    start(beans(OnOneInstanceTest.Scheduling.class).and(scope.with(type)));
    send("runs");
    assertThat(journal.next()).isEqualTo("runs");

    scope.failsOnce = type == Worker.class;
    scope.instances.clear();
    scope.destruction.run();
    send("runs");

    assertThat(journal.next()).isEqualTo("runs");
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aScopeThatIsNotActiveGetsAWarning(CapturedOutput log) {
    RefreshScope scope = new RefreshScope();
    scope.failsOnce = true;

    assertThat(start(beans().and(scope.with(Worker.class))).isRunning()).isTrue();
    assertThat(log).contains("scoped run only while it exists in the scope");
  }

  @ParameterizedTest
  @ValueSource(classes = {Subscriber.class, Once.class})
  void theMethodOfAPrototypeRunsThoughNobodyAsksForIt(Class<?> type) throws Exception {
    start(
        beans(OnOneInstanceTest.Scheduling.class)
            .and(app -> app.registerBean("each", type, bean -> bean.setScope("prototype"))));

    send("runs");

    assertThat(journal.next()).isEqualTo("runs");
  }

  sealed interface Event {}

  record Paid(long cents) implements Event {}

  record Cancelled(String why) implements Event {}

  record Envelope<T>(T content) {}

  static class Batches<T> {
    final CompletableFuture<Object> job = new CompletableFuture<>();
    final CompletableFuture<Object> message = new CompletableFuture<>();

    @JobWorker(queue = "batches")
    void work(List<Mail> mails, Job<List<Mail>> taken) throws IOException {
      job.complete(List.of(mails, taken.body()));
    }

    @TopicSubscriber(topic = "batches", name = "reader")
    void read(Envelope<List<? extends T>> envelope) {
      message.complete(envelope);
    }
  }

  static class EventBatches extends Batches<Event> {}

  static class DeclaredBatches {
    @Bean
    Batches<Event> batches() {
      return new Batches<>();
    }
  }

  @ParameterizedTest
  @CsvSource({"'', true", "jackson, true", "'', false"})
  void aGenericBodyArrivesWithItsTypeArguments(String codec, boolean subclass) throws Exception {
    var app =
        start(
            Beans.of(subclass ? EventBatches.class : DeclaredBatches.class),
            "dcore.codec=" + codec);
    Dcore own = app.getBean(Dcore.class);
    var mails = List.of(new Mail("ann"));
    var events = new Envelope<>(List.of(new Paid(5), new Cancelled("late")));
    var type = new ParameterizedTypeReference<Envelope<List<Event>>>() {}.getType();

    var _ = own.queue("batches", List.class).put(mails).get();
    var _ = own.durableTopic("batches", Envelope.class).as(type).publish(events).get();

    Batches<?> batches = app.getBean(Batches.class);
    assertThat(batches.job).succeedsWithin(PATIENCE).isEqualTo(List.of(mails, mails));
    assertThat(batches.message).succeedsWithin(PATIENCE).isEqualTo(events);
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        LazyWorker.class,
        LazySubscriberBean.class,
        ByInterface.class,
        ByStaticFactory.class,
        ByFactoryBean.class
      })
  void theMethodOfALazyBeanStartsWithTheContext(Class<?> type) throws Exception {
    start(beans(type));

    send("first");

    assertThat(journal.next()).isEqualTo("first");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWorkerBeanTakesNoJobBeforeTheContextIsWired(boolean supplied) throws Exception {
    send("early");
    Beans worker =
        supplied
            ? beans()
                .and(
                    app ->
                        app.registerBean(
                            Subscription.class, () -> new WorkerBean().worker(dcore, journal)))
            : beans(WorkerBean.class);
    SmartInitializingSingleton last =
        () -> {
          List<Job<String>> jobs = queue.take(1, PATIENCE, Duration.ZERO).join();
          journal.lines.add("waiting jobs: " + jobs.size());
          jobs.forEach(job -> job.giveBack().join());
        };

    start(worker.and(SmartInitializingSingleton.class, last));

    assertThat(List.of(journal.next(), journal.next())).containsExactly("waiting jobs: 1", "early");
  }

  @Test
  void closingAWorkerBeanWaitsForItsJobAndLetsTheJvmEnd() throws Exception {
    Apps.await("the end of earlier contexts", () -> keepAlive().isEmpty());
    var app = start(beans(WorkerBean.class));
    assertThat(keepAlive()).hasSize(1);
    send("long");

    duringTheLongJob(app.getBean(Subscription.class)::close);

    assertThat(journal.lines).containsExactly("ended", "returned");
    Apps.await("the end of the thread", () -> keepAlive().isEmpty());
  }

  @Test
  void destroyingABeanDrainsItsMethods() throws Exception {
    var app = start(beans().and(it -> it.registerBean("worker", Worker.class)));
    send("long");

    duringTheLongJob(() -> app.removeBeanDefinition("worker"));

    assertThat(journal.lines).containsExactly("ended", "returned");
  }

  record Closing(ConfigurableApplicationContext app, Journal journal) {
    @JobWorker(queue = "${name}", concurrency = 2)
    void handle() {
      app.close();
      journal.lines.add("interrupted: " + Thread.interrupted());
    }
  }

  @Test
  void aHandlerCanCloseItsContext() throws Exception {
    start(beans(Closing.class));

    send("close");

    assertThat(List.of(journal.next(), journal.next()))
        .containsExactly("destroyed", "interrupted: false");
    awaitEmptyQueue();
  }

  static class ClosingBeans {
    private static void close(ObjectProvider<Subscription> own, Journal journal) {
      own.getObject().close();
      journal.lines.add("interrupted: " + Thread.interrupted());
    }

    static class OfQueue {
      @Bean
      Subscription worker(Dcore dcore, Journal journal, ObjectProvider<Subscription> own) {
        return dcore.queue(journal.name, String.class).work((_, _) -> close(own, journal));
      }
    }

    static class OfTopic {
      @Bean
      Subscription subscriber(Dcore dcore, Journal journal, ObjectProvider<Subscription> own) {
        var topic = dcore.durableTopic(journal.name, String.class);
        return topic.subscribe("reports", (_, _) -> close(own, journal));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {ClosingBeans.OfQueue.class, ClosingBeans.OfTopic.class})
  void aHandlerCanCloseItsOwnBean(Class<?> type) throws Exception {
    start(beans(type));

    send("close");

    assertThat(journal.next()).isEqualTo("interrupted: false");
    Apps.await("the end of the thread", () -> keepAlive().isEmpty());
  }

  record Mail(String to) {}

  abstract static class Concurrent<T> {
    final CountDownLatch running = new CountDownLatch(3);
    final BlockingQueue<T> bodies = new LinkedBlockingQueue<>();

    @JobWorker(
        queue = "${name}",
        concurrencyString = "${workers}",
        visibilityTimeout = "${time:5m30s}")
    void handle(Job<T> job) throws IOException, InterruptedException {
      running.countDown();
      running.await();
      bodies.add(job.body());
    }
  }

  static class Mailer extends Concurrent<Mail> {}

  @Test
  void jobsRunConcurrentlyWithTheDeclaredType() throws Exception {
    var app = start(beans(Mailer.class), "workers=3");

    for (String to : List.of("a", "b", "c")) {
      var _ = dcore.queue(name, Mail.class).put(new Mail(to)).get();
    }

    awaitEmptyQueue();
    assertThat(app.getBean(Mailer.class).bodies)
        .containsExactlyInAnyOrder(new Mail("a"), new Mail("b"), new Mail("c"));
  }

  @EnableTransactionManagement
  static class Transactions implements PlatformTransactionManager {
    private final Journal journal;

    Transactions(Journal journal) {
      this.journal = journal;
    }

    @Override
    public TransactionStatus getTransaction(TransactionDefinition definition) {
      return new SimpleTransactionStatus();
    }

    @Override
    public void commit(TransactionStatus status) {
      journal.lines.add("commit");
    }

    @Override
    public void rollback(TransactionStatus status) {
      journal.lines.add("rollback");
    }
  }

  static class Billing {
    @JobWorker(queue = "${name}")
    @Transactional
    void bill(TextTransaction keys, String key, Job<String> job) throws Exception {
      keys.put(key, keys.get(key).orElse("") + "attempt " + job.attempt());
      switch (job.attempt()) {
        case 1 -> throw new IllegalStateException("the first attempt fails");
        case 2 -> job.release(Duration.ZERO).get(); // The job is lost before the commit.
        default -> job.ackIn(keys); // Needless, and harmless.
      }
    }
  }

  @Test
  void adviceAppliesAndTheStoresTransactionCommitsOnlyWithTheAcknowledgement() throws Exception {
    start(beans(Transactions.class, Billing.class));

    send(name);

    awaitEmptyQueue();
    assertThat(dcore.keyValues().get(name)).contains("attempt 3");
    assertThat(journal.lines).containsExactly("rollback", "commit", "commit");
  }

  static class Recurring {
    @JobWorker(queue = "${name}")
    void handle(String key, Job<String> job, TextTransaction keys) throws Exception {
      boolean first = keys.get(key).isEmpty();
      keys.put(key, first ? "first" : "successor");
      if (first) {
        job.continueIn(keys, key, Duration.ZERO);
      }
    }
  }

  @Test
  void aMethodCanContinueItsJobInItsTransaction() throws Exception {
    start(beans(Recurring.class));

    send(name);

    Apps.await("the successor", () -> dcore.keyValues().get(name).orElse("").equals("successor"));
  }

  record Ledger(Dcore dcore, Journal journal) {
    @TopicSubscriber(topic = "${name}", name = "ledger")
    void book(String text, TextTransaction keys, KeptMessage message) throws Exception {
      keys.put(journal.name, keys.get(journal.name).orElse("") + text);
      if (text.equals("skipped")) {
        // Seeking evicts this subscriber before it can commit.
        dcore.durableTopic(journal.name, String.class).seek("ledger", message.number() + 1).get();
      }
    }
  }

  @Test
  void aSubscribersTransactionCommitsOnlyWithTheAcknowledgement() throws Exception {
    send("skipped");
    send("booked");

    start(beans(Ledger.class));

    Apps.await("a commit", () -> dcore.keyValues().get(name).isPresent());
    assertThat(dcore.keyValues().get(name)).contains("booked");
  }

  @Test
  void aDisabledStarterNeedsNoDcoreForItsWorkers() {
    var app = start(Beans.of(Worker.class).and(Journal.class, journal), "dcore.enabled=false");

    assertThat(app.getBeanNamesForType(Dcore.class)).isEmpty();
  }

  static class Returns {
    @JobWorker(queue = "q")
    String handle() {
      return "";
    }
  }

  static class Detached {
    @JobWorker(queue = "q")
    @Async
    void handle() {}
  }

  static class TwoBodies {
    @JobWorker(queue = "q")
    void handle(Mail mail, int attempt) {}
  }

  abstract static class Two<A, B> {
    @JobWorker(queue = "${name}")
    void one(A body) {}

    @JobWorker(queue = "${name}", concurrencyString = "${workers:1}")
    void two(Job<B> job) {}
  }

  static class Unrelated extends Two<Mail, Paid> {}

  static class UnrelatedItems extends Two<List<Mail>, List<Paid>> {}

  static class UnrelatedContents extends Two<Envelope<Mail>, Envelope<Paid>> {}

  static class Siblings extends Two<Paid, Cancelled> {}

  static class OneVariant extends Two<Paid, Event> {}

  static class SameItems extends Two<List<Mail>, Mail[]> {}

  static class AnyJob extends Two<byte[], Object> {}

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void workersShareAQueueIfNoneCanMisreadAJob(CapturedOutput log) {
    assertThat(start(beans(SameItems.class, AnyJob.class)).isRunning()).isTrue();
    assertThat(start(beans(Unrelated.class), "workers=0").isRunning()).isTrue();
    assertThat(log).doesNotContain("both work on the queue");
  }

  @ParameterizedTest
  @ValueSource(
      classes = {Unrelated.class, UnrelatedItems.class, UnrelatedContents.class, OneVariant.class})
  @ExtendWith(OutputCaptureExtension.class)
  void workersThatMayMisreadAJobGetAWarning(Class<?> type, CapturedOutput log) {
    assertThat(start(beans(type)).isRunning()).isTrue();
    assertThat(log).contains("both work on the queue");
  }

  static class NoJob {
    @TopicSubscriber(topic = "t", name = "s")
    void handle(Job<Mail> job) {}
  }

  static class SameName {
    @TopicSubscriber(topic = "t", name = "s")
    void one() {}

    @TopicSubscriber(topic = "t", name = "s")
    void two() {}
  }

  static class Final extends Billing {
    @JobWorker(queue = "q")
    final void handle() {}
  }

  static Stream<Arguments> refusals() {
    return Stream.of(
        Arguments.of(Returns.class, "name=q", "handle returns the type String"),
        Arguments.of(Detached.class, "name=q", "@Async"),
        Arguments.of(TwoBodies.class, "name=q", "duplicate parameter of type int"),
        Arguments.of(Siblings.class, "name=q", "two(Cancelled) both work on the queue"),
        Arguments.of(NoJob.class, "name=q", "one each of: the body, KeptMessage"),
        Arguments.of(SameName.class, "name=q", "both subscribe to \"t\" as \"s\""),
        Arguments.of(Final.class, "name=q", "neither private nor final"),
        Arguments.of(Worker.class, "other=q", "the unresolved placeholder ${name}"),
        Arguments.of(Worker.class, "name=", "a queue's name"),
        Arguments.of(Mailer.class, "name=q workers=3-5", "must be 0 to 1000, not 3-5"),
        Arguments.of(Mailer.class, "name=q workers=1 time=30", "at least a second"));
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void aMethodThatCannotWorkStopsTheStart(Class<?> type, String properties, String refusal) {
    assertThat(apps.refusal(beans(Transactions.class, type), properties.split(" ", -1)))
        .contains(refusal);
  }
}
