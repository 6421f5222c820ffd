package dev.dcore.sim.threads.classes;

import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_int;

import dev.dcore.sim.threads.patching.Bridge;
import dev.dcore.sim.threads.patching.Patch;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Instruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.IllegalClassFormatException;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Makes JaCoCo's agent instrument a program's classes before the simulator rewrites them, instead
/// of afterwards. The order matters because coverage reports identify a class by the checksum of
/// its original file. See [Patch].
@SuppressWarnings("UnusedVariable") // A hook must declare leading parameters that it ignores.
public final class CoverageHooks {
  /// The class through which instrumented code calls the agent.
  public static final String RUNTIME = "java.lang.$JaCoCo";

  /// The prefix of the members that the agent adds to a class.
  public static final String ADDED = "$jacoco";

  static final String OWN_PACKAGE = "dev/dcore/sim/threads/";

  private static final String PROBES = "coverageProbes";

  /// Maps JaCoCo's class checksums to indexes in [#arrays]. Entries are never removed, because the
  /// agent retains the arrays anyway.
  private static final Map<Long, Integer> INDEXES = new TreeMap<>();

  private static volatile boolean[][] arrays = new boolean[1][];

  /// JaCoCo's class file transformer, or null if none has been seen. It is discovered when the
  /// first class is loaded after the simulator's hooks are installed (see `Installation`).
  private static volatile @Nullable Object agent;

  private CoverageHooks() {}

  /// Stops JaCoCo from instrumenting a class at load time if the class is in `sim.threads` or is
  /// rewritten by the simulator. Returns `DONE` to skip the transformer, or null to let it run.
  /// Also saves JaCoCo's transformer for use by `instrument`.
  @Patch(
      value =
          "java/lang/instrument/ClassFileTransformer.transform(Ljava/lang/Module;Ljava/lang/ClassLoader;Ljava/lang/String;Ljava/lang/Class;Ljava/security/ProtectionDomain;[B)",
      callsIn = "sun/instrument/TransformerManager")
  static @Nullable Object skipCoverageAgent(
      Thread carrier,
      Object transformer,
      Module module,
      @Nullable ClassLoader loader,
      @Nullable String name) {
    if (loader == null || !transformer.getClass().getName().startsWith("org.jacoco.agent.")) {
      return null;
    }
    agent = transformer;
    boolean isSimulator = name != null && name.startsWith(OWN_PACKAGE); // See ProbeRemoval.
    return isSimulator || RewritingLoader.behind(loader) != null ? Patch.DONE : null;
  }

  public static boolean hasAgent() {
    return agent != null;
  }

  /// Returns the class file with JaCoCo's coverage probes added. Returns null if there is no agent,
  /// if the agent's options exclude the class, or if the agent reports an error.
  public static byte @Nullable [] instrument(String internalName, byte[] file) {
    if (!(agent instanceof ClassFileTransformer jacoco)) {
      return null;
    }
    Class<?> withLocation = jacoco.getClass(); // The agent skips classes without a location.
    try {
      return jacoco.transform(
          ClassLoader.getSystemClassLoader(),
          internalName,
          null,
          withLocation.getProtectionDomain(),
          file);
    } catch (IllegalClassFormatException _) {
      return null;
    }
  }

  /// Registers the array in which all loaded copies of a class record their coverage. Returns the
  /// index under which the array can be looked up.
  public static synchronized int register(long checksum, boolean[] probes) {
    int index = INDEXES.getOrDefault(checksum, INDEXES.size());
    INDEXES.put(checksum, index);
    boolean[][] updated = index < arrays.length ? arrays : Arrays.copyOf(arrays, 2 * index);
    updated[index] = probes;
    arrays = updated;
    return index;
  }

  /// Emits bytecode that pushes the registered array with this index onto the stack.
  public static void load(CodeBuilder code, int index) {
    code.loadConstant(index)
        .invokestatic(Bridge.TYPE, PROBES, MethodTypeDesc.of(CD_boolean.arrayType(), CD_int));
  }

  /// Returns whether the instruction is the call that [#load] emits.
  public static boolean loads(Instruction instruction) {
    return instruction instanceof InvokeInstruction call
        && call.name().equalsString(PROBES)
        && call.owner().matches(Bridge.TYPE);
  }

  static boolean[] coverageProbes(Thread carrier, int index) {
    return arrays[index];
  }
}
