package dev.dcore.checks.libraries;

import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.service.Trial;
import dev.dcore.testbed.process.Child;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// JaCoCo records the same for a process as for a real run, and its agent changes no run.
@Tag("slow")
class CoverageIT {
  private static final String AGENT = "org.jacoco.agent.rt.";

  /// The agent instruments these two in different ways.
  private static final List<String> RELEASES = List.of("8", "25");

  private static final String PROGRAM =
      """
      public class Covered {
        interface Named { default String name() { return "named"; } }
        interface Locked { Object LOCK = new Object(); }
        static class Counter implements Named {
          static final boolean[] SEEN = new boolean[2];
          volatile long count;
          synchronized void add(long n) { if (n < 0) throw new Error(); count += n; }
        }
        public static class Plugin implements Runnable {
          public void run() { System.out.println(Counter.class.getDeclaredFields().length); }
        }
        public static void main(String[] arguments) throws Exception {
          Counter counter = new Counter();
          Runnable work = () -> {
            for (int i = 0; i < 20; i++) {
              synchronized (Locked.LOCK) { Counter.SEEN[1] = true; }
              counter.add(i % 2 == 0 ? 1 : 2);
            }
          };
          Thread other = new Thread(work);
          other.start();
          work.run();
          other.join();
          System.out.println(counter.name() + Named.class.getDeclaredMethods().length);
          java.net.URL[] path = {Covered.class.getProtectionDomain().getCodeSource().getLocation()};
          Class<?> plugin = new java.net.URLClassLoader(path, null).loadClass("Covered$Plugin");
          ((Runnable) plugin.getConstructor().newInstance()).run();
        }
      }
      """;

  @Test
  void processesAreCountedAndRunAsWithoutTheAgent(@TempDir Path directory) throws Exception {
    String source = Files.writeString(directory.resolve("Covered.java"), PROGRAM).toString();
    List<String> traces = new ArrayList<>();
    for (String release : RELEASES) {
      Path classes = directory.resolve(release);
      String[] options = {
        "-proc:none", "-Xlint:-options", "--release", release, "-d", classes.toString(), source
      };
      assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, options));
      traces.addAll(List.of(trace(classes, 1), trace(classes, 2)));
    }

    URL agent = Class.forName(AGENT + "RT").getProtectionDomain().getCodeSource().getLocation();
    var _ =
        Child.run(
            BUILD_PATIENCE,
            List.of(
                Child.ofJdk("java"),
                "-javaagent:" + Path.of(agent.toURI()) + "=output=none",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                CoverageIT.class.getName(),
                directory.toString()));
    assertEquals(traces, Files.readAllLines(directory.resolve("traces")));
  }

  /// Runs under the agent.
  public static void main(String[] arguments) throws Exception {
    List<String> traces = new ArrayList<>();
    for (String release : RELEASES) {
      Path classes = Path.of(arguments[0], release);
      try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
        loader.loadClass("Covered").getMethod("main", String[].class).invoke(null, (Object) null);
      }
      Set<String> real = takeProbes();
      assertEquals(5, real.size(), real::toString);
      for (long seed = 1; seed <= 2; seed++) {
        traces.add(trace(classes, seed));
        assertEquals(real, takeProbes());
      }
    }
    assertEquals(RELEASES.size(), Reuse.runs());
    Files.write(Path.of(arguments[0], "traces"), traces);
  }

  private static String trace(Path classes, long seed) {
    Simulated.Outcome end =
        Simulated.attempt(
            new Trial(seed, 0, FaultChoice.DRAWN, _ -> {}),
            () -> {
              Simulated.heal();
              Simulated.preempt(Preemption.FIELDS);
              Simulated.machine("a").classPath(classes.toString()).start("Covered").awaitExit();
            });
    assertEquals("", end.why());
    return end.traceHash();
  }

  /// Reads and resets the agent's data on the program: each class with its checksum and probes.
  private static Set<String> takeProbes() throws ReflectiveOperationException, IOException {
    Object agent = Class.forName(AGENT + "RT").getMethod("getAgent").invoke(null);
    Object data = agent.getClass().getMethod("getExecutionData", boolean.class).invoke(agent, true);
    DataInputStream in = new DataInputStream(new ByteArrayInputStream((byte[]) data));
    in.skipNBytes(6); // The header, and the type of the session's block.
    in.skipNBytes(in.readUnsignedShort() + 2L * Long.BYTES);
    Set<String> classes = new TreeSet<>();
    while (in.read() >= 0) {
      long checksum = in.readLong();
      String name = in.readUTF();
      BitSet probes = BitSet.valueOf(in.readNBytes(Math.ceilDiv(readVarint(in), Byte.SIZE)));
      if (name.startsWith("Covered")) {
        classes.add(name + " " + checksum + probes);
      }
    }
    return classes;
  }

  private static int readVarint(DataInputStream in) throws IOException {
    int low = in.readUnsignedByte();
    return low < 0x80 ? low : (low & 0x7f) | (readVarint(in) << 7);
  }
}
