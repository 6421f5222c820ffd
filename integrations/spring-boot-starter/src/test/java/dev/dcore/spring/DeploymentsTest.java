package dev.dcore.spring;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import dev.dcore.io.coordinators.Election;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.NotGranted;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.internal.coordination.schedules.RunHistory;
import dev.dcore.node.internal.coordination.schedules.Schedule;
import dev.dcore.node.internal.coordination.schedules.ScheduledJob;
import dev.dcore.node.internal.coordination.schedules.ScheduledName;
import dev.dcore.spring.Apps.Beans;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.support.CronExpression;

/// Checks the handover of a scheduled method between leaders, across restarts, applications and
/// releases. Each test uses its own bean name and runs all scheduler tasks manually.
@Tag("real-time")
class DeploymentsTest {
  private static final String HOURLY = "cron=0 0 * * * *";

  private static LocalCluster cluster;
  private static Node node;

  @RegisterExtension final Apps apps = new Apps();

  /// The tick of each run, or the time of the run if it has no tick.
  private final List<String> runs = new ArrayList<>();

  private long lastToken;
  private boolean failing;

  @BeforeAll
  static void startCluster() throws Exception {
    cluster = LocalCluster.start(1).awaitHealthy();
    node = cluster.node(1);
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  record Job(Runnable work) {
    @Scheduled(cron = "${cron:}", fixedRateString = "${rate:}", fixedDelayString = "${delay:}")
    @OnOneInstance
    void run() {
      work.run();
    }
  }

  record Named(Runnable work) {
    @Scheduled(cron = "0 0 * * * *", scheduler = "second")
    @OnOneInstance("named")
    void run() {
      work.run();
    }
  }

  private record Instance(ConfigurableApplicationContext context, SteppedScheduler scheduler) {
    /// Waits until this instance is the leader, and lets it catch up on an overdue run.
    Instance leading() throws InterruptedException {
      scheduler.step();
      return this;
    }

    Instance callAt(String time) {
      scheduler.callAt(at(time));
      return this;
    }

    void stop() {
      context.close();
    }
  }

  private static String at(String time) {
    return time.contains("T") ? time : "2100-01-01T" + time + ":00Z";
  }

  private void assertRuns(String... times) {
    assertThat(runs).isEqualTo(List.of(times).stream().map(DeploymentsTest::at).toList());
  }

  private void note(Clock clock) {
    runs.add(ScheduledRun.current().tick().orElse(clock.instant()).toString());
    lastToken = ScheduledRun.current().fencingToken();
    if (failing) {
      throw new UnsupportedOperationException("the run fails");
    }
  }

  private Instance start(String application, String bean, String schedule, String time) {
    SteppedScheduler scheduler = new SteppedScheduler(at(time));
    Job job = new Job(() -> note(scheduler.getClock()));
    Beans beans = it -> it.registerBean(bean, Job.class, () -> job);
    return start(scheduler, beans, "spring.application.name=" + application, schedule);
  }

  private Instance start(SteppedScheduler scheduler, Beans beans, String... properties) {
    Beans all =
        Beans.of("node", node)
            .and(Beans.of(OnOneInstanceTest.Scheduling.class))
            .and(it -> it.registerBean("second", TaskScheduler.class, () -> scheduler))
            .and(beans);
    return new Instance(apps.start(all, properties), scheduler);
  }

  @Test
  void aSuccessorWithASlowClockDoesNotRepeatATick() throws Exception {
    start("shop", "skewed", HOURLY, "02:30").leading().callAt("03:00").stop();
    start("shop", "skewed", HOURLY, "02:58").leading().callAt("03:00").callAt("04:00");
    assertRuns("03:00", "04:00");
  }

  @Test
  void aTickThatTheLeaderMissedIsRunByItsSuccessor() throws Exception {
    Instance leader = start("shop", "missed", HOURLY, "02:30").leading();
    Instance standby = start("shop", "missed", HOURLY, "02:30").callAt("03:00");
    assertRuns();
    leader.stop();
    standby.leading();
    assertRuns("03:00");
  }

  @Test
  void theLatestTickThatWasDueDuringARestartRunsOnce() throws Exception {
    start("shop", "restarted", HOURLY, "02:30").leading().stop();
    assertRuns();
    start("shop", "restarted", HOURLY, "03:01").leading().stop();
    start("shop", "restarted", HOURLY, "06:59").leading().stop();
    start("shop", "restarted", HOURLY, "06:59").leading().stop();
    assertRuns("03:00", "06:00");
    start("shop", "restarted", "cron=0 30 * * * *", "06:59").leading().callAt("07:30");
    assertRuns("03:00", "06:00", "07:30");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rate", "delay"})
  void aPeriodCountsFromTheLastRunOnAnyInstance(String kind) throws Exception {
    start("shop", kind, kind + "=6h", "01:00").callAt("01:00").leading().stop();
    Instance cancelled = start("shop", kind, kind + "=6h", "02:00").leading().callAt("02:00");
    cancelled.stop();
    assertThat(cancelled.scheduler().isIdle()).isTrue();

    Instance last = start("shop", kind, kind + "=6h", "03:00").leading().callAt("03:00");
    last.scheduler().step();
    assertRuns("01:00", "07:00");
    assertThat(last.callAt("09:00").scheduler().isIdle()).isFalse();
    last.scheduler().step();
    assertRuns("01:00", "07:00", "13:00");
  }

  @Test
  void aCatchUpRunFailsOnItsOwnSchedulerAndIsRecorded() throws Exception {
    SteppedScheduler scheduler = new SteppedScheduler(at("03:10"));
    // With two schedulers, ticks follow the system clock.
    node.keyValues().put("dcore/scheduled/named", "2020-01-01T02:00:00Z");
    failing = true;
    Beans beans =
        Beans.NONE
            .and(Named.class, new Named(() -> note(scheduler.getClock())))
            .and(it -> it.registerBean("taskScheduler", SimpleAsyncTaskScheduler.class));
    Instance instance = start(scheduler, beans, "spring.application.name=shop");
    assertThatException().isThrownBy(instance::leading).withMessage("the run fails");
    assertThat(node.keyValues().get("dcore/scheduled-run/named").orElseThrow())
        .matches("failed \\S+Z \\S+Z " + lastToken + " n1");
  }

  @Test
  void twoApplicationsEachRunTheirMethodOfTheSameName() throws Exception {
    Instance orders = start("orders", "cleanup", HOURLY, "02:30").leading();
    Instance invoices = start("invoices", "cleanup", HOURLY, "02:30").leading();
    orders.callAt("03:00").callAt("04:00");
    invoices.callAt("03:00").callAt("04:00");
    assertRuns("03:00", "04:00", "03:00", "04:00");
  }

  /// Claims a tick as a release 0.3 leader does, and returns whether the method should run.
  private static boolean releasedClaims(String name, String time) throws Exception {
    Instant tick = Instant.parse(at(time));
    String key = "dcore/scheduled/" + name;
    boolean runs = node.keyValues().get(key).map(Instant::parse).map(tick::isAfter).orElse(true);
    if (runs) {
      node.keyValues().put(key, tick.toString());
    }
    return runs;
  }

  @Test
  void theReleasedStarterIsExcludedInAnUpgradeAndARollback() throws Exception {
    Election released = node.locks().election("scheduled/report.run");
    Grant old = released.lead(PATIENCE);
    Instance shop = start("shop", "report", HOURLY, "02:30");
    Apps.await("its wait", () -> released.lock().contenders().size() == 2);
    assertThat(releasedClaims("report.run", "03:00")).isTrue();
    assertThat(shop.callAt("03:00").scheduler().isIdle()).isTrue();
    old.close();
    shop.leading().callAt("04:00");
    assertRuns("04:00");
    assertThat(lastToken).isGreaterThan(old.fencingToken());

    // The 0.3 leader may have run 03:00 for this application, although that record is overwritten.
    start("mail", "report", HOURLY, "02:59").leading().callAt("03:00").stop();
    assertRuns("04:00");

    assertThatException()
        .isThrownBy(() -> released.lead(Duration.ZERO))
        .isInstanceOf(NotGranted.class);
    shop.stop();
    try (Grant back = released.lead(PATIENCE)) {
      assertThat(back.fencingToken()).isGreaterThan(lastToken);
      assertThat(releasedClaims("report.run", "04:00")).isFalse();
      assertThat(releasedClaims("report.run", "05:00")).isTrue();
    }
    start("shop", "report", HOURLY, "05:10").leading().callAt("06:00");
    assertRuns("04:00", "06:00");
  }

  @Test
  void aCallThatIsAlmostAnIntervalLateBelongsToTheTickThatWasDue() throws Exception {
    start("shop", "late", HOURLY, "02:30")
        .leading()
        .callAt("03:59")
        .callAt("04:00")
        .callAt("04:59");
    assertRuns("03:00", "04:00", "05:00");
  }

  @ParameterizedTest
  @CsvSource({
    "0 0 3 * * *, 2030-05-02T03:00:00.004Z, 2030-05-02T03:00:00Z",
    "0 0 3 * * *, 2030-05-02T02:59:58Z, 2030-05-02T03:00:00Z",
    "0 0 3 * * *, 2030-05-03T01:00:00Z, 2030-05-02T03:00:00Z",
    "* * * * * *, 2030-05-02T03:00:00.700Z, 2030-05-02T03:00:00Z",
    "* * * * * *, 2030-05-02T03:00:00.999Z, 2030-05-02T03:00:01Z",
    "0 0 0 29 2 *, 2032-02-28T23:59:59.999Z, 2032-02-29T00:00:00Z"
  })
  void anEarlyOrLateCallBelongsToItsTick(String cron, Instant now, Instant tick) {
    Schedule.Cron schedule = new Schedule.Cron(CronExpression.parse(cron)::next, null);
    assertThat(schedule.tickOfCall(now, Clock.fixed(now, ZoneOffset.UTC))).isEqualTo(tick);
  }

  @Test
  void aTickThatCannotBeRecordedIsRetried() throws Exception {
    AtomicBoolean overloaded = new AtomicBoolean();
    SteppedScheduler scheduler = new SteppedScheduler(at("03:00"));
    ScheduledName name = new ScheduledName("overloaded", "overloaded");
    RunHistory history =
        new RunHistory(
            name,
            () -> {
              if (overloaded.getAndSet(false)) {
                throw new TooManyRequests();
              }
              return node;
            });
    ScheduledJob job = new ScheduledJob(name, history, scheduler::getClock);
    Schedule hourly = new Schedule.Cron(CronExpression.parse("@hourly")::next, null);
    var trigger = job.add(hourly, (_, tick) -> runs.add(String.valueOf(tick)));
    trigger.start(scheduler::schedule);
    var app = start(scheduler, Beans.NONE).context();
    assertThat(app.getBean(Elections.class).enter(name.election(), job::lead)).isPresent();
    scheduler.step();

    overloaded.set(true);
    trigger.onCall();
    assertRuns();
    assertThat(scheduler.step()).isAfter(at("03:00"));
    assertRuns("03:00");
  }

  @Test
  void onlyTheRetryOfAClaimRecognizesItsRecord() throws Exception {
    RunHistory history = new RunHistory(new ScheduledName("shop/unsure", "unsure"), () -> node);
    Instant tick = Instant.parse(at("03:00"));
    assertThat(history.claim(tick, tick, 1)).isTrue();
    assertThat(history.claim(tick, tick, 1)).isTrue();
    assertThat(history.claim(tick, tick, 2)).isFalse();
  }
}
