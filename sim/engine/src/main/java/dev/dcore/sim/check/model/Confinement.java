package dev.dcore.sim.check.model;

import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.threads.agent.RawFields;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Makes a protocol's code throw if it uses a *bypass* during model checking. A bypass is anything
/// that the model checker does not control, such as a real clock or a thread (see [Bypasses]).
///
/// The protocol's classes are already loaded, so they are retransformed to call [#check] before
/// each bypass. That call throws only inside [#run], so the same classes work as before in other
/// tests, even concurrent ones.
public final class Confinement implements ClassFileTransformer {
  private static final ClassDesc SELF = ClassDesc.of(Confinement.class.getName());
  private static final MethodTypeDesc CHECK =
      MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_String);

  /// The exceptions that [#check] has thrown during the current call of [#run].
  private static final ScopedValue<List<NotCheckable>> REFUSALS = ScopedValue.newInstance();

  /// What is known about one class.
  private static final class Status {
    /// Whether this class, and every class reachable from it, has been instrumented.
    boolean instrumented;

    /// The bypasses to check for in this class, or null if the class needs no checks.
    volatile @Nullable Bypasses bypasses;

    /// The exception from transforming this class. It is saved because the JVM ignores what a
    /// transformer throws.
    volatile @Nullable Throwable failure;
  }

  private static final ClassValue<Status> STATUS =
      new ClassValue<>() {
        @Override
        protected Status computeValue(Class<?> type) {
          return new Status();
        }
      };

  private static boolean registered;

  private Confinement() {}

  /// Adds the checks to `root`, and to all user classes that are reachable from it.
  ///
  /// @throws NotCheckable if this JVM does not allow an instrumentation agent
  static synchronized void instrument(Class<?> root) {
    Instrumentation jvm = agent();
    if (Shape.isJdk(root) || STATUS.get(root.getNestHost()).instrumented) {
      return;
    }
    List<Class<?>> types = OwnClasses.reachedFrom(root);
    List<Optional<ClassModel>> files = types.stream().map(OwnClasses::file).toList();
    Bypasses bypasses = Bypasses.scan(files.stream().flatMap(Optional::stream).toList());
    for (int i = 0; i < types.size(); i++) {
      if (STATUS.get(types.get(i)).bypasses == null
          && files.get(i).filter(bypasses::occurIn).isPresent()) {
        retransform(jvm, types.get(i), bypasses);
      }
    }
    STATUS.get(root.getNestHost()).instrumented = true;
  }

  private static Instrumentation agent() {
    try {
      return RawFields.require();
    } catch (IllegalStateException e) {
      throw new NotCheckable(String.valueOf(e.getMessage()));
    }
  }

  private static void retransform(Instrumentation jvm, Class<?> type, Bypasses bypasses) {
    if (!registered) {
      // The transformer stays registered. Otherwise a retransformation by another agent would
      // remove the checks.
      jvm.addTransformer(new Confinement(), true);
      registered = true;
    }
    Module simulatorModule = Confinement.class.getModule();
    jvm.redefineModule(
        type.getModule(),
        Collections.singleton(simulatorModule),
        Collections.emptyMap(),
        Collections.emptyMap(),
        Collections.emptySet(),
        Collections.emptyMap());
    simulatorModule.addExports(Confinement.class.getPackageName(), type.getModule());
    Status status = STATUS.get(type);
    status.bypasses = bypasses;
    status.failure = null;
    try {
      jvm.retransformClasses(type);
    } catch (NoClassDefFoundError | InternalError _) {
      // The class has failed to link or to initialize. It can never run, so it needs no checks.
    } catch (UnmodifiableClassException | LinkageError | UnsupportedOperationException e) {
      status.failure = e;
    }
    if (status.failure != null) {
      status.bypasses = null;
      throw new NotCheckable(type.getName() + " cannot be instrumented: " + status.failure);
    }
  }

  /// Runs the user's code, with the checks enabled for this thread.
  ///
  /// @throws NotCheckable if the code reaches a bypass, even if it catches the resulting exception
  static void run(Runnable code) {
    List<NotCheckable> refusals = new ArrayList<>();
    try {
      ScopedValue.where(REFUSALS, refusals).run(code);
    } catch (RuntimeException | Error e) {
      if (refusals.isEmpty()) {
        throw e;
      }
    }
    if (!refusals.isEmpty()) {
      throw refusals.getFirst();
    }
  }

  /// Throws if it is called inside [#run], except from a static initializer. The instrumented code
  /// calls it before each bypass.
  public static void check(String bypass) {
    if (REFUSALS.isBound() && !isInitializing()) {
      NotCheckable refusal = new NotCheckable("the search cannot follow " + bypass);
      REFUSALS.get().add(refusal);
      throw refusal;
    }
  }

  /// Returns whether a static initializer is running. Initializers are not checked, because a class
  /// is initialized only once per JVM, so the verdict would depend on which tests ran earlier.
  /// Instead, the check fails when the protocol reads a field that was initialized from a bypass.
  private static boolean isInitializing() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames.anyMatch(it -> it.getMethodName().equals(ConstantDescs.CLASS_INIT_NAME)));
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> redefined,
      @Nullable ProtectionDomain domain,
      byte[] bytes) {
    if (redefined == null || STATUS.get(redefined).bypasses == null) {
      return null;
    }
    Status status = STATUS.get(redefined);
    try {
      return withChecks(bytes, Objects.requireNonNull(status.bypasses));
    } catch (RuntimeException | LinkageError e) {
      status.failure = e;
      return null;
    }
  }

  private static byte[] withChecks(byte[] bytes, Bypasses bypasses) {
    ClassFile file = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);
    return file.transformClass(
        file.parse(bytes),
        ClassTransform.transformingMethods(
            (method, part) -> {
              if (part instanceof CodeModel code) {
                method.withCode(out -> copy(code, out, bypasses));
              } else {
                method.with(part);
              }
            }));
  }

  /// Copies a method's code, and inserts a check before each bypass. The checks change no stack
  /// frame, so the original stack map is reused. Recomputing it would require loading other
  /// classes.
  private static void copy(CodeModel code, CodeBuilder out, Bypasses bypasses) {
    for (CodeElement element : code) {
      bypasses.describe(element).ifPresent(it -> out.ldc(it).invokestatic(SELF, "check", CHECK));
      out.with(element);
    }
    code.findAttribute(Attributes.stackMapTable())
        .ifPresent(frames -> out.with(StackMapTableAttribute.of(frames.entries())));
  }
}
