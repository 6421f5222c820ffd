package dev.dcore.node.internal.base.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The watchdog process that stops a [GuardedProcess] on Windows, which has neither bash nor
/// signals. The guard is a small JVM that runs only this class. It has its own console, so Ctrl-C
/// does not end it.
///
/// Without signals, the guard cannot ask the command to exit. It waits for the grace period, in
/// case the command received Ctrl-C and is cleaning up, and then kills the command and its
/// descendants.
final class JvmGuard {
  private static final Duration POLL = Duration.ofMillis(50);

  /// Maximum number of kill attempts. A process that belongs to another user may never die.
  private static final int KILLS_MAX = 100;

  private JvmGuard() {}

  static ProcessBuilder builder() throws IOException {
    Path classes;
    try {
      classes = Path.of(JvmGuard.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException("the classes of dcore are not in a local file", e);
    }
    return Jvms.plain(
        List.of(
            "-Xmx16m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            classes.toString(),
            JvmGuard.class.getName()));
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    // The set keeps insertion order, so parents are killed before their children. Otherwise a
    // script would run its next line when its child dies.
    Set<ProcessHandle> living = new LinkedHashSet<>();
    do {
      String pid = lines.readLine();
      if (pid == null) {
        return;
      }
      living.clear();
      ProcessHandle.of(Long.parseLong(pid)).ifPresent(living::add);
    } while ("detach".equals(lines.readLine()));
    // The grace period lasts until this thread exits.
    Thread gracePeriodThread = Thread.ofPlatform().daemon().start(() -> awaitLine(lines));
    for (int kills = 0; kills < KILLS_MAX && refreshLiving(living); Thread.sleep(POLL)) {
      if (!gracePeriodThread.isAlive()) {
        living.forEach(ProcessHandle::destroyForcibly);
        kills++;
      }
    }
  }

  /// Blocks until the `kill` line arrives, or the parent program has died.
  private static void awaitLine(BufferedReader lines) {
    try {
      String _ = lines.readLine();
    } catch (IOException _) {
      // The program has died.
    }
  }

  /// Removes the processes that have ended from the set, and adds the descendants of the rest.
  ///
  /// @return whether any process is still alive
  private static boolean refreshLiving(Set<ProcessHandle> living) {
    living.removeIf(each -> !each.isAlive());
    living.addAll(living.stream().flatMap(ProcessHandle::descendants).toList());
    return !living.isEmpty();
  }
}
