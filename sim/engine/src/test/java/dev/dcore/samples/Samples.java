package dev.dcore.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Users' tests, which `SimulatorEngineTest` launches. They are outside the simulator's packages,
/// because all runs share the classes there.
public final class Samples {
  public static final List<String> CALLS = new ArrayList<>();
  public static final String PROPERTY = "sample.setting";
  public static final String FILE = "target/written-by-a-sample";

  private Samples() {}

  @SimulatedTest(seeds = 30)
  public static class Race {
    final AtomicInteger balance = new AtomicInteger(1);

    @Test
    void withdraws() {
      try (ExecutorService pool = Executors.newFixedThreadPool(2)) {
        pool.execute(this::withdraw);
        pool.execute(this::withdraw);
      }
      assertEquals(0, balance.get(), "overdrawn");
    }

    @AfterEach
    void closesSlowly() throws InterruptedException {
      Thread.sleep(10);
    }

    private void withdraw() {
      if (balance.get() > 0) {
        balance.decrementAndGet();
      }
    }
  }

  @SimulatedTest(seeds = 4)
  public static class Lifecycle {
    @RegisterExtension static final BeforeAllCallback EXTENSION = _ -> CALLS.add("extension");

    @BeforeAll
    static void beforeAll() {
      CALLS.add("all");
    }

    @BeforeEach
    void beforeEach(TestInfo test) {
      CALLS.add(test.getDisplayName());
    }

    @AfterEach
    void afterEach() {
      CALLS.add("after");
    }

    @AfterAll
    static void afterAll() {
      fail(String.join(" ", CALLS) + ".");
    }

    @Nested
    class Inner {
      @Test
      void inner() {
        CALLS.add("body");
      }
    }
  }

  @SimulatedTest(seeds = 5)
  public static class Isolated {
    static final ExecutorService POOL = Executors.newSingleThreadExecutor();

    @Test
    void changesAllThatItCan(@TempDir File directory) throws Exception {
      assertEquals(List.of(), CALLS);
      assertTrue(POOL.submit(() -> CALLS.add("body")).get());
      assertFalse(System.getProperties().stringPropertyNames().contains(PROPERTY));
      assertEquals("build", System.setProperty(PROPERTY, "seed"));
      assertEquals("seed", System.clearProperty(PROPERTY));
      assertNull(System.getProperty(PROPERTY));
      assertNotNull(System.getenv("PATH"));
      assertEquals(1, System.getenv().size());
      Files.createFile(Path.of(FILE));
      assertTrue(new File(directory, "file").createNewFile());
    }
  }

  @SimulatedTest(seeds = 1)
  public static class Outer {
    public static class Static {
      @Test
      void forgotten() {
        CALLS.add("forgotten");
      }

      @SimulatedTest(seeds = 1)
      void annotated() {}
    }
  }

  public static class Mixed {
    @Test
    void real() {
      CALLS.add("real");
    }

    @Tag("chosen")
    @SimulatedTest(seeds = 2)
    void simulated() {
      CALLS.add("simulated");
    }
  }

  public static class Reporting {
    @SimulatedTest(seeds = 3)
    void reports(TestReporter reporter) {
      reporter.publishEntry("orders", "7");
    }
  }

  @SimulatedTest(seeds = 2)
  public static class Invocations {
    static Stream<Integer> numbers() {
      CALLS.add("arguments");
      return Stream.of(1, 2);
    }

    static void check(int number) {
      CALLS.add("body");
      assertEquals(List.of("arguments", "body"), CALLS);
      assertNotEquals(1, number);
    }

    @SimulatedTest(seeds = 1)
    @ParameterizedTest(name = "argument {0}")
    @MethodSource("numbers")
    void parameterized(int number) {
      check(number);
    }

    @TestFactory
    Stream<DynamicTest> dynamic() {
      return DynamicTest.stream(numbers(), number -> "dynamic " + number, Invocations::check);
    }
  }

