package dev.dcore.sim.loading;

import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.PreemptionHooks;
import dev.dcore.sim.threads.agent.ClassFiles;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.classes.Mirrors;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Instruction;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decides at run time where threads may be preempted in classes that a program defines
/// dynamically.
///
/// A preemption *point* ([Points]) is an instruction before which the simulator may switch threads.
/// Whether an instruction is a point depends on other classes, for example on whether a field that
/// it reads is volatile. While a class is being rewritten, we cannot look up those other classes,
/// because asking the program's class loader would run the program's code. So the decision is
/// deferred until the instruction executes.
public final class LatePoints {
  private static final ClassValue<LatePoints> BY_CLASS =
      new ClassValue<>() {
        @Override
        protected LatePoints computeValue(Class<?> type) {
          return new LatePoints(type);
        }
      };

  /// The methods that a program may inherit from the JDK's thread-safe classes.
  private static final class Inherited {
    /// JDK classes that together declare all such methods. The names omit `java.`, and `~` stands
    /// for `util.concurrent.`.
    private static final String CLASSES =
        """
        lang.Thread net.Socket net.ServerSocket net.DatagramSocket util.Stack util.Properties
        util.Timer ~ConcurrentHashMap ~ConcurrentSkipListMap ~ConcurrentSkipListSet
        ~CopyOnWriteArrayList ~LinkedBlockingDeque ~LinkedTransferQueue ~CompletableFuture
        ~FutureTask ~CountedCompleter ~ScheduledThreadPoolExecutor ~ForkJoinPool ~Semaphore
        ~CountDownLatch ~CyclicBarrier ~Phaser ~locks.ReentrantLock ~locks.ReentrantReadWriteLock
        ~locks.StampedLock ~locks.AbstractQueuedSynchronizer ~locks.AbstractQueuedLongSynchronizer
        ~atomic.AtomicBoolean ~atomic.AtomicInteger ~atomic.AtomicLong ~atomic.AtomicReference
        ~atomic.AtomicIntegerArray ~atomic.AtomicLongArray ~atomic.AtomicReferenceArray
        ~atomic.LongAdder\
        """;

    static final Set<String> METHODS = new TreeSet<>();

    static {
      for (String name : CLASSES.replace("~", "util.concurrent.").split("\\s", -1)) {
        Class<?> type = Privates.type("java." + name);
        for (; type != null && type != Object.class; type = type.getSuperclass()) {
          for (Method each : type.getDeclaredMethods()) {
            if ((each.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0) {
              var signature = MethodType.methodType(each.getReturnType(), each.getParameterTypes());
              METHODS.add(each.getName() + signature.descriptorString());
            }
          }
        }
      }
    }
  }

  private final Class<?> owner;
  private final Outlines outlines = new Outlines(this::fileOf);

  /// Caches the decision for each field and method of `owner`. The value is the lowest preemption
  /// level at which an access is a point, or `NONE` if it never is.
  private final Map<String, Preemption> minLevels =
      Collections.synchronizedMap(new LinkedHashMap<>());

  private LatePoints(Class<?> owner) {
    this.owner = owner;
  }

  /// Remembers a class file for the lifetime of its loader, so that the modifiers of its members
  /// can be read later. We avoid reflection, because it would load the types of all fields as a
  /// side effect.
  static void rememberClassFile(Class<?> type, byte[] file) {
    Mirrors.table(type.getClassLoader()).put(type.getName(), file);
  }

  /// Whether a method with this name and descriptor may be inherited from a thread-safe JDK class.
  /// Calls of other methods need no hook.
  static boolean mayBeInherited(String method) {
    return Inherited.METHODS.contains(method);
  }

  /// Emits bytecode that pushes the `owner`, `member` and `fields` arguments of [#latePoint].
  static CodeBuilder arguments(CodeBuilder code, Instruction use, int version, Points points) {
    MemberRefEntry member =
        use instanceof FieldInstruction field ? field.field() : ((InvokeInstruction) use).method();
    return InitializationChecks.load(code, member.owner(), version)
        .ldc(member.name() + (use instanceof FieldInstruction ? "" : member.type().stringValue()))
        .loadConstant(points.preemption() == Preemption.FIELDS ? 1 : 0);
  }

  /// The hook that rewritten code calls before an instruction that may be a preemption point.
  ///
  /// @param member the name of a field, or the name and descriptor of a method
  /// @param fields whether the calling class was rewritten at level [Preemption#FIELDS], where
  ///   plain field accesses are points too
  @SuppressWarnings("exports") // The CLI module does not call it.
  public static void latePoint(
      Carrier carrier, Class<?> owner, String member, boolean fields, int site, boolean shared) {
    LatePoints points = BY_CLASS.get(owner);
    Preemption minLevel = points.minLevels.get(member);
    if (minLevel == null) {
      // Decide outside the simulation, because this reads real class files.
      minLevel = carrier.really(() -> points.decide(member));
      points.minLevels.put(member, minLevel);
    }
    if (minLevel == Preemption.SYNCHRONIZATION || (fields && minLevel == Preemption.FIELDS)) {
      PreemptionHooks.point(carrier, site, shared);
    }
  }

  private Preemption decide(String member) {
    String name = owner.getName().replace('.', '/');
    if (new Points(Preemption.SYNCHRONIZATION, outlines).isPoint(name, member)) {
      return Preemption.SYNCHRONIZATION;
    }
    return new Points(Preemption.FIELDS, outlines).isPoint(name, member)
        ? Preemption.FIELDS
        : Preemption.NONE;
  }

  private byte @Nullable [] fileOf(String internalName) {
    String name = internalName.replace('/', '.');
    for (Class<?> type = owner; type != null; type = type.getSuperclass()) {
      if (type.getName().equals(name)) {
        ClassLoader loader = type.getClassLoader();
        return loader != null && Mirrors.table(loader).get(name) instanceof byte[] file
            ? file
            : ClassFiles.read(
                loader == null ? ClassLoader.getPlatformClassLoader() : loader, internalName);
      }
    }
    return null;
  }
}
