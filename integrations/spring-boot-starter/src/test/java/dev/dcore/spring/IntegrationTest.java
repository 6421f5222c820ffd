package dev.dcore.spring;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.dcore.io.coordinators.FencedLock;
import dev.dcore.node.LocalCluster;
import dev.dcore.spring.Apps.Beans;
import java.time.Duration;
import java.time.LocalDate;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.LifecycleProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.endpoint.EventDrivenConsumer;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.locks.LockRegistry;

/// Checks the lock registry and leader election for Spring Integration.
@Tag("real-time")
class IntegrationTest {
  private static LocalCluster cluster;

  @RegisterExtension final Apps apps = new Apps();

  @BeforeAll
  static void startCluster() throws Exception {
    cluster = LocalCluster.start(2).awaitHealthy();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static Beans on(int node) {
    return Beans.of("node", cluster.node(node));
  }

  @Test
  void registriesExcludeEachOtherAndAreReentrant() throws Exception {
    LockRegistry<?> one = apps.start(on(1)).getBean(LockRegistry.class);
    DcoreLockRegistry other = apps.start(on(2)).getBean(DcoreLockRegistry.class);
    String key = "longer than a name ".repeat(20);

    long token =
        one.executeLocked(
            key,
            () -> {
              assertThat(other.obtain(key).tryLock()).isFalse();
              return one.executeLocked(key, () -> ((FencedLock) one.obtain(key)).fencingToken());
            });

    assertThat(other.executeLocked(key, Duration.ofDays(1), () -> other.obtain(key).fencingToken()))
        .isGreaterThan(token);
    assertThatIllegalArgumentException().isThrownBy(() -> one.obtain(new Object()));

    record Group(String first, String second, LocalDate day, char kind, boolean open) {}
    one.executeLocked(
        new Group("a-b", "c", LocalDate.EPOCH, 'x', true),
        () -> {
          Group same = new Group("a-b", "c", LocalDate.EPOCH, 'x', true);
          assertThat(other.obtain(same).tryLock()).isFalse();
          Group different = new Group("a", "b-c", LocalDate.EPOCH, 'x', true);
          assertThat(other.executeLocked(different, Duration.ZERO, () -> true)).isTrue();
        });
  }

  @EnableIntegration
  static class Poller {
    final BlockingQueue<AbstractLeaderEvent> events = new LinkedBlockingQueue<>();

    @Bean
    EventDrivenConsumer endpoint() {
      EventDrivenConsumer endpoint = new EventDrivenConsumer(new DirectChannel(), _ -> {});
      endpoint.setRole("poller");
      endpoint.setAutoStartup(false);
      return endpoint;
    }

    @EventListener
    void on(AbstractLeaderEvent event) {
      events.add(event);
    }
  }

  private static LeaderContext next(ConfigurableApplicationContext app, Class<?> type)
      throws InterruptedException {
    AbstractLeaderEvent event = app.getBean(Poller.class).events.take();
    assertThat(event).isInstanceOf(type);
    return (LeaderContext) event.getContext();
  }

  @Test
  void aRolesEndpointRunsOnTheLeaderWhichYieldsAndHandsOver() throws Exception {
    var first = apps.start(on(1).and(Beans.of(Poller.class)), "dcore.leader.roles=poller");
    LeaderContext term = next(first, OnGrantedEvent.class);
    var second = apps.start(on(2).and(Beans.of(Poller.class)), "dcore.leader.roles=poller");
    var election = cluster.node(1).locks().election("poller").lock();
    Apps.await("two candidates", () -> election.contenders().size() == 2);
    EventDrivenConsumer here = first.getBean("endpoint", EventDrivenConsumer.class);
    EventDrivenConsumer there = second.getBean("endpoint", EventDrivenConsumer.class);
    Apps.await("the start of the endpoint", here::isRunning);
    assertThat(there.isRunning()).isFalse();

    term.yield();
    LeaderContext later = next(second, OnGrantedEvent.class);
    assertThat(here.isRunning()).isFalse();
    assertThat(next(first, OnRevokedEvent.class).isLeader()).isFalse();
    assertThat(later.fencingToken()).isGreaterThan(term.fencingToken());
    Apps.await("the start of the endpoint", there::isRunning);

    var events = second.getBean(Poller.class).events;
    second.close();
    assertThat(events).singleElement().isInstanceOf(OnRevokedEvent.class);
    assertThat(next(first, OnGrantedEvent.class).isLeader()).isTrue();
  }

  private static <E extends AbstractLeaderEvent> Beans listener(Class<E> type, Consumer<E> action) {
    ApplicationListener<ApplicationEvent> listener =
        event -> {
          if (type.isInstance(event)) {
            action.accept(type.cast(event));
          }
        };
    return context -> context.addApplicationListener(listener);
  }

  @Test
  void aListenerThatOutlastsItsTermIsInterruptedAndDoesNotKeepTheEndpointRunning()
      throws Exception {
    CompletableFuture<Context> term = new CompletableFuture<>();
    CompletableFuture<Void> interrupted = new CompletableFuture<>();
    CompletableFuture<Void> mayReturn = new CompletableFuture<>();
    Consumer<OnGrantedEvent> work =
        event -> {
          try {
            term.complete(event.getContext());
            mayReturn.get();
          } catch (InterruptedException | ExecutionException _) {
            interrupted.complete(null);
            mayReturn.join();
          }
        };
    var app =
        apps.start(
            on(1).and(Beans.of(Poller.class)).and(listener(OnGrantedEvent.class, work)),
            "dcore.leader.roles=poller");
    EventDrivenConsumer endpoint = app.getBean("endpoint", EventDrivenConsumer.class);
    try {
      Apps.await("the grant", term::isDone);
      endpoint.start(); // The listener that does this may come before or after the one above.

      term.join().yield();

      Apps.await("the interrupt", interrupted::isDone);
      Apps.await("the stop of the endpoint", () -> !endpoint.isRunning());
    } finally {
      mayReturn.complete(null);
    }
    next(app, OnGrantedEvent.class);
    next(app, OnRevokedEvent.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aListenerOfTheRevocationCanCloseTheApplication(boolean alreadyClosing) throws Exception {
    CompletableFuture<ConfigurableApplicationContext> app = new CompletableFuture<>();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    Consumer<OnRevokedEvent> close =
        _ -> {
          app.join().close();
          closed.complete(null);
        };
    DefaultLifecycleProcessor patient = new DefaultLifecycleProcessor();
    patient.setTimeoutPerShutdownPhase(2 * PATIENCE.toMillis());
    Beans beans =
        on(1)
            .and(Beans.of(Poller.class))
            .and(listener(OnRevokedEvent.class, close))
            .and(
                it ->
                    it.registerBean("lifecycleProcessor", LifecycleProcessor.class, () -> patient));
    app.complete(apps.start(beans, "dcore.leader.roles=closer"));
    LeaderContext term = next(app.join(), OnGrantedEvent.class);

    Thread cause = Thread.ofPlatform().start(alreadyClosing ? app.join()::close : term::yield);

    Apps.await("the end of the listener", closed::isDone);
    // Spring returns from a second close without waiting for the first.
    Apps.await("the end of the shutdown", () -> !cause.isAlive());
    assertThat(cluster.node(2).locks().election("closer").leader()).isEmpty();
  }

  @Test
  void aCandidateThatBlocksIsInterruptedAtALossAndStandsAgain() throws Exception {
    BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    Candidate candidate =
        new AbstractCandidate("id", "mailer") {
          @Override
          public void onGranted(Context context) throws InterruptedException {
            calls.add("granted");
            new CountDownLatch(1).await();
          }

          @Override
          public void onRevoked(Context context) {
            var cleanup = cluster.node(1).keyValues().bytes().delete(new byte[] {'k'});
            calls.add(
                cleanup.handle((_, failure) -> failure == null ? "revoked" : "" + failure).join());
          }
        };
    apps.start(
        on(1).and(Candidate.class, candidate),
        "dcore.leader.roles=mailer",
        "dcore.leader.lease=3s");
    assertThat(calls.take()).isEqualTo("granted");

    var keys = cluster.node(2).keyValues();
    assertThat(keys.delete(keys.list("dcore/election/mailer/").firstKey())).isTrue();

    assertThat(calls.take()).isEqualTo("revoked");
    assertThat(calls.take()).isEqualTo("granted");
  }
}
