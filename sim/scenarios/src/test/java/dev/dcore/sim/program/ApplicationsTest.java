package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationReport;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.Overview;
import dev.dcore.node.ResourceRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// How applications start, fail, move and stop.
@ExtendWith(InSimulator.class)
final class ApplicationsTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private final BlockingQueue<String> said = new LinkedBlockingQueue<>();

  /// Returns an application that reports when it starts and stops.
  private Application speaking(ApplicationSpec spec) {
    return new Application() {
      @Override
      public ApplicationSpec spec() {
        return spec;
      }

      @Override
      public ApplicationRun start(ApplicationContext context) {
        said.add(spec.name() + " begins");
        return () -> said.add(spec.name() + " ends");
      }
    };
  }

  private void assertSaid(String... expected) throws InterruptedException {
    for (String each : expected) {
      assertEquals(each, said.poll(SOON.toMillis(), TimeUnit.MILLISECONDS));
    }
  }

  @Test
  void applicationsStartAfterTheirDependenciesAndStopBeforeThem() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(
            1,
            node ->
                node.application(speaking(ApplicationSpec.of("a").needing("b")))
                    .application(speaking(ApplicationSpec.of("b"))))) {
      assertSaid("b begins", "a begins");
      cluster.node(1).close();
      assertSaid("a ends", "b ends");
    }
  }

  @Test
  void unsatisfiableDependenciesAreRefused() {
    assertThrows(
        IllegalArgumentException.class,
        () ->
            LocalCluster.start(
                1, node -> node.application(speaking(ApplicationSpec.of("a").needing("b")))));
  }

  /// Fails twice: first during startup, then in a background thread.
  private final class Shaky implements Application {
    private final AtomicInteger starts = new AtomicInteger();

    @Override
    public ApplicationSpec spec() {
      return ApplicationSpec.of("shaky").withVersion("7");
    }

    @Override
    public ApplicationRun start(ApplicationContext context) throws Exception {
      int start = starts.incrementAndGet();
      if (start == 1) {
        throw new IllegalStateException("no luck");
      }
      context.thread(
          () -> {
            if (start == 2) {
              throw new IllegalStateException("lost it");
            }
          });
      said.add("start " + start);
      return () -> {};
    }
  }

  @Test
  void aFailedApplicationRestartsWhileItsNodeStaysUp() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, node -> node.application(new Shaky()))) {
      assertSaid("start 2", "start 3");
      Overview overview = cluster.node(1).cluster().overview().get();
      ApplicationReport report = overview.members().getFirst().applications().getFirst();
      assertEquals("shaky 7", report.name() + " " + report.version());
      assertEquals("lost it", report.note());
      assertEquals(2, report.failures());
    }
  }

  record Add(String key, int number) {}

  /// A counter that is sharded by key and persists its total.
  private static final class Counter implements Application {
    @Override
    public ApplicationSpec spec() {
      return ApplicationSpec.of("counter").byKey(4);
    }

    @Override
    public ApplicationRun start(ApplicationContext context) {
      return new ApplicationRun() {
        @Override
        public Object handle(ResourceRequest request) throws Exception {
          synchronized (this) {
            String text = new String(context.state(), StandardCharsets.UTF_8);
            int sum =
                (text.isEmpty() ? 0 : Integer.parseInt(text)) + request.as(Add.class).number();
            context.save(String.valueOf(sum).getBytes(StandardCharsets.UTF_8));
            return sum;
          }
        }

        @Override
        public void stop() {}
      };
    }
  }

  private static int add(Node node, int number) {
    return node.applications()
        .request("counter", "visits", new Add("visits", number), Integer.class, SOON)
        .join();
  }

  @Test
  void aShareResumesWithItsStateOnAnotherNode() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, node -> node.application(new Counter()))) {
      assertEquals(2, add(cluster.node(1), 2));
      assertEquals(5, add(cluster.node(2), 3));
      String share =
          ApplicationSpec.of("counter")
              .byKey(4)
              .resource(ApplicationSpec.of("counter").byKey(4).shareOf("visits"));
      String owner = cluster.node(1).resources().find(share).orElseThrow().owner();
      List<Node> others =
          cluster.nodes().stream().filter(node -> !node.name().equals(owner)).toList();
      cluster.nodes().stream().filter(node -> node.name().equals(owner)).forEach(Node::close);
      assertEquals(9, add(others.getFirst(), 4));
      long end = System.nanoTime() + SOON.toNanos();
      while (others.stream().mapToInt(each -> each.applications().list().size()).sum() != 4) {
        assertTrue(System.nanoTime() < end, "the two others have all four shares");
        Thread.sleep(50);
      }
    }
  }

  record Greeting(String text) {}

  @Test
  void settingsChangeWhileAnApplicationRuns() throws Exception {
    Application greeter =
        new Application() {
          @Override
          public ApplicationSpec spec() {
            return ApplicationSpec.of("greeter").onOneNode();
          }

          @Override
          public ApplicationRun start(ApplicationContext context) {
            var _ =
                context
                    .settings(Greeting.class, new Greeting("hello"))
                    .onChange(greeting -> said.add(greeting.text()));
            return () -> {};
          }
        };
    try (LocalCluster cluster = LocalCluster.start(1, node -> node.application(greeter))) {
      assertSaid("hello");
      var _ =
          cluster
              .node(1)
              .configuration()
              .set("greeter", "{\"text\": \"good day\"}".getBytes(StandardCharsets.UTF_8));
      assertSaid("good day");
    }
  }
}
