package dev.dcore.sim.product;

import dev.dcore.node.Node;
import dev.dcore.sim.threads.agent.RawFields;
import java.lang.instrument.Instrumentation;
import java.lang.ref.Reference;
import java.lang.reflect.Modifier;
import java.security.Provider;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;

/// Measures the heap of one simulated node, although all nodes share a JVM. It follows references
/// from the node, and stops at the simulator, the workloads and what belongs to the whole JVM. It
/// does not see objects that only a thread's stack or a simulated timer holds.
final class Heap {
  private static final List<Class<?>> SHARED =
      List.of(
          Class.class,
          ClassLoader.class,
          Module.class,
          Thread.class,
          ThreadGroup.class,
          Reference.class,
          Provider.class,
          Logger.class);

  /// @param holder the last of the product's fields on the path to the object
  private record Reached(Object object, String holder) {}

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Reached> pending = new ArrayDeque<>();
  private final Map<Class<?>, List<RawFields.Slot>> references = new LinkedHashMap<>();

  private Heap() {}

  /// Returns the bytes that each field of the product's classes holds.
  static Map<String, Long> reachableFrom(Node node) {
    Instrumentation jvm = RawFields.require();
    Map<String, Long> bytes = new TreeMap<>();
    Heap heap = new Heap();
    heap.reach(node, "Node");
    while (!heap.pending.isEmpty()) {
      Reached next = heap.pending.remove();
      bytes.merge(next.holder, jvm.getObjectSize(next.object), Long::sum);
      heap.follow(next);
    }
    return bytes;
  }

  private void follow(Reached from) {
    if (from.object instanceof Object[] elements) {
      Arrays.stream(elements).forEach(each -> reach(each, from.holder));
    }
    Class<?> type = from.object.getClass();
    boolean holds = type.getName().startsWith("dev.dcore.") && !type.isRecord() && !type.isHidden();
    for (RawFields.Slot slot : references.computeIfAbsent(type, Heap::referencesOf)) {
      reach(
          slot.reference(from.object),
          holds ? type.getSimpleName() + "." + slot.field().getName() : from.holder);
    }
  }

  private void reach(Object object, String holder) {
    if (object != null
        && !object.getClass().getName().startsWith("dev.dcore.sim.")
        && SHARED.stream().noneMatch(type -> type.isInstance(object))
        && seen.add(object)) {
      pending.add(new Reached(object, holder));
    }
  }

  private static List<RawFields.Slot> referencesOf(Class<?> type) {
    return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
        .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
        .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive())
        .map(RawFields.Slot::of)
        .toList();
  }
}
