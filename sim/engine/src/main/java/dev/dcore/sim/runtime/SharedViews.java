package dev.dcore.sim.runtime;

import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.internal.membership.stable.ViewFactory;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/// Caches stable views (agreed member lists) and their encodings for all nodes of a simulation, to
/// save memory and time in large clusters. Only equal views are shared, so the cache cannot hide a
/// disagreement between nodes.
final class SharedViews implements ViewFactory {
  /// The size of the encoding caches. Only recent views are requested often.
  private static final int BODIES_MAX = 16;

  /// The cache key for the view that results from applying a membership change (`cut`) to `view`.
  private record Successor(StableView view, Cut cut) {}

  /// An encoded view, compared by content.
  private record Body(byte[] bytes) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Body(byte[] otherBytes) && Arrays.equals(otherBytes, bytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }
  }

  private final Map<Successor, StableView> successors = new LinkedHashMap<>();
  private final Map<StableView, byte[]> bodies = new LinkedHashMap<>();
  private final Map<Body, StableView> views = new LinkedHashMap<>();

  @Override
  public StableView next(StableView view, Cut cut) {
    return successors.computeIfAbsent(
        new Successor(view, cut), key -> UNSHARED.next(key.view(), key.cut()));
  }

  @Override
  public StableView read(byte[] body) throws MalformedFrame {
    Body key = new Body(body);
    StableView cached = views.get(key);
    if (cached == null) {
      cached = UNSHARED.read(body);
      evictOldestIfFull(views);
      views.put(key, cached);
    }
    return cached;
  }

  @Override
  public byte[] write(StableView view) {
    byte[] cached = bodies.get(view);
    if (cached == null) {
      cached = UNSHARED.write(view);
      evictOldestIfFull(bodies);
      bodies.put(view, cached);
      evictOldestIfFull(views);
      views.put(new Body(cached), view);
    }
    return cached;
  }

  private static <K> void evictOldestIfFull(Map<K, ?> map) {
    if (map.size() >= BODIES_MAX) {
      map.remove(map.keySet().iterator().next());
    }
  }
}
