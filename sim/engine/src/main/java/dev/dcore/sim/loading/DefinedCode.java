package dev.dcore.sim.loading;

import dev.dcore.sim.runtime.Preemption;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Inserts the simulator's hooks into classes that a program defines at run time, and caches the
/// rewritten classes across all processes and runs. Rewriting such a class does not depend on any
/// other class (see [LatePoints]), so the class file's bytes can serve as the cache key.
/// Thread-safe.
final class DefinedCode {
  /// The cache's capacity, measured in bytes of original class files. It holds about 25,000
  /// classes. Without a limit, generated classes with random names would accumulate forever.
  private static final long BYTES_MAX = 128 << 20;

  /// Matches the names of classes that the JDK generates. These classes get no preemption points
  /// (places where the simulator may switch threads). A point is identified by its class's name,
  /// and generated names contain numbers that may differ between JVMs, so runs would not be
  /// reproducible.
  private static final Pattern JDK_GENERATED =
      Pattern.compile("(.*/)?\\$Proxy\\d+|jdk/MHProxy.*|.*\\$\\$(TypeSwitch|InjectedInvoker).*");

  private static SoftReference<DefinedCode> shared = new SoftReference<>(new DefinedCode());

  /// The cached classes, least recently used first.
  private final SequencedMap<Object, Resettable.Code> entries = new LinkedHashMap<>();

  private long bytes;

  private DefinedCode() {}

  static Resettable.Code of(byte[] buffer, Preemption preemption, boolean hidden) {
    byte[] file = buffer.clone(); // A loader may reuse its buffer.
    Object key = List.of(preemption.name(), hidden, ByteBuffer.wrap(file));
    DefinedCode cache = cache();
    Resettable.Code code = cache.get(key);
    if (code == null) {
      code = rewrite(file, preemption, hidden);
      cache.put(key, code);
    }
    return code;
  }

  private static Resettable.Code rewrite(byte[] file, Preemption preemption, boolean hidden) {
    String name;
    try {
      name = Preemptible.FILES.parse(file).thisClass().asInternalName();
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      return Resettable.Code.unchanged(file); // Let the JVM report the malformed class.
    }
    Preemption effectivePreemption =
        JDK_GENERATED.matcher(name).matches() ? Preemption.NONE : preemption;
    Points points = new Points(effectivePreemption, Outlines.ofOnly(name, file));
    Resettable.Code code =
        hidden
            ? Resettable.ofHidden(Preemptible.change(file, points, false))
            : Preemptible.of(name, file, points);
    byte[] probed = RaceProbes.forOrder(code.bytes(), points.outlines());
    return new Resettable.Code(file, probed, code.plan(), code.isReusable());
  }

  private static synchronized DefinedCode cache() {
    DefinedCode cache = shared.get();
    if (cache == null) {
      cache = new DefinedCode();
      shared = new SoftReference<>(cache);
    }
    return cache;
  }

  private synchronized Resettable.@Nullable Code get(Object key) {
    Resettable.Code code = entries.get(key);
    return code == null ? null : entries.putLast(key, code);
  }

  private synchronized void put(Object key, Resettable.Code code) {
    if (entries.putIfAbsent(key, code) == null) {
      bytes += code.original().length;
    }
    while (bytes > BYTES_MAX) {
      bytes -= entries.pollFirstEntry().getValue().original().length;
    }
  }
}
