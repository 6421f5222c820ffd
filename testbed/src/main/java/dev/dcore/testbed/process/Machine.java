package dev.dcore.testbed.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Facts about this machine and its processes, as Linux shows them in `/proc`.
public final class Machine {
  /// `USER_HZ`, the fixed unit in which Linux reports CPU time.
  private static final double TICKS_PER_SECOND = 100;

  private static final double KIB_PER_MIB = 1024;

  /// The indexes of utime and stime among the fields that follow `pid (name)` in `/proc/PID/stat`;
  /// see proc_pid_stat(5).
  private static final int USER_TICKS = 11;

  private static final int SYSTEM_TICKS = 12;

  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(20);

  /// The directories of administrative tools, which a user's `PATH` may lack.
  private static final List<String> ADMIN_FOLDERS = List.of("/usr/sbin", "/sbin");

  private Machine() {}

  /// Describes the processor count, the JDK and the current load, all of which affect measurements.
  public static String description() {
    String load;
    try {
      load = Files.readString(Path.of("/proc/loadavg")).split(" ", -1)[0];
    } catch (IOException _) {
      load = "unknown";
    }
    return Runtime.getRuntime().availableProcessors()
        + " processors, load "
        + load
        + " before it begins, Java "
        + Runtime.version();
  }

  /// Describes the processor, the memory, the operating system, and the file system that holds
  /// temporary files.
  public static String hardware() {
    String system = System.getProperty("os.name") + " " + System.getProperty("os.version");
    try {
      double kib = Double.parseDouble(procValue("meminfo", "MemTotal").replaceAll("\\D", ""));
      return "%s, %d GiB of memory, %s, %s"
          .formatted(
              procValue("cpuinfo", "model name"),
              Math.round(kib / KIB_PER_MIB / KIB_PER_MIB),
              system.replaceFirst("(\\d+\\.\\d+).*", "$1"),
              Files.getFileStore(Path.of(System.getProperty("java.io.tmpdir"))).type());
    } catch (IOException _) {
      return System.getProperty("os.arch") + ", " + system;
    }
  }

  /// The value in a line `name : value` of a file in `/proc`.
  private static String procValue(String file, String name) throws IOException {
    return Files.readAllLines(Path.of("/proc", file)).stream()
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(line.indexOf(':') + 1).strip())
        .findFirst()
        .orElseThrow(() -> new IOException("/proc/" + file + " has no " + name));
  }

  /// Returns the short hash of the current git commit, with a note if Java sources have uncommitted
  /// changes.
  public static String commit() {
    String hash = git("rev-parse", "--short", "HEAD");
    boolean changed = !git("status", "--porcelain", "--", "*.java").isEmpty();
    return hash.isEmpty() ? "unknown" : changed ? hash + " and changes" : hash;
  }

  /// Returns git's output, or an empty string if git fails or is missing.
  private static String git(String... words) {
    List<String> command = new ArrayList<>(List.of("git"));
    command.addAll(List.of(words));
    try {
      return Child.run(COMMAND_TIMEOUT, command).out().strip();
    } catch (TestbedFailed _) {
      return "";
    }
  }

  /// Returns the CPU time that the process has used.
  public static double cpuSeconds(long pid) throws TestbedFailed {
    return cpuSeconds(read(pid, "stat"));
  }

  private static double cpuSeconds(String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS]))
        / TICKS_PER_SECOND;
  }

  /// A thread and its cumulative resource usage.
  ///
  /// @param wakeUps the number of voluntary context switches
  public record Task(long id, String name, double cpuSeconds, long wakeUps) {}

  /// The live threads of the process.
  public static List<Task> tasks(long pid) throws TestbedFailed {
    String[] ids = new File("/proc/" + pid + "/task").list();
    if (ids == null) {
      throw new TestbedFailed("the process " + pid + " has ended");
    }
    List<Task> tasks = new ArrayList<>();
    for (String id : ids) {
      try {
        String stat = read(pid, "task/" + id + "/stat");
        String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
        String wakeUps = procValue(pid + "/task/" + id + "/status", "voluntary_ctxt_switches");
        tasks.add(new Task(Long.parseLong(id), name, cpuSeconds(stat), Long.parseLong(wakeUps)));
      } catch (TestbedFailed | IOException _) {
        // The thread has ended since it was listed.
      }
    }
    return tasks;
  }

  /// Returns the resident set size of the process.
  public static double residentMib(long pid) throws TestbedFailed {
    return read(pid, "status")
        .lines()
        .filter(line -> line.startsWith("VmRSS:"))
        .map(line -> line.replaceAll("\\D", ""))
        .mapToDouble(kib -> Long.parseLong(kib) / KIB_PER_MIB)
        .findFirst()
        .orElseThrow(() -> new TestbedFailed("the process " + pid + " has ended"));
  }

  /// Returns the path of a command, if it is installed.
  public static Optional<String> find(String name) {
    String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
    return Stream.concat(Stream.of(path.split(File.pathSeparator, -1)), ADMIN_FOLDERS.stream())
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable)
        .map(Path::toString)
        .findFirst();
  }

  private static String read(long pid, String file) throws TestbedFailed {
    try {
      return Files.readString(Path.of("/proc", String.valueOf(pid), file));
    } catch (IOException e) {
      throw new TestbedFailed(
          "the process " + pid + " is not in /proc: it has exited, or this is not Linux", e);
    }
  }
}
