package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.CopiedClasses;
import dev.dcore.sim.threads.patching.JdkInitializer;
import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives one simulated process its own copy of the static state of certain JDK classes. A copy
/// holds all static fields of its class. To fill it, the static initializer runs again, and sees
/// the process's properties, files and clock.
///
/// [dev.dcore.sim.threads.patching.JdkAccesses] rewrites the bytecode that accesses these fields to
/// call this class. [JdkStatics] handles the cases in which only single fields are copied.
final class JdkClasses {

  /// Marks a class that this process need not copy.
  private static final Copy SHARED = new Copy();

  private static final class Copy {
    final Map<String, @Nullable Object> values = new LinkedHashMap<>();

    /// Held while the initializer runs, which may block.
    final ReentrantLock initializing = new ReentrantLock();

    @Nullable Throwable failure;
  }

  /// Maps class names to this process's copies.
  private final Map<String, Copy> copies = new LinkedHashMap<>();

  /// Called after a `getstatic` instruction with the field's real value. Returns the value that the
  /// caller should see instead.
  static @Nullable Object readCopy(
      Thread carrier, @Nullable Object real, Class<?> owner, String field) {
    Jvm jvm = Jvm.current(carrier);
    Copy copy = jvm == null ? null : jvm.classes.forField(owner, field);
    JdbcDrivers drivers = jvm == null ? JdbcDrivers.forField(carrier, owner, field) : null;
    if (drivers != null) {
      return drivers.read(field, real);
    }
    return copy == null ? real : copy.values.get(field);
  }

  /// Called in place of a `putstatic` instruction. Writes to the caller's copy of the field if
  /// there is one, and otherwise to the real field.
  static void writeCopy(Thread carrier, @Nullable Object value, Class<?> owner, String field) {
    Jvm jvm = Jvm.current(carrier);
    Copy copy = jvm == null ? null : jvm.classes.forField(owner, field);
    JdbcDrivers drivers = jvm == null ? JdbcDrivers.forField(carrier, owner, field) : null;
    if (drivers != null) {
      drivers.write(field, value);
    } else if (copy != null) {
      copy.values.put(field, value);
    } else {
      Field real = Privates.field(JdkInitializer.declaring(owner, field).getName(), field);
      Privates.set(real, owner, value);
    }
  }

  /// Called at the start of a static setter in the JDK. Warns if the setter changes the real JVM,
  /// because that would affect later runs.
  static void changeSetting(Carrier carrier, String type, String method) {
    boolean hasPrivateCopy = Jvm.current(carrier) != null && CopiedClasses.isCopied(type);
    if (hasPrivateCopy
        || !SharedState.isSimulated(carrier)
        || JdbcDrivers.covers(carrier, type, method)) {
      return;
    }
    StackTraceElement caller =
        Stream.of(new Throwable().getStackTrace())
            .dropWhile(Stacks::isOfHook)
            .skip(1)
            .findFirst()
            .orElse(null);
    if (caller != null && Stacks.isUsers(caller)) {
      String name = type.substring(type.lastIndexOf('/') + 1).replace('$', '.');
      carrier
          .home()
          .warn(
              Stacks.lineOf(caller)
                  + " calls "
                  + name
                  + "."
                  + method
                  + ", which changes the real JVM for later seeds too: call it once, before the"
                  + " run");
    }
  }

  /// Returns this process's copy of the class that declares the field, or null if the real field
  /// applies.
  @SuppressWarnings("ReferenceEquality")
  private @Nullable Copy forField(Class<?> owner, String field) {
    Copy copy = copies.get(owner.getName());
    if (copy == null) {
      copy = copy(owner);
    }
    if (copy == SHARED) {
      return null;
    }
    copy.initializing.lock();
    try {
      if (copy.failure != null) {
        throw new ExceptionInInitializerError(copy.failure);
      }
    } finally {
      copy.initializing.unlock();
    }
    return copy.values.containsKey(field) ? copy : inherited(owner.getSuperclass(), field);
  }

  private @Nullable Copy inherited(@Nullable Class<?> parent, String field) {
    return parent == null ? null : forField(parent, field);
  }

  private Copy copy(Class<?> type) {
    if (!CopiedClasses.needsCopy(type)) {
      copies.put(type.getName(), SHARED);
      return SHARED;
    }
    JdkInitializer initializer = Carrier.outside(() -> JdkInitializer.of(type));
    Copy copy = new Copy();
    copy.values.putAll(initializer.defaults());
    copies.put(type.getName(), copy);
    copy.initializing.lock();
    try {
      initializer.code().run();
    } catch (RuntimeException e) {
      copy.failure = e;
    } finally {
      copy.initializing.unlock();
    }
    return copy;
  }
}
