package dev.dcore.spring;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import dev.dcore.io.coordinators.Election;
import dev.dcore.io.coordinators.FencedLock;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.node.Dcore;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.spring.Apps.Beans;
import dev.dcore.spring.DeploymentsTest.Job;
import dev.dcore.testbed.cluster.SharedAgent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.TaskScheduler;

/// Applications whose clients have rights by name.
@Tag("real-time")
class TeamTokenTest {
  private static SharedAgent agent;

  @RegisterExtension final Apps apps = new Apps();

  private final List<ScheduledRun> runs = new ArrayList<>();

  @BeforeAll
  static void startAgent(@TempDir Path directory) throws Exception {
    agent = new SharedAgent(directory);
  }

  @AfterAll
  static void stopAgent() {
    agent.close();
  }

  static class Handlers {
    @JobWorker(queue = "${team}/jobs")
    void work(String key, TextTransaction keys) {
      keys.put(key, "done");
    }

    @TopicSubscriber(topic = "${team}/news", name = "reader")
    void read(String key, TextTransaction keys) {
      keys.put(key, "done");
    }
  }

  /// The context closes the client.
  private static Beans granted(String holder, String... rights) throws Exception {
    return Beans.NONE.and(DcoreClient.class, agent.grant(holder, rights));
  }

  private static String at(int hour) {
    return "2100-01-01T%02d:00:00Z".formatted(hour);
  }

  private static SteppedScheduler scheduler() {
    return new SteppedScheduler("2100-01-01T02:30:00Z");
  }

  private ConfigurableApplicationContext hourly(
      Beans dcore, String application, String bean, SteppedScheduler scheduler) {
    Job job = new Job(() -> runs.add(ScheduledRun.current()));
    return apps.start(
        dcore
            .and(Beans.of(OnOneInstanceTest.Scheduling.class))
            .and(TaskScheduler.class, scheduler)
            .and(it -> it.registerBean(bean, Job.class, () -> job)),
        "spring.application.name=" + application,
        "cron=0 0 * * * *");
  }

  private static void awaitContenders(Election election, int count) throws Exception {
    Apps.await("the contenders", () -> election.lock().contenders().size() == count);
  }

  /// The instances with all rights use the same names and keys as release 0.4.
  @ParameterizedTest
  @CsvSource({"billing, read, shared/", "audit, role, read", "mail, write, locks:scheduled/"})
  void aMethodMovesBetweenFullRightsAndATeamInFencedOrder(String team, String more, String right)
      throws Exception {
    Beans member = Beans.of("node", agent.node());
    Election election = agent.node().locks().election("scheduled/" + team + "/job.run");
    // All three are queued before the first one gets its fencing token.
    Grant earlier = election.lead(PATIENCE);
    List<SteppedScheduler> schedulers = new ArrayList<>();
    List<ConfigurableApplicationContext> contexts = new ArrayList<>();
    for (Beans each : List.of(member, granted(team, "write", team + "/", more, right), member)) {
      schedulers.add(scheduler());
      contexts.add(hourly(each, team, "job", schedulers.getLast()));
      awaitContenders(election, 1 + contexts.size());
    }
    earlier.close();

    for (int i = 0; i < contexts.size(); i++) {
      schedulers.get(i).step();
      for (int hour = 3; hour <= 3 + i; hour++) {
        schedulers.get(i).callAt(at(hour));
      }
      contexts.get(i).close();
      assertThat(runs).hasSize(i + 1);
    }
    assertThat(runs)
        .map(run -> run.tick().orElseThrow().toString())
        .containsExactly(at(3), at(4), at(5));
    assertThat(runs).map(ScheduledRun::fencingToken).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void aRightOnTheUnqualifiedNameExcludesInstancesThatUseIt() throws Exception {
    Election unqualified = agent.node().locks().election("scheduled/old.run");
    SteppedScheduler scheduler = scheduler();
    try (Grant _ = unqualified.lead(PATIENCE)) {
      hourly(granted("hr", "write", "hr/", "write", "locks:old.run"), "hr", "old", scheduler);
      awaitContenders(unqualified, 2);
      assertThat(scheduler.isIdle()).isTrue();
    }
    scheduler.step();
    scheduler.callAt(at(3));
    assertThat(agent.node().keyValues().get("dcore/scheduled/old.run")).contains(at(3));
  }

  @Test
  void anApplicationWorksAndIsHealthyUntilItsTokenIsRevoked() throws Exception {
    var app =
        apps.start(
            granted("shop", "write", "shop/").and(Beans.of(Handlers.class)),
            "team=shop",
            "dcore.leader.roles=shop/poller");
    HealthIndicator health = app.getBean(HealthIndicator.class);
    Apps.await("health", () -> health.health().getStatus().equals(Status.UP));
    Dcore dcore = app.getBean(Dcore.class);
    dcore.queue("shop/jobs", String.class).put("shop/job").get();
    dcore.durableTopic("shop/news", String.class).publish("shop/message").get();
    Apps.await("the handlers", () -> dcore.keyValues().list("shop/").size() == 2);
    awaitContenders(agent.node().locks().election("shop/poller"), 1);
    FencedLock lock = app.getBean(DcoreLockRegistry.class).obtain("shop/a");
    lock.lock();
    try {
      assertThat(new DcoreLockRegistry(agent.node()).obtain("shop/a").tryLock()).isFalse();
    } finally {
      lock.unlock();
    }

    agent.revoke("shop");

    assertThat(health.health().getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
    Apps.await("the reason", () -> health.health().toString().contains("dcore.client.token"));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void eachNameOutsideTheRightsIsReportedAtTheStart(CapturedOutput log) throws Exception {
    Beans rival = granted("rival", "write", "rival/");
    hourly(rival, "other", "job", scheduler());
    var app =
        apps.start(
            rival.and(Beans.of(Handlers.class)), "team=other", "dcore.leader.roles=other/poller");

    for (String name :
        List.of(
            "the scheduled method \"other/job.run\"",
            "\"other/poller\" in locks",
            "\"other/jobs\" in queues",
            "\"other/news\" in topics")) {
      Apps.await(name, () -> log.getAll().contains("no right to write " + name + ": use a name"));
    }
    assertThatException()
        .isThrownBy(app.getBean(DcoreLockRegistry.class).obtain("other/a")::lock)
        .withMessageContaining("\"other/a\" in locks");
  }
}
