package dev.dcore.spring;

import static dev.dcore.testbed.process.RaceCheck.concurrently;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.TextTransaction;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.RaceCheck;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@Tag("slow")
@Tag("soak")
class RacesInSimulatorTest {
  @Test
  void theStarterAndTheJacksonCodecHaveNoDataRace() throws Exception {
    int seeds = Soak.size("dcore.race.seeds", 1, 10);
    RaceCheck.simulate(OutsideProject.checkout(), Host.class, Soak.FRESH_SEED, seeds);
  }

  /// Not a record, so it needs Jackson.
  static class Order {
    public Instant placed = Instant.now();
  }

  @EnableAutoConfiguration
  @EnableScheduling
  static class Host {
    private static final CountDownLatch HANDLED = new CountDownLatch(8);
    private static final CountDownLatch TICKS = new CountDownLatch(3);
    private static final CountDownLatch SWEEPS = new CountDownLatch(3);
    private static final BlockingQueue<Context> TERMS = new LinkedBlockingQueue<>();

    static void main() throws Exception {
      try (var app =
          SpringApplication.run(
              Host.class,
              "--spring.application.name=orders",
              "--spring.task.scheduling.pool.size=4",
              "--dcore.expect=1",
              "--dcore.codec=jackson",
              "--dcore.leader.roles=poller")) {
        Dcore dcore = app.getBean(Dcore.class);
        DcoreLockRegistry locks = app.getBean(DcoreLockRegistry.class);
        concurrently(() -> dcore.queue("orders", Order.class).put(new Order()).get());
        concurrently(() -> dcore.durableTopic("placed", Order.class).publish(new Order()).get());
        concurrently(() -> locks.executeLocked("stock", () -> true));
        concurrently(app.getBean(DcoreHealthIndicator.class)::health);
        TERMS.take().yield();
        concurrently(TERMS.take()::isLeader);
        HANDLED.await();
        TICKS.await();
        SWEEPS.await();
      }
      System.exit(0);
    }

    @JobWorker(queue = "orders", concurrency = 4)
    void ship(Order order, Job<Order> job) {
      if (job.attempt() == 1) {
        throw new IllegalStateException("the carrier is busy");
      }
      HANDLED.countDown();
    }

    @TopicSubscriber(topic = "placed", name = "announcer")
    void announce(Order order, TextTransaction keys) {
      HANDLED.countDown();
    }

    @Scheduled(cron = "* * * * * *")
    @OnOneInstance
    void tick() {
      TICKS.countDown();
    }

    @Scheduled(fixedDelayString = "1s")
    @OnOneInstance
    void sweep() {
      SWEEPS.countDown();
    }

    @EventListener
    void onGranted(OnGrantedEvent event) {
      TERMS.add(event.getContext());
    }
  }
}
