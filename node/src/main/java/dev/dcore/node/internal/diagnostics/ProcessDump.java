package dev.dcore.node.internal.diagnostics;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.HotSpotDiagnosticMXBean.ThreadDumpFormat;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.OperatingSystemMXBean;
import java.lang.management.RuntimeMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Collectors;

/// A text dump of the agent's memory use, JVM flags and threads, for a problem report.
///
/// @param directory where to write a temporary file
record ProcessDump(Path directory) {
  String text() {
    return jvmSummary() + "\n" + threads();
  }

  private static String jvmSummary() {
    RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
    OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    StringBuilder text = new StringBuilder();
    text.append("process ").append(runtime.getPid());
    text.append(", up for ").append(runtime.getUptime() / 1_000).append(" s\n");
    text.append("java ").append(Runtime.version()).append(", ").append(runtime.getVmVendor());
    text.append("\nprocessors ").append(system.getAvailableProcessors());
    text.append(", load ").append(system.getSystemLoadAverage()).append('\n');
    text.append(memory("heap", ManagementFactory.getMemoryMXBean().getHeapMemoryUsage()));
    text.append(memory("other", ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage()));
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      text.append(collector.getName()).append(": ").append(collector.getCollectionCount());
      text.append(" times, ").append(collector.getCollectionTime()).append(" ms\n");
    }
    // Omit system properties, which may contain secrets.
    return text.append("flags ")
        .append(
            runtime.getInputArguments().stream()
                .filter(flag -> !flag.startsWith("-D"))
                .collect(Collectors.joining(" ")))
        .append('\n')
        .toString();
  }

  private static String memory(String name, MemoryUsage usage) {
    return name
        + " "
        + (usage.getUsed() >> 10)
        + " KiB used, "
        + (usage.getCommitted() >> 10)
        + " KiB committed"
        + (usage.getMax() < 0 ? "" : ", " + (usage.getMax() >> 10) + " KiB maximum")
        + "\n";
  }

  /// Returns a dump of all threads. It goes through a temporary file, because that is the only way
  /// to make the JVM include virtual threads.
  private String threads() {
    Path file = directory.toAbsolutePath().resolve("threads-" + UUID.randomUUID());
    try {
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpThreads(file.toString(), ThreadDumpFormat.TEXT_PLAIN);
      return Files.readString(file);
    } catch (IOException e) {
      return "virtual threads are missing because the thread dump failed: "
          + e
          + "\n"
          + platformThreads();
    } finally {
      try {
        Files.deleteIfExists(file);
      } catch (IOException _) {
        // The disk may be the problem under investigation, so return the dump anyway.
      }
    }
  }

  private static String platformThreads() {
    StringBuilder text = new StringBuilder();
    Thread.getAllStackTraces()
        .forEach(
            (thread, frames) -> {
              text.append('\n').append(thread.getName()).append(' ').append(thread.getState());
              for (StackTraceElement frame : frames) {
                text.append("\n      ").append(frame);
              }
              text.append('\n');
            });
    return text.toString();
  }
}
