package dev.dcore.checks.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Application;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.sim.product.ProductScenario;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.Child;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Runs the race detector on the product and its examples. They run as processes, on the event
/// loops, sockets and files of production. The detector's options need a JVM of their own.
@Tag("slow")
@Tag("soak")
class OwnRacesTest {
  private static final String FLAGS =
      "-Ddcore.races=fail -Ddcore.races.packages=dev.dcore.node,dev.dcore.io -Xmx2g"
          + " -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
          + " -XX:+EnableDynamicAgentLoading -Djdk.attach.allowAttachSelf=true";

  @Test
  void theProductAndItsExamplesHaveNoDataRace() throws Exception {
    Path examples = OutsideProject.checkout().resolve("examples/target/classes");
    List<String> command = new ArrayList<>(List.of(Child.ofJdk("java")));
    command.addAll(List.of(FLAGS.split(" ")));
    command.add("-Ddcore.soak=" + Soak.ON);
    command.add("-Ddcore.seeds.fresh=" + Soak.FRESH_SEED);
    command.add("-cp");
    command.add(System.getProperty("java.class.path") + File.pathSeparator + examples);
    command.add(getClass().getName());
    String said = Child.run(Duration.ofMinutes(9), command).out();
    assertTrue(said.contains("only the planted race is found"), said);
  }

  static void main() {
    System.setErr(System.out);
    assertRace(() -> run(1, "misuse"));
    assertRace(() -> Simulated.run(1, () -> new Host().main(new String[] {"misuse"})));
    for (int i = 0; i < Soak.size("dcore.race.seeds", 1, 10); i++) {
      long seed = Soak.FRESH_SEED + i;
      run(seed, "examples");
      if (Soak.ON) {
        var cluster =
            new ProductScenario(ProductScenario.Settings.swarm(seed, 3), RunChoices.plain());
        assertEquals(List.of(), cluster.withPreemption().run().violations(), "seed " + seed);
      }
    }
    IO.println("only the planted race is found");
  }

  /// Shows that the node's classes are checked, both in a process and in the test's own JVM.
  private static void assertRace(Executable misuse) {
    String report = assertThrows(AssertionError.class, misuse).toString();
    assertTrue(report.contains("data race on dev.dcore.node."), report);
  }

  private static void run(long seed, String task) {
    Simulated.run(
        seed,
        () -> {
          Simulated.heal();
          Simulated.machine("host").start(Host.class, task).awaitExit();
        });
  }

  static final class Host {
    void main(String[] task) throws Exception {
      NodeBuilder builder = Node.builder().dataDirectory(Path.of("/data/agent")).expect(1);
      if (task[0].equals("misuse")) {
        concurrently(() -> builder.name("twice"));
        return;
      }
      Method orders = Class.forName("Orders").getDeclaredMethod("main", String[].class);
      orders.setAccessible(true);
      orders.invoke(example("Orders"), (Object) new String[] {"/data/orders"});
      for (String name : List.of("Redis", "Counters", "Api")) {
        builder.application((Application) example(name));
      }
      try (Node _ = builder.name("agent").start()) {
        Thread.sleep(Duration.ofSeconds(10));
        concurrently(() -> ask(6379, "*2\r\n$4\r\nINCR\r\n$1\r\nk\r\n", ":"));
        concurrently(
            () -> ask(8081, "POST /counters/k HTTP/1.1\r\nHost: localhost\r\n\r\n", " 200"));
      }
      System.exit(0);
    }

    /// The examples are in the unnamed package, which cannot be imported.
    private static Object example(String name) throws ReflectiveOperationException {
      Constructor<?> constructor = Class.forName(name).getDeclaredConstructor();
      constructor.setAccessible(true);
      return constructor.newInstance();
    }

    private static String ask(int port, String request, String expected) throws IOException {
      try (Socket socket = new Socket("localhost", port)) {
        socket.getOutputStream().write(request.getBytes(UTF_8));
        var reply = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        String line = reply.readLine();
        assertTrue(line.contains(expected), line);
        return line;
      }
    }

    /// Uses no pool, whose own synchronization would order the calls.
    private static void concurrently(Callable<?> call) throws Exception {
      var tasks = Stream.generate(() -> new FutureTask<>(call)).limit(4).toList();
      tasks.forEach(Thread::startVirtualThread);
      for (Future<?> each : tasks) {
        var _ = each.get();
      }
    }
  }
}