  @SimulatedTest(seeds = 2)
  @ParameterizedClass
  @ValueSource(ints = {1, 2})
  public record OfClass(int number) {
    @Test
    void test() {
      assertNotEquals(1, number);
    }
  }

  @SimulatedTest(seeds = 2)
  public static class Skipped {
    @Test
    void assumes() {
      assumeTrue(false, "no licence");
    }

    @Test
    @Disabled("broken")
    void disabled() {}

    @Test
    @EnabledIfSystemProperty(named = "sample.absent", matches = "true")
    void conditional() {}
  }

  @SimulatedTest(seeds = 1)
  public static class Failing {
    @Test
    @Timeout(3_600)
    void timesOut() throws InterruptedException {
      Thread.sleep(Duration.ofDays(1));
    }

    @Test
    void isSlow() {
      assertTimeout(Duration.ofHours(1), () -> Thread.sleep(Duration.ofDays(1)));
    }

    @Test
    void isCutShort() {
      assertTimeoutPreemptively(Duration.ofHours(1), () -> Thread.sleep(Duration.ofDays(1)));
    }

    @Test
    void hangs() throws InterruptedException {
      new CountDownLatch(1).await();
    }

    @Test
    void losesAThread() throws InterruptedException {
      Thread.ofPlatform().start(CALLS::removeFirst).join();
    }

    @Test
    @SuppressWarnings("SystemExitOutsideMain") // The mistake under test.
    void exits() {
      System.exit(0);
    }

    @Test
    void hasABugInAPool() {
      try (var pool = Executors.newSingleThreadExecutor()) {
        pool.execute(() -> IO.println(System.getProperty("sample.absent").trim()));
      }
    }

    @Test
    void assertsInAFuture() {
      var _ = CompletableFuture.completedFuture(1).thenAccept(one -> assertEquals(2, one));
    }

    @SimulatedTest(seeds = 0)
    void hasNoSeeds() {}
  }

  /// Each of these passes in a plain run.
  @SimulatedTest(seeds = 2)
  public static class ErrorPaths {
    @Test
    void catchesAnAssertion() {
      assertThrows(AssertionError.class, () -> assertEquals(1, 2));
    }

    @Test
    void findsAPortClosed() {
      assertThrows(ConnectException.class, () -> new Socket("localhost", 1));
    }

    @Test
    void losesATask() {
      try (var pool = Executors.newSingleThreadExecutor()) {
        pool.execute(CALLS::removeFirst);
      }
    }
  }

  /// The seed decides the order of a listing.
  @SimulatedTest(seeds = 6)
  public static class Listed {
    static Stream<String> files() throws IOException {
      Path directory = Files.createTempDirectory("files");
      for (String name : List.of("a", "b", "c")) {
        Files.createFile(directory.resolve(name));
      }
      try (Stream<Path> files = Files.list(directory)) {
        return Stream.of(files.findFirst().orElseThrow().getFileName().toString());
      }
    }

    @ParameterizedTest
    @MethodSource("files")
    void test(String name) {}
  }

  @SimulatedTest(seeds = 2)
  public static class Distributed {
    @Test
    void callsAMachine() throws Exception {
      Simulated.heal();
      Simulated.share("calls", CALLS);
      Simulated.machine("server").start(Server.class).awaitPort(80);
      try (Socket socket = new Socket(InetAddress.getAllByName("server")[0], 80)) {
        assertEquals(7, socket.getInputStream().read());
      }
      assertEquals(List.of("served"), CALLS);
    }
  }

  static class Server {
    @SuppressWarnings("unchecked") // The test shares a list of strings.
    static void main() throws IOException {
      try (ServerSocket server = new ServerSocket(80);
          Socket socket = server.accept()) {
        Simulated.shared("calls", List.class).add("served");
        socket.getOutputStream().write(7);
      }
    }
  }
}
