package dev.dcore.sim.machines;

import dev.dcore.sim.threads.Order;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The objects that a test shares with its simulated processes through `Simulated.share`. Each
/// process normally loads its own copy of every class. The classes of shared objects must be exempt
/// from that, or a process could not use the objects.
public final class Shares {
  /// The classes that are always shared: the simulator's API, and the types that a process needs to
  /// call it.
  private static final List<String> API_TYPES =
      List.of(
          "dev.dcore.sim.program.History",
          "dev.dcore.sim.program.Register",
          "dev.dcore.sim.program.Simulated",
          "dev.dcore.sim.program.SimulatedMachine",
          "dev.dcore.sim.program.SimulatedClient",
          "dev.dcore.sim.runtime.Preemption");

  /// Maps each name to all objects ever shared under it, newest last. Replaced objects are kept,
  /// because a process may still use them.
  private final Map<String, List<Object>> objects = new TreeMap<>();

  /// The loader of each shared class, by class name.
  private final Map<String, ClassLoader> loaders = new TreeMap<>();

  /// All values of `objects` in one list. It is cached because the simulator reads it every time
  /// that it preempts a thread.
  private List<Object> allObjects = List.of();

  Shares() {
    for (String type : API_TYPES) {
      loaders.put(type, Shares.class.getClassLoader());
    }
  }

  public void put(String name, Object object) {
    Order.release(this);
    shareClassAndSupertypes(object.getClass());
    objects.computeIfAbsent(name, _ -> new ArrayList<>()).add(object);
    allObjects = objects.values().stream().flatMap(List::stream).toList();
  }

  List<Object> all() {
    return allObjects;
  }

  private void shareClassAndSupertypes(@Nullable Class<?> type) {
    if (type == null || type.getClassLoader() == null) {
      return;
    }
    if (Modifier.isPublic(type.getModifiers())) {
      loaders.put(type.getName(), type.getClassLoader());
    }
    shareClassAndSupertypes(type.getSuperclass());
    for (Class<?> each : type.getInterfaces()) {
      shareClassAndSupertypes(each);
    }
  }

  /// @throws IllegalArgumentException if no object has this name and type
  public <T> T get(String name, Class<T> type) {
    Order.acquire(this);
    List<Object> versions = objects.get(name);
    if (versions == null) {
      throw new IllegalArgumentException(
          "nothing is shared as \"" + name + "\": call Simulated.share before the process starts");
    }
    Object object = versions.getLast();
    if (!type.isInstance(object)) {
      throw new IllegalArgumentException(
          "\"%s\" is a %s, which this process cannot use as a %s: that type must be public, and be shared before the process starts"
              .formatted(name, object.getClass().getName(), type.getName()));
    }
    return type.cast(object);
  }

  /// Returns the loader of a shared class, or of a class nested in a shared class.
  ///
  /// @return null if the class is not shared
  @Nullable ClassLoader loaderOf(String type) {
    for (int end = type.length(); end > 0; end = type.lastIndexOf('$', end - 1)) {
      ClassLoader loader = loaders.get(type.substring(0, end));
      if (loader != null) {
        return loader;
      }
    }
    return null;
  }
}
