package dev.dcore.cli.cluster;

import dev.dcore.io.internal.loop.KeptState;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.platform.StoredSize;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Derives the JVM settings of an agent from its memory budget.
///
/// @param processBytes the value of `--memory`
/// @param stateOnDisk whether the agent uses RocksDB
/// @param oversized whether the agent's stored data exceeds the budget. Such an agent gets a larger
///   heap so that it can start, but its storage limits stay the same
public record AgentMemory(long processBytes, boolean stateOnDisk, boolean oversized) {
  /// From this heap size on, G1 uses 4 MiB regions, twice the usual size. Larger regions waste less
  /// space on large values, but a smaller heap would have too few regions.
  private static final long LARGE_REGIONS_HEAP_BYTES = 320L << 20;

  /// Flags that save about 75 MiB when the budget is small:
  ///
  /// - They disable the optimizing compiler, which needs 40 MiB together with its generated code.
  /// - They disable the AOT cache, which includes unused classes.
  /// - They raise the compile thresholds. An agent normally lowers them for its own code, which
  ///   more than doubles the amount of compiled code.
  /// - They collect garbage on one thread, since each needs megabytes for a full collection.
  private static final List<String> LOW_MEMORY_FLAGS =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:AOTMode=off",
          "-XX:CompileCommand=CompileThresholdScaling,*::*,10.0",
          "-XX:ParallelGCThreads=1",
          "-XX:TrimNativeHeapInterval=2000");

  private static final String STORE_CHECKPOINTS = "checkpoint";
  private static final String CRDT_CHECKPOINTS = "dcore-crdt-checkpoint";

  /// Tolerance when comparing heap sizes, because the JVM rounds its heap up to whole regions.
  private static final long ROUNDING_BYTES = 8L << 20;

  /// Creates the settings for an agent, and checks whether its stored data fits the budget.
  ///
  /// @param processBytes the memory budget, or 0 for the default budget
  /// @param state the storage engine named by `--state`. If it is empty, the engine is detected
  ///   from the data directory.
  public static AgentMemory of(long processBytes, String state, @Nullable Path directory) {
    String engine = state.isEmpty() && directory != null ? engineIn(directory) : state;
    long bytes = processBytes == 0 ? MemoryBudget.PROCESS_BYTES_DEFAULT : processBytes;
    boolean onDisk = !engine.isEmpty() && !engine.equals("memory");
    MemoryBudget budget = MemoryBudget.ofProcess(bytes, onDisk);
    boolean oversized =
        directory != null
            && budget.heapBytes() < MemoryBudget.heapBytesMax(bytes)
            && budget.isExceededBy(
                onDisk ? 0 : StoredSize.ofCheckpointIn(directory.resolve(STORE_CHECKPOINTS)),
                StoredSize.ofCheckpointIn(directory.resolve(CRDT_CHECKPOINTS)));
    return new AgentMemory(bytes, onDisk, oversized);
  }

  private static String engineIn(Path directory) {
    try {
      return KeptState.kindIn(directory);
    } catch (IOException _) {
      return ""; // The agent will hit the same error at startup and report it.
    }
  }

  private long heapBytes() {
    return MemoryBudget.ofProcess(processBytes, stateOnDisk).heapBytes();
  }

  /// Returns the JVM flags for this budget. They are passed after the flags in the file
  /// `jvm-agent.flags`, and so override them.
  ///
  /// @param replicated whether the agent is known to have a replicated store
  public List<String> jvmFlags(boolean replicated) {
    long heap = oversized ? MemoryBudget.heapBytesMax(processBytes) : heapBytes();
    List<String> flags = new ArrayList<>(List.of("-Xmx" + (heap >> 10) + "k"));
    if (oversized) {
      flags.add("-D" + Platform.BUDGETED_HEAP + "=" + heapBytes());
    }
    if (heapBytes() >= LARGE_REGIONS_HEAP_BYTES) {
      flags.add("-XX:G1HeapRegionSize=4m");
    }
    if (processBytes < MemoryBudget.LEAN_PROCESS_BYTES_MAX) {
      flags.addAll(LOW_MEMORY_FLAGS);
    } else if (replicated) {
      flags.addAll(JvmFlags.hugePages());
    }
    return flags;
  }

  /// Returns a warning if the stored data or this JVM's heap size does not fit the budget.
  Optional<String> warning() {
    long actualHeapBytes = Platform.current().memoryMax();
    if (Math.abs(actualHeapBytes - heapBytes()) <= ROUNDING_BYTES) {
      return oversized
          ? Optional.of(
              "the data is larger than --memory allows, so the process may exceed that budget: raise"
                  + " --memory, or delete data and restart the agent")
          : Optional.empty();
    }
    return Optional.of(
        ("--memory %dm is not in effect, because it needs a heap of %d MiB and this JVM has %d MiB:"
                + " start the agent with the dcore launcher, and without -Xmx in DCORE_JVM_FLAGS")
            .formatted(processBytes >> 20, heapBytes() >> 20, actualHeapBytes >> 20));
  }
}
