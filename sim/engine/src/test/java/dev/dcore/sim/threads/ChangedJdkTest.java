package dev.dcore.sim.threads;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.program.Simulated;
import java.net.URI;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the simulator on this JDK with private methods renamed, as a future update might do.
@Tag("slow")
final class ChangedJdkTest {
  private static final String ADVICE = "use OpenJDK 25.0.1, ";

  @TempDir private Path directory;

  @Test
  void aMissingPatchOfOneFacilityFailsOnlyTheRunsThatUseIt() throws Exception {
    replace("sun/nio/ch/DatagramChannelImpl", "receiveIntoNativeBuffer", "receiveIntoDirectBuffer");

    String said = run();

    assertSays(
        said,
        "TCP is simulated",
        "real UDP works",
        "uses UDP, which cannot be simulated on JDK " + Runtime.version(),
        "receiveIntoNativeBuffer",
        ADVICE);
    assertFalse(said.contains("UDP is simulated"), said);
  }

  @Test
  void aMissingPatchOfTheSchedulerNamesThisJdkAndThoseThatWork() throws Exception {
    replace("java/lang/VirtualThread", "parkOnCarrierThread", "waitOnCarrierThread");

    assertSays(
        run(),
        "UnsupportedJvm: the simulator cannot run on JDK " + Runtime.version(),
        "parkOnCarrierThread",
        ADVICE);
  }

  @Test
  void anUntestedFeatureReleaseRunsWithOneWarning() throws Exception {
    String version = System.getProperty("java.version");
    replace("java/lang/VersionProps", version, "99" + version.substring(2));

    String said = run();

    assertSays(said, "UDP is simulated", ADVICE);
    assertEquals(
        1, said.lines().filter(line -> line.contains("not tested on JDK 99")).count(), said);
  }

  /// Both texts must have the same length, so that the class file stays valid.
  private void replace(String type, String old, String replacement) throws Exception {
    String file = "java.base/" + type + ".class";
    String bytes = Files.readString(Path.of(URI.create("jrt:/" + file)), ISO_8859_1);
    Files.createDirectories(directory.resolve(file).getParent());
    Files.writeString(directory.resolve(file), bytes.replace(old, replacement), ISO_8859_1);
  }

  private String run() throws Exception {
    return NewJvm.ofThisJdk()
        .run(
            directory,
            "--patch-module=java.base=" + directory.resolve("java.base"),
            Opening.class.getName());
  }

  private static void assertSays(String said, String... parts) {
    assertTrue(List.of(parts).stream().allMatch(said::contains), said);
  }

  static final class Opening {
    private Opening() {}

    static void main() throws Exception {
      Simulated.run(1, () -> SocketChannel.open().close());
      IO.println("TCP is simulated");
      DatagramChannel.open().close();
      IO.println("real UDP works");
      Simulated.run(1, () -> DatagramChannel.open().close());
      IO.println("UDP is simulated");
    }
  }
}
