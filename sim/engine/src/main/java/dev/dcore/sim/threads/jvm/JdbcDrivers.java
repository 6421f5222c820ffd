package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.OwnLoader;
import dev.dcore.sim.threads.SharedState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// Gives each simulated run its own copy of `DriverManager`'s driver registry. `DriverManager`
/// searches for drivers only once per JVM, but a simulated program's classes are reloaded for each
/// run. Without this copy, the program would find no drivers in its second run.
final class JdbcDrivers {
  private static final String DRIVERS = "registeredDrivers";
  private static final String SEARCHED = "driversInitialized";
  private static final String LOCK = "lockForInitDrivers";

  /// Maps the names of `DriverManager`'s static fields to this run's values. Empty while the run
  /// uses the real registry.
  private final Map<String, @Nullable Object> values = new TreeMap<>();

  /// Returns the current run's registry if the given static field is part of `DriverManager`'s
  /// registry and the run has its own copy. Otherwise returns null, and the real field should be
  /// used. Do not call this for a process with its own simulated [Jvm], which copies the whole
  /// class instead.
  ///
  /// @param real the real thread on which the caller is running
  static @Nullable JdbcDrivers forField(Thread real, Class<?> owner, String field) {
    Carrier carrier = Carrier.of(real);
    if (carrier == null
        || !owner.getName().equals("java.sql.DriverManager")
        || !List.of(DRIVERS, SEARCHED, LOCK).contains(field)
        || !SharedState.isSimulated(carrier)) {
      return null;
    }
    return of(carrier);
  }

  /// Returns whether the given method registers or deregisters a driver in the run's registry. Such
  /// a call leaves the real JVM unchanged.
  ///
  /// @param type the internal name of the method's class
  static boolean covers(Carrier carrier, String type, String method) {
    return type.equals("java/sql/DriverManager")
        && method.endsWith("registerDriver")
        && of(carrier) != null;
  }

  /// Returns the run's registry, or null if the run uses the real one. The run gets its own
  /// registry once a caller's context class loader belongs to the simulated program.
  private static @Nullable JdbcDrivers of(Carrier carrier) {
    JdbcDrivers registry = JvmHome.of(carrier.mainHome()).statics().jdbcDrivers;
    if (registry.values.isEmpty()
        && OwnLoader.covers(Thread.currentThread().getContextClassLoader())) {
      registry.values.put(SEARCHED, false);
      registry.values.put(LOCK, new Object());
    }
    return registry.values.isEmpty() ? null : registry;
  }

  /// Returns the run's value of the field. The driver list starts as a copy of the real list,
  /// because drivers that are already loaded will not register again.
  @Nullable Object read(String field, @Nullable Object real) {
    if (real instanceof List<?> drivers && !values.containsKey(field)) {
      values.put(field, new CopyOnWriteArrayList<>(drivers));
    }
    return values.get(field);
  }

  void write(String field, @Nullable Object value) {
    values.put(field, value);
  }
}
