package dev.dcore.spring;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.dcore.io.coordinators.Contender;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.schedules.Candidacy;
import dev.dcore.spring.Apps.Beans;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.SimpleTransactionStatus;

/// Checks scheduled methods in the absence of faults. [FailoverTest] covers faults, and
/// [DeploymentsTest] covers the handover between leaders.
@Tag("real-time")
class OnOneInstanceTest {
  private static LocalCluster cluster;

  @RegisterExtension final Apps apps = new Apps();

  @BeforeAll
  static void startCluster() throws Exception {
    cluster = LocalCluster.start(2, node -> node.admin()).awaitHealthy();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @EnableScheduling
  static class Scheduling {}

  private static Beans on(int node, Class<?>... jobs) {
    return Beans.of("node", cluster.node(node)).and(Beans.of(Scheduling.class)).and(Beans.of(jobs));
  }

  private static List<String> candidates(String job) throws Exception {
    var election = cluster.node(1).locks().election("scheduled/" + job);
    return election.lock().contenders().stream().map(Contender::name).toList();
  }

  /// Invokes the scheduled method as the scheduler would.
  private static void call(ConfigurableApplicationContext app) {
    var tasks = app.getBean(ScheduledTaskHolder.class).getScheduledTasks();
    tasks.iterator().next().getTask().getRunnable().run();
  }

  /// The class is final and the method private, so no proxy could intercept the call.
  static final class Yearly {
    final BlockingQueue<ScheduledRun> runs = new LinkedBlockingQueue<>();

    @Scheduled(cron = "${cron:@yearly}", zone = "UTC")
    @OnOneInstance("${job}")
    private void run() {
      runs.add(ScheduledRun.current());
    }
  }

  @Test
  void aClientRunsScheduledMethodsToo() throws Exception {
    var app =
        apps.start(
            Beans.of(Scheduling.class, Yearly.class),
            "job=client",
            "dcore.client.directory=" + cluster.node(1).dataDirectory());
    call(app);
    assertThat(app.getBean(Yearly.class).runs.take().held()).isTrue();
    assertThat(candidates("client")).containsExactly(app.getBean(DcoreClient.class).name());
  }

  /// Loses its leadership in the middle of a run, before it can notice.
  static final class Deposed {
    final BlockingQueue<ErrorCode> refusals = new LinkedBlockingQueue<>();

    @Scheduled(cron = "@yearly", zone = "UTC")
    @OnOneInstance("deposed")
    @SuppressWarnings("UnusedMethod") // Spring calls it.
    private void run() throws Exception {
      TextKeyValues keys = cluster.node(1).keyValues();
      keys.put("deposed", "as the leader");
      for (String key : keys.list("dcore/election/scheduled%2Fdeposed/").keySet()) {
        cluster.node(2).keyValues().delete(key);
      }
      var late = keys.bytes().put("deposed".getBytes(UTF_8), "too late".getBytes(UTF_8));
      refusals.add(late.handle((_, failure) -> ErrorCode.of(failure)).join());
    }
  }

  @Test
  void aRunWritesOnlyWhileItsInstanceLeads() throws Exception {
    var app = apps.start(on(1, Deposed.class));
    call(app);
    assertThat(app.getBean(Deposed.class).refusals.take()).isEqualTo(ErrorCode.LOCK_LOST);
    assertThat(cluster.node(1).keyValues().get("deposed")).contains("as the leader");
  }

  @Test
  void anInstanceWhoseScheduleIsDisabledOrPausedIsNoCandidate() throws Exception {
    apps.start(on(1, Yearly.class), "job=paused", "cron=-");
    var app = apps.start(on(2, Yearly.class), "job=paused");
    Apps.await("the candidacy", () -> candidates("paused").contains("n2"));
    assertThat(candidates("paused")).containsExactly("n2");

    app.pause();
    Apps.await("the withdrawal", () -> candidates("paused").isEmpty());
    app.restart();
    call(app);
    assertThat(app.getBean(Yearly.class).runs.take().held()).isTrue();
  }

  @Test
  void withoutADcoreBeanTheMethodRunsNowhere() {
    var app =
        apps.start(Beans.of(Scheduling.class, Yearly.class), "job=off", "dcore.enabled=false");
    call(app);
    assertThat(app.getBean(Yearly.class).runs).isEmpty();
  }

  /// The bean may be a test's mock, which election threads must not call.
  @Test
  void aDisabledStarterLeavesTheApplicationsOwnBeanAlone() {
    var app = apps.start(Beans.of("node", cluster.node(1)), "dcore.enabled=false");
    assertThat(app.getBean(Elections.class).enter("any", _ -> {})).isEmpty();
  }

  @Test
  void anElectionThatFailsIsReported() throws Exception {
    BlockingQueue<String> log = new LinkedBlockingQueue<>();
    var appender =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            log.add(event.toString());
          }
        };
    appender.start();
    Logger logger = (Logger) LoggerFactory.getLogger(Candidacy.class);
    logger.addAppender(appender);
    Candidacy candidacy =
        new Candidacy(
            "denied",
            () -> {
              throw new DcoreException(ErrorCode.PERMISSION_DENIED, "the token may only read");
            },
            _ -> {},
            Scheduler.SYSTEM);
    Thread.startVirtualThread(candidacy::run);
    try {
      assertThat(log.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS))
          .contains("WARN", "the token may only read");
    } finally {
      candidacy.resign();
      logger.detachAppender(appender);
    }
  }

  static class Slow {
    final AtomicInteger begun = new AtomicInteger();
    final CountDownLatch finish = new CountDownLatch(1);
    final CompletableFuture<Boolean> heldAtTheEnd = new CompletableFuture<>();

    @Scheduled(fixedRate = 20)
    @OnOneInstance("slow")
    void run() throws InterruptedException {
      begun.incrementAndGet();
      finish.await();
      heldAtTheEnd.complete(ScheduledRun.current().held());
    }
  }

  @Test
  void runsOnVirtualThreadsDoNotOverlapAndShutdownAwaitsThem() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
    scheduler.setVirtualThreads(true);
    scheduler.setTaskDecorator(
        task ->
            () -> {
              task.run();
              calls.incrementAndGet();
            });
    var first = apps.start(on(1, Slow.class).and(TaskScheduler.class, scheduler));
    Slow leader = first.getBean(Slow.class);
    Apps.await("a run", () -> leader.begun.get() > 0);
    Slow standby = apps.start(on(2, Slow.class)).getBean(Slow.class);
    int before = calls.get();
    Apps.await("more calls", () -> calls.get() > before + 3 && candidates("slow").size() == 2);
    assertThat(leader.begun).hasValue(1);

    ScheduledJobs jobs = first.getBean(ScheduledJobs.class);
    Thread closing = Thread.ofPlatform().start(first::close);
    Apps.await("the shutdown", () -> !jobs.isRunning());
    assertThat(candidates("slow")).containsExactly("n1", "n2");
    assertThat(standby.begun).hasValue(0);

    leader.finish.countDown();
    standby.finish.countDown();
    closing.join();
    assertThat(leader.heldAtTheEnd).isCompletedWithValue(true);
    assertThat(standby.heldAtTheEnd.join()).isTrue();
  }

  static class Stubborn {
    final CountDownLatch begun = new CountDownLatch(1);
    final Semaphore finish = new Semaphore(0);

    @Scheduled(fixedDelay = 20)
    @OnOneInstance("stubborn")
    void run() {
      begun.countDown();
      finish.acquireUninterruptibly();
    }
  }

  @Test
  void aRunThatOutlivesItsContextKeepsOthersOutUntilTheLeaseExpires() throws Exception {
    DefaultLifecycleProcessor impatient = new DefaultLifecycleProcessor();
    impatient.setTimeoutPerShutdownPhase(1);
    var app =
        apps.start(
            on(1, Stubborn.class)
                .and(
                    it ->
                        it.registerBean(
                            "lifecycleProcessor",
                            DefaultLifecycleProcessor.class,
                            () -> impatient)),
            "dcore.leader.lease=1h");
    Stubborn job = app.getBean(Stubborn.class);
    job.begun.await();

    app.close();
    assertThat(candidates("stubborn")).containsExactly("n1");
    job.finish.release();
  }

  /// Records each commit and rollback, and whether the run still held leadership at that point.
  @EnableTransactionManagement
  static class Transactions implements PlatformTransactionManager {
    final BlockingQueue<String> ends = new LinkedBlockingQueue<>();

    @Override
    public TransactionStatus getTransaction(TransactionDefinition definition) {
      return new SimpleTransactionStatus();
    }

    @Override
    public void commit(TransactionStatus status) {
      ends.add("commit, held: " + ScheduledRun.current().held());
    }

    @Override
    public void rollback(TransactionStatus status) {
      ends.add("rollback, held: " + ScheduledRun.current().held());
    }
  }

  static class Billing {
    private final AtomicInteger runs = new AtomicInteger();

    @Scheduled(fixedDelay = 20)
    @OnOneInstance
    @Transactional
    public void bill() {
      if (runs.incrementAndGet() <= 2) {
        throw new UnsupportedOperationException("the first runs fail");
      }
    }
  }

  @Test
  void transactionsEndWithinTheRunAndExceptionsDoNotEndTheSchedule() throws Exception {
    var app =
        apps.start(on(1, Transactions.class).and(it -> it.registerBean("shop", Billing.class)));
    var ends = app.getBean(Transactions.class).ends;
    assertThat(List.of(ends.take(), ends.take(), ends.take()))
        .containsExactly("rollback, held: true", "rollback, held: true", "commit, held: true");
    assertThat(candidates("app/shop.bill")).containsExactly("n1");
    assertThatIllegalStateException()
        .as("a direct call is no scheduled run")
        .isThrownBy(app.getBean(Billing.class)::bill);
  }

  @Test
  void aUnitTestProvidesARunOfItsOwn() {
    Yearly bean = new Yearly();
    ScheduledRun.of(7, Instant.EPOCH).execute(bean::run);
    ScheduledRun seen = bean.runs.remove();
    assertThat(List.of(seen.fencingToken(), seen.held(), seen.tick().orElseThrow()))
        .containsExactly(7L, true, Instant.EPOCH);
  }

  @Test
  void aSecondPrototypeIsRefusedUntilTheFirstIsDestroyed() {
    Beans prototype =
        it -> it.registerBean("tenant", Yearly.class, bean -> bean.setScope("prototype"));
    var app =
        apps.start(
            Beans.of("node", cluster.node(1)).and(Beans.of(Scheduling.class)).and(prototype),
            "job=tenant");
    Object first = app.getBean("tenant");
    assertThatException()
        .isThrownBy(() -> app.getBean("tenant"))
        .withStackTraceContaining("register each under its own bean name");
    app.getBeanFactory().destroyBean(first);
    assertThat(app.getBean("tenant")).isNotSameAs(first);
  }

  static class Unscheduled {
    @OnOneInstance
    void run() {}
  }

  static class Deferred {
    @Scheduled(cron = "@yearly")
    @OnOneInstance
    CompletableFuture<Void> run() {
      return new CompletableFuture<>();
    }
  }

  @Async
  static class Asynchronous {
    @Scheduled(cron = "@yearly")
    @OnOneInstance
    void run() {}
  }

  static class Unresolved {
    @Scheduled(cron = "@yearly")
    @OnOneInstance("${unset}")
    void run() {}
  }

  @Test
  void usesThatWouldBreakThePromiseAreRefused() {
    assertThat(apps.refusal(on(1, Unscheduled.class))).contains("Add @Scheduled");
    assertThat(apps.refusal(on(1, Deferred.class))).contains("returns the type CompletableFuture");
    assertThat(apps.refusal(on(1, Asynchronous.class))).contains("Remove @Async");
    assertThat(apps.refusal(on(1, Billing.class), "spring.application.name="))
        .contains("Set spring.application.name");
    assertThat(apps.refusal(on(1, Unresolved.class))).contains("unresolved placeholder ${unset}");
    assertThat(apps.refusal(on(1, Yearly.class, Slow.class), "job=slow"))
        .contains("Give each method its own name");
    assertThat(apps.refusal(on(1, Slow.class, ScheduledAnnotationBeanPostProcessor.class)))
        .contains("would be run on every instance");
    assertThat(apps.refusal(on(1, Slow.class).and(Beans.of("second", cluster.node(2)))))
        .contains("@Primary");
    assertThat(apps.refusal(Beans.of(Scheduling.class, Slow.class), "dcore.coordinator=gossip"))
        .contains("needs a store that the members share");
  }
}
