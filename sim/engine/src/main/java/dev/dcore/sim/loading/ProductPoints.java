package dev.dcore.sim.loading;

import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.install.Installation;
import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Instruments the modules `node` and `io` with preemption [Points], at which the simulator may
/// switch threads. It transforms the copy of these modules that this JVM itself has loaded, because
/// the nodes of a `LocalCluster` run that copy. The points are active only in runs that enable
/// them.
public final class ProductPoints implements ClassFileTransformer {
  private static final ClassLoader LOADER = ProductPoints.class.getClassLoader();

  private static boolean installed;

  private final Points points = new Points(Preemption.SYNCHRONIZATION, Outlines.of(LOADER));

  private ProductPoints() {}

  /// Installs the transformer, once per JVM. Must be called outside a simulated run.
  ///
  /// @param hooks the same hook classes that each run passes to [Installation#require]
  public static synchronized void install(List<Class<?>> hooks) {
    if (!installed) {
      SharedProbes.install(hooks);
      Installation.add(
          hooks,
          new ProductPoints(),
          type -> shouldInstrument(type.getClassLoader(), type.getName().replace('.', '/')));
      installed = true;
    }
  }

  private static boolean shouldInstrument(@Nullable ClassLoader loader, String name) {
    return LOADER.equals(loader) && isProduct(name);
  }

  static boolean isProduct(String internalName) {
    return internalName.startsWith("dev/dcore/node/") || internalName.startsWith("dev/dcore/io/");
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> redefined,
      @Nullable ProtectionDomain domain,
      byte[] original) {
    return name != null && shouldInstrument(loader, name) ? change(original) : null;
  }

  private byte[] change(byte[] original) {
    // A new point may separate a monitor from the probe that `SharedProbes` has put before it.
    return Carrier.outside(
        () -> RaceProbes.forOrder(Preemptible.change(original, points, true), points.outlines()));
  }
}
