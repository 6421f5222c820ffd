package dev.dcore.cli.sim.source;

import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.loading.Resettable;
import dev.dcore.sim.loading.ReusableLoader;
import dev.dcore.sim.runtime.Preemption;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Instruments the user's bytecode so that even an infinite loop can be stopped. At each method
/// entry and loop iteration, the code runs a check that the class's [Loader] provides. That check
/// stops the code by throwing an error.
public final class LoopGuard implements CodeTransform {
  private static final ClassDesc SELF = ClassDesc.of(LoopGuard.class.getName());
  private static final MethodTypeDesc CHECK =
      MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_Class);

  private final ClassDesc guardedClass;

  /// The labels seen so far. A jump to one of them goes backwards, and so closes a loop.
  private final Set<Label> seenLabels = new HashSet<>();

  private LoopGuard(ClassDesc guardedClass) {
    this.guardedClass = guardedClass;
  }

  /// Loads the instrumented classes, with assertions enabled.
  static final class Loader extends ReusableLoader implements ClassPath.Source {
    private final Map<String, Resettable.Code> classes;
    private final Libraries libraries;
    private Runnable check = () -> {};

    Loader(
        Map<String, Resettable.Code> classes,
        Libraries libraries,
        ClassLoader parent,
        @Nullable Preemption preemption) {
      super(parent, preemption);
      this.libraries = libraries;
      this.classes = classes;
      setDefaultAssertionStatus(true);
    }

    /// Sets the callback that the instrumented code calls, and returns this loader.
    ///
    /// @param check a callback that throws `RunStopped` when the calling code must stop
    Loader reportingTo(Runnable check) {
      this.check = check;
      return this;
    }

    @Override
    public ClassPath classPath() {
      return libraries.processClassPath();
    }

    /// Prefers the classes that were compiled from the user's source file, because the class path
    /// may contain an older build of them.
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!classes.containsKey(name)) {
        // usedByMain prevents reuse of this loader if the class might retain objects after the run.
        return usedByMain(super.loadClass(name, resolve));
      }
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : findClass(name);
      }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      Resettable.Code code = classes.get(name);
      if (code == null) {
        throw new ClassNotFoundException(name);
      }
      return define(name, code, null);
    }

    /// Serves the original class files, which the model checker reads to find static fields.
    @Override
    public @Nullable InputStream getResourceAsStream(String path) {
      Resettable.Code code =
          path.endsWith(".class")
              ? classes.get(path.replaceFirst("\\.class$", "").replace('/', '.'))
              : null;
      return code == null
          ? super.getResourceAsStream(path)
          : new ByteArrayInputStream(code.original());
    }
  }

  /// Called by instrumented code in `type` at each method entry and loop iteration.
  public static void check(Class<?> type) {
    if (type.getClassLoader() instanceof Loader loader) {
      loader.check.run();
    }
  }

  /// Returns the instrumented bytecode of one class.
  ///
  /// @param classes all classes of the program, by name
  /// @param name the class to instrument
  static byte[] guarded(Map<String, byte[]> classes, ClassLoader libraries, String name) {
    ClassHierarchyResolver programResolver =
        ClassHierarchyResolver.ofResourceParsing(
            descriptor -> {
              byte[] bytes = classes.get(name(descriptor));
              return bytes == null ? null : new ByteArrayInputStream(bytes);
            });
    ClassHierarchyResolver libraryResolver = ClassHierarchyResolver.ofResourceParsing(libraries);
    ClassFile file =
        ClassFile.of(
            ClassHierarchyResolverOption.of(
                programResolver
                    .orElse(libraryResolver)
                    .orElse(ClassHierarchyResolver.defaultResolver())));
    ClassDesc type = ClassDesc.of(name);
    CodeTransform guard = CodeTransform.ofStateful(() -> new LoopGuard(type));
    return file.transformClass(
        file.parse(classes.get(name)), ClassTransform.transformingMethodBodies(guard));
  }

  private static String name(ClassDesc type) {
    String descriptor = type.descriptorString();
    return descriptor.substring(1, descriptor.length() - 1).replace('/', '.');
  }

  @Override
  public void atStart(CodeBuilder code) {
    code.ldc(guardedClass).invokestatic(SELF, "check", CHECK);
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    if (element instanceof LabelTarget target) {
      seenLabels.add(target.label());
    } else if (element instanceof BranchInstruction jump && seenLabels.contains(jump.target())) {
      code.ldc(guardedClass).invokestatic(SELF, "check", CHECK);
    }
    code.with(element);
  }
}
