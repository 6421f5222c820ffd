package dev.dcore.node.internal.diagnostics;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.dcore.io.internal.platform.OpenFiles;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/// The checks of `dcore doctor` for the machine: its JDK, limits, clock and scheduling delay.
public final class MachineChecks {
  private static final int JDK_MIN = 25;

  /// The recommended limit of open files. An agent opens up to 4,096 connections, accepts up to
  /// 1,024, and needs a few files.
  private static final long DESCRIPTORS_WANTED = 8_192;

  /// The lowest acceptable limit of open files: barely enough for a cluster of a hundred members.
  private static final long DESCRIPTORS_MIN = 512;

  /// The tolerated scheduling delay. The failure detector's probes time out after a few hundred
  /// milliseconds.
  private static final Duration DELAY_ERROR_THRESHOLD = Duration.ofMillis(150);

  /// A scheduling delay above this is worth mentioning, but is not an error.
  private static final Duration DELAY_NOTE_THRESHOLD = Duration.ofMillis(30);

  private static final Duration SLEEP = Duration.ofMillis(10);
  private static final int SLEEPS = 20;
  private static final int OUTLIERS = 2;
  private static final double NANOS_PER_MILLI = 1e6;

  private MachineChecks() {}

  /// Runs all checks.
  public static List<Finding> run(Scheduler scheduler) throws InterruptedException {
    List<Finding> findings = new ArrayList<>();
    findings.add(jdk(Runtime.version().feature(), System.getProperty("java.home", "?")));
    findings.add(descriptors(OpenFiles.LIMITS));
    findings.add(clockSource(Path.of("/sys/devices/system/clocksource/clocksource0")));
    findings.add(schedulingDelay(schedulingDelayNanos(scheduler)));
    return findings;
  }

  static Finding jdk(int feature, String home) {
    return feature >= JDK_MIN
        ? Finding.ok("JDK", "Java " + feature + " in " + home)
        : Finding.wrong(
            "JDK",
            "Java "
                + feature
                + " in "
                + home
                + " is too old: install Java "
                + JDK_MIN
                + " and point JAVA_HOME to it");
  }

  static Finding descriptors(Path limits) {
    OptionalLong hardLimit = OpenFiles.max(limits);
    if (hardLimit.isPresent()) {
      return descriptors(hardLimit.getAsLong());
    }
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? descriptors(unix.getMaxFileDescriptorCount())
        : Finding.ok("open files", "this system sets no limit");
  }

  private static Finding descriptors(long hardLimit) {
    String check = "open files";
    String limit = hardLimit == Long.MAX_VALUE ? "any number of" : Long.toString(hardLimit);
    if (hardLimit < DESCRIPTORS_MIN) {
      return Finding.wrong(
          check,
          "only " + limit + " open files are allowed: raise the limit with `ulimit -Hn 65536`");
    }
    return hardLimit < DESCRIPTORS_WANTED
        ? Finding.note(
            check,
            limit
                + " open files are allowed, too few for over "
                + hardLimit / 2
                + " members: raise the limit with `ulimit -Hn 65536`")
        : Finding.ok(check, limit + " open files are allowed");
  }

  static Finding clockSource(Path directory) {
    String check = "clock";
    try {
      String source = Files.readString(directory.resolve("current_clocksource")).strip();
      boolean slow = List.of("acpi_pm", "hpet", "jiffies", "refined-jiffies").contains(source);
      return slow
          ? Finding.note(
              check,
              "the clock source is "
                  + source
                  + ", which is slow to read: choose another from "
                  + directory.resolve("available_clocksource"))
          : Finding.ok(check, "the clock source is " + source);
    } catch (IOException _) {
      return Finding.ok(check, "this system does not report which clock source it uses");
    }
  }

  static Finding schedulingDelay(long delayNanos) {
    String delay = String.format(Locale.ROOT, "%.1f ms", delayNanos / NANOS_PER_MILLI);
    String check = "scheduling";
    if (delayNanos > DELAY_ERROR_THRESHOLD.toNanos()) {
      return Finding.wrong(
          check,
          "a process waited "
              + delay
              + " for the processor, so other members may declare this machine's agents dead: "
              + "stop other programs, or use a machine with more processors");
    }
    return delayNanos > DELAY_NOTE_THRESHOLD.toNanos()
        ? Finding.note(
            check, "a process waited " + delay + " for the processor: this machine is busy")
        : Finding.ok(check, "the scheduling delay is at most " + delay);
  }

  /// Measures the scheduling delay. It sleeps briefly several times, and returns the longest time
  /// that it overslept, ignoring the worst [#OUTLIERS] samples.
  private static long schedulingDelayNanos(Scheduler scheduler) throws InterruptedException {
    long[] delay = new long[SLEEPS];
    for (int i = 0; i < SLEEPS; i++) {
      long startNanos = scheduler.nanoTime();
      scheduler.sleep(SLEEP);
      delay[i] = Math.max(0, scheduler.nanoTime() - startNanos - SLEEP.toNanos());
    }
    return maxWithoutOutliers(delay);
  }

  /// Returns the largest delay after discarding the worst [#OUTLIERS].
  static long maxWithoutOutliers(long... delayNanos) {
    return LongStream.of(delayNanos).sorted().toArray()[delayNanos.length - 1 - OUTLIERS];
  }
}
