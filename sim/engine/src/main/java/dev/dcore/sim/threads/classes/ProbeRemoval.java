package dev.dcore.sim.threads.classes;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.agent.Agent;
import dev.dcore.sim.threads.agent.ClassFiles;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Removes JaCoCo's coverage probes from `sim.threads` and its subpackages. This is needed for
/// classes that were loaded before [CoverageHooks] could exclude them from instrumentation.
///
/// These packages contain the hooks that the patched JDK calls. A class's first probe makes the JVM
/// link a constant, and the JDK's linking code itself calls hooks. A hook with probes could
/// therefore recurse forever.
public final class ProbeRemoval implements ClassFileTransformer {
  private ProbeRemoval() {}

  /// Removes the probes if JaCoCo is present. Call this before the hooks are linked, because
  /// retransforming a class undoes its linking.
  public static void install(Instrumentation jvm) throws UnmodifiableClassException {
    if (Class.forName(Object.class.getModule(), CoverageHooks.RUNTIME) == null) {
      return;
    }
    // Load ClassFiles now. A class that is first loaded inside the transformer is not transformed,
    // and would keep its probes.
    Class<?> _ = ClassFiles.class;
    jvm.addTransformer(new ProbeRemoval(), true);
    Agent.retransform(
        jvm,
        Stream.<Class<?>>of(jvm.getAllLoadedClasses())
            .filter(type -> type.getPackageName().startsWith(Carrier.class.getPackageName()))
            .filter(jvm::isModifiableClass)
            .toArray(Class<?>[]::new));
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> redefined,
      @Nullable ProtectionDomain domain,
      byte[] instrumented) {
    if (loader == null || name == null || !name.startsWith(CoverageHooks.OWN_PACKAGE)) {
      return null;
    }
    // Keep the methods that JaCoCo added, because a retransformation may not remove methods.
    ClassFile files = ClassFile.of();
    List<MethodModel> added =
        files.parse(instrumented).methods().stream()
            .filter(method -> method.methodName().stringValue().startsWith(CoverageHooks.ADDED))
            .toList();
    if (added.isEmpty()) {
      return null;
    }
    byte[] original = ClassFiles.read(loader, name);
    return original == null
        ? null
        : files.transformClass(files.parse(original), ClassTransform.endHandler(added::forEach));
  }
}
