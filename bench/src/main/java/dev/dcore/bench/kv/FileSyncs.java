package dev.dcore.bench.kv;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/// Counts the file syncs of other JVMs with Flight Recorder, instead of trusting a store's own
/// counter. A sync may take a second to appear in the count. Not thread-safe.
final class FileSyncs {
  private static final String EVENT = "jdk.FileForce";
  private static final String RECORDING = "syncs";
  private static final Duration JCMD_TIMEOUT = Duration.ofSeconds(30);

  private final Set<Long> recording = new HashSet<>();

  /// Returns the number of syncs that a process has made since the first call for that process.
  ///
  /// @param java the path of `java`, whose directory also contains `jcmd`
  /// @param directory where to put a temporary file
  long count(long pid, String java, Path directory) throws TestbedFailed {
    if (recording.add(pid)) {
      jcmd(
          java,
          pid,
          "JFR.start",
          "name=" + RECORDING,
          "settings=none",
          "+" + EVENT + "#enabled=true",
          "+" + EVENT + "#threshold=0ns",
          "+" + EVENT + "#stackTrace=false");
      return 0;
    }
    Path file = directory.resolve("syncs-" + pid + ".jfr");
    jcmd(java, pid, "JFR.dump", "name=" + RECORDING, "filename=" + file);
    try {
      long syncCount = 0;
      for (RecordedEvent event : RecordingFile.readAllEvents(file)) {
        syncCount += event.getEventType().getName().equals(EVENT) ? 1 : 0;
      }
      Files.delete(file);
      return syncCount;
    } catch (IOException e) {
      throw new TestbedFailed("the recording of process " + pid + " cannot be read: " + e, e);
    }
  }

  private static void jcmd(String java, long pid, String... arguments) throws TestbedFailed {
    List<String> command = new ArrayList<>();
    command.add(Path.of(java).resolveSibling("jcmd").toString());
    command.add(String.valueOf(pid));
    command.addAll(List.of(arguments));
    var _ = Child.run(JCMD_TIMEOUT, command);
  }
}
