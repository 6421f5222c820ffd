package shop;

import static org.junit.jupiter.api.Assertions.*;
import static org.mockito.Mockito.*;

import dev.dcore.sim.program.Simulated;
import java.io.File;
import java.nio.file.Files;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.*;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;

/// The real JVM's mocks change the JDK's classes, which the simulator uses too.
class RealMocksTest {
  enum Status {
    OPEN
  }

  record Price(int cents) {}

  /// Returns what seed 1 sees of the JDK.
  static List<Object> simulate() {
    List<Object> seen = new CopyOnWriteArrayList<>();
    Simulated.run(
        1,
        () -> {
          var _ = new Object().equals(seen) || new ArrayList<>().add(Status.OPEN.name());
          Runnable look =
              () ->
                  Collections.addAll(
                      seen,
                      Instant.now().toEpochMilli(),
                      new Random().nextInt(),
                      new File("a").getName(),
                      Status.OPEN.hashCode(),
                      new Object().hashCode(),
                      System.identityHashCode(new ArrayList<>()));
          Thread.ofPlatform().start(look).join();
        });
    return seen;
  }

  @Test
  void mocksOfTheJdkAndSimulationsDoNotAffectEachOther() throws Exception {
    List<Object> expected;
    // The simulator writes a jar when it first starts.
    try (var created = mockConstruction(JarOutputStream.class)) {
      expected = simulate();
      assertEquals(List.of(), created.constructed());
    }
    Status status = mock(Status.class);
    Thread thread = mock(Thread.class);
    Thread spied = spy(new Thread(() -> {}));
    Random random = mock(Random.class);
    File file = mock(File.class);
    var _ = List.of(mock(Instant.class), mock(ThreadLocal.class), mock(Price.class));
    mockStatic(Files.class).close(); // Mockito rewrites it faster before `ArrayList` is changed.
    List<String> list = spy(new ArrayList<>());
    when(status.name()).thenReturn("mocked");
    when(file.getName()).thenReturn("mocked");

    Future<List<Object>> beside = CompletableFuture.supplyAsync(RealMocksTest::simulate);
    try (var instants = mockStatic(Instant.class);
        var files = mockStatic(Files.class);
        var created = mockConstruction(Random.class)) {
      assertEquals(expected, simulate());
      instants.verifyNoInteractions();
      files.verifyNoInteractions();
      assertNull(Instant.now());
      assertEquals(0, new Random().nextInt());
    }
    assertEquals(expected, beside.get());

    // These calls pass through the simulator's hooks.
    assertEquals(2, new HashSet<>(Set.of(status, file)).size());
    thread.start();
    thread.interrupt();
    spied.interrupt();
    verify(thread).start();
    verify(thread).interrupt();
    verifyNoMoreInteractions(thread, random, list);
    verify(spied).interrupt();
    Simulated.run(1, () -> assertEquals("mocked mocked", status.name() + " " + file.getName()));
  }
}
