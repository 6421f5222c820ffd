package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.dcore.kernel.testing.ProjectRoot;
import dev.dcore.sim.product.Year;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

/// Loads the product for a scenario whose day lasts 20 seconds. The sources are patched like a
/// mutant's, so the product needs no options for this.
final class ScaledTimers {
  /// @param type the class, below `dev.dcore`
  /// @param marker the constant's name followed by ` =`, or else the text to replace
  private record Constant(String type, String marker, String value) {
    String source() {
      return type.substring(0, type.indexOf('/')) + "/src/main/java/dev/dcore/" + type + ".java";
    }

    String patch(String line) {
      String patched =
          marker.endsWith("=")
              ? line.replaceFirst("= (Duration.of\\w+\\(\\d+\\)|\\d[^;]*)", "= " + value)
              : line.replace(marker, value);
      assertNotEquals(line, patched, "cannot apply " + this);
      return patched;
    }
  }

  private static final List<Constant> CONSTANTS =
      List.of(
          timer("io/internal/security/Authority", " VALID =", 200),
          timer("io/internal/security/Authority", " BACKDATING =", 10),
          timer("node/internal/security/CertificateUpkeep", " CHECK_PERIOD =", 21),
          timer("node/internal/security/CertificateUpkeep", " FORMER_MEMBERS_PERIOD =", 10),
          timer("node/internal/messaging/DurableChannel", " DEFAULT_TIMEOUT =", 40),
          timer("kernel/internal/membership/swim/Swim", " REAP_PERIOD_NANOS =", 2),
          timer("kernel/internal/membership/events/RecentEvents", " AGE_NANOS_MAX =", 20),
          timer("kernel/internal/membership/former/FormerMembers", " SETTLE_NANOS =", 4),
          timer("kernel/internal/store/LeaseCheckpoint", " LONG_NANOS =", 60),
          timer("kernel/internal/store/LeaseCheckpoint", " SLACK_NANOS =", 1),
          new Constant(
              "kernel/internal/replica/GroupCallers", " TICK_NANOS_MAX =", "TICK_NANOS_MIN"),
          timer("kernel/internal/store/SessionDisuse", " DISUSE_NANOS =", 8),
          timer("kernel/internal/protocols/crdt/LeaderlessConfig", "Duration.ofHours(1)", 5),
          timer("kernel/internal/protocols/crdt/LeaderlessConfig", "Duration.ofDays(1)", 20),
          // Heartbeats would take much of the CPU time. The limit is a fifth of the election
          // timeout.
          new Constant("kernel/internal/raft/RaftConfig", "DEFAULT.heartbeatNanos", "nanos"),
          // Large fixed buffers would hide a leak, and long logs would make each start slow.
          cap("kernel/persistence/log/LogConfig", "256 << 10", 32 << 10),
          cap("node/internal/operations/tracing/EntryTimes", " CAPACITY =", 1 << 10),
          new Constant(
              "kernel/internal/base/limits/MemoryBudget", "4 * MIB, 48 * MIB", "MIB / 8, 48 * MIB"),
          // These evict by count instead of age. They must fill in the first month, or they would
          // look like leaks. A table that refuses entries when it is full does not belong here.
          cap(
              "kernel/internal/store/ReplicatedState",
              " RETAINED_POSITIONS =",
              Year.RETAINED_POSITIONS),
          cap("kernel/persistence/state/JournalSummary", " MARKS_MAX =", 32),
          cap("kernel/persistence/state/JournalSummary", " GROUP_MARKS =", 8),
          cap("kernel/internal/protocols/crdt/Enrolment", " SURPLUS_MAX =", 8),
          cap("kernel/internal/protocols/crdt/HeldDots", " RUNS_MAX =", 128),
          cap("kernel/internal/membership/stable/Probation", " REMOVED_MAX =", 32),
          cap("kernel/internal/membership/events/ReplayWindows", " ORIGINS_MAX =", 32),
          cap("kernel/internal/protocols/secrets/SecretSharing", " TOMBSTONES_MAX =", 8),
          cap("node/internal/security/Certificates", " FORMER_MEMBERS_MAX =", 6),
          cap("node/internal/security/Certificates", " OLDER_ISSUERS_MAX =", 3),
          cap("kernel/internal/wire/Seals", " SENDERS_MAX =", 32),
          cap("node/internal/context/ResponseRouter", " CHANGES_MAX =", 128));

  private static final Map<String, byte[]> CLASSES = compile();

  private ScaledTimers() {}

  static LongFunction<List<String>> load(Class<? extends ScenarioRun> run) {
    return Zoo.load(CLASSES, run);
  }

  static LongFunction<List<String>> load(Mutant mutant, Class<? extends ScenarioRun> run) {
    Map<String, byte[]> classes = new TreeMap<>(CLASSES);
    String source = scale(mutant.source(), MutantCompiler.mutatedSource(mutant));
    classes.putAll(MutantCompiler.compile(mutant.name(), Map.of(mutant.source(), source)));
    return Zoo.load(classes, run);
  }

  private static Constant timer(String type, String marker, int seconds) {
    return new Constant(type, marker, "Duration.ofSeconds(" + seconds + ")");
  }

  private static Constant cap(String type, String marker, int size) {
    return new Constant(type, marker, String.valueOf(size));
  }

  private static Map<String, byte[]> compile() {
    Map<String, String> sources = new TreeMap<>();
    for (Constant each : CONSTANTS) {
      sources.computeIfAbsent(
          each.source(),
          path -> scale(path, MutantCompiler.read(ProjectRoot.find().resolve(path))));
    }
    return MutantCompiler.compile("scaled-timers", sources);
  }

  private static String scale(String path, String source) {
    String scaled = source;
    for (Constant each : CONSTANTS) {
      if (each.source().equals(path)) {
        List<String> found = source.lines().filter(line -> line.contains(each.marker)).toList();
        assertEquals(1, found.size(), "lines that match " + each);
        scaled = scaled.replace(found.getFirst(), each.patch(found.getFirst()));
      }
    }
    return scaled;
  }
}
