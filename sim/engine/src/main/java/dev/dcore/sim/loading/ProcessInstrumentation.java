package dev.dcore.sim.loading;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.RunOver;
import dev.dcore.sim.threads.agent.Agent;
import dev.dcore.sim.threads.classes.Mirrors;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.IllegalClassFormatException;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// As much of an `Instrumentation` as Mockito and MockK need, for the classes of one process only.
/// No later run reuses those classes.
@SuppressWarnings("ReferenceEquality") // Loaders are compared by identity.
final class ProcessInstrumentation implements InvocationHandler {
  private static final String NO_AGENTS = ", but only Mockito and MockK can change classes here";

  private final ProcessLoader loader;
  private final List<ClassFileTransformer> transformers = new ArrayList<>();

  /// The file of each changed class before its first change, by name.
  private final Map<String, byte[]> originals = new TreeMap<>();

  private ProcessInstrumentation(ProcessLoader loader) {
    this.loader = loader;
  }

  static Object of(ProcessLoader loader) {
    loader.discard();
    return Mirrors.table(loader)
        .computeIfAbsent(
            ProcessInstrumentation.class,
            _ ->
                Proxy.newProxyInstance(
                    ProcessInstrumentation.class.getClassLoader(),
                    new Class<?>[] {Instrumentation.class},
                    new ProcessInstrumentation(loader)));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
      throws IOException, IllegalClassFormatException {
    switch (method.getName()) {
      case "addTransformer" -> add((ClassFileTransformer) arguments[0]);
      case "appendToBootstrapClassLoaderSearch" -> append((JarFile) arguments[0]);
      case "retransformClasses" -> retransform((Class<?>[]) arguments[0]);
      case "redefineModule" -> {} // The process has no named modules of its own.
      case "removeTransformer" -> {
        return transformers.remove(arguments[0]);
      }
      case "isRetransformClassesSupported",
          "isRedefineClassesSupported",
          "isModifiableClass",
          "isModifiableModule" -> {
        return true;
      }
      default -> throw carrier().refuse("calls Instrumentation." + method.getName() + NO_AGENTS);
    }
    return null;
  }

  /// Other transformers expect to see each class as it is loaded.
  private void add(ClassFileTransformer transformer) {
    if (!transformer.getClass().getName().matches("(org\\.mockito|io\\.mockk)\\..*")) {
      throw carrier().refuse("installs " + transformer.getClass().getName() + NO_AGENTS);
    }
    transformers.add(transformer);
  }

  /// The jar has the dispatcher that changed classes call. It has static state, so the process gets
  /// its own copy. The one in the boot loader only satisfies the library's checks.
  private void append(JarFile jar) throws IOException {
    String first = null;
    for (JarEntry entry : Collections.list(jar.entries())) {
      String name = entry.getName().replaceFirst("\\.class$", "").replace('/', '.');
      if (entry.getName().endsWith(".class")) {
        first = first == null ? name : first;
        try (InputStream in = jar.getInputStream(entry)) {
          defineOnce(name, in.readAllBytes());
        }
      }
    }
    String sample = Objects.requireNonNull(first);
    byte[] whole = Files.readAllBytes(Path.of(jar.getName()));
    boolean _ = carrier().really(() -> Agent.addToBootLoader(sample, whole));
  }

  private void defineOnce(String name, byte[] file) {
    if (!carrier().really(() -> loader.classPath().has(name))
        && loader.classes().stream().noneMatch(each -> each.getName().equals(name))) {
      byte[] copy = carrier().really(() -> asIfInBootLoader(file));
      Class<?> _ = loader.define(name, Resettable.Code.unchanged(copy), null);
    }
  }

  private static byte[] asIfInBootLoader(byte[] file) {
    return ClassFile.of()
        .transformClass(
            ClassFile.of().parse(file),
            ClassTransform.transformingMethodBodies(
                (code, each) -> {
                  if (each instanceof InvokeInstruction call
                      && call.name().equalsString("getClassLoader")) {
                    code.pop().aconst_null();
                  } else {
                    code.with(each);
                  }
                }));
  }

  /// The libraries pass a mocked class together with its supertypes. All runs share those of the
  /// JDK, so they stay unchanged. That is harmless for an abstract type, whose mock is a subclass.
  private void retransform(Class<?>[] types) throws IllegalClassFormatException {
    boolean hasOwn = Stream.of(types).anyMatch(each -> each.getClassLoader() == loader);
    for (Class<?> type : types) {
      if (type.getClassLoader() == loader) {
        retransform(type);
      } else if (hasOwn && hasCodeToInherit(type)) {
        carrier().home().warn("a mock runs the real methods of its supertype " + type.getName());
      } else if (!hasOwn && type != Object.class && !Modifier.isAbstract(type.getModifiers())) {
        throw refuseToChange(type);
      }
    }
  }

  static RunOver refuseToChange(Class<?> type) {
    return carrier()
        .refuse(
            "mocks %s by changing that class, which all runs share: mock a type of your own"
                .formatted(type.getName()));
  }

  private static boolean hasCodeToInherit(Class<?> type) {
    int flags = Modifier.PUBLIC | Modifier.ABSTRACT | Modifier.STATIC;
    return type != Object.class
        && Stream.of(type.getDeclaredMethods())
            .anyMatch(each -> (each.getModifiers() & flags) == Modifier.PUBLIC);
  }

  private void retransform(Class<?> type) throws IllegalClassFormatException {
    byte[] file =
        originals.computeIfAbsent(
            type.getName(), _ -> carrier().really(() -> Agent.replace(type, null)));
    for (ClassFileTransformer each : List.copyOf(transformers)) {
      String name = type.getName().replace('.', '/');
      byte[] changed =
          each.transform(type.getModule(), loader, name, type, type.getProtectionDomain(), file);
      file = changed == null ? file : changed;
    }
    byte[] result = file;
    byte[] _ = carrier().really(() -> Agent.replace(type, result));
  }

  private static Carrier carrier() {
    return Objects.requireNonNull(Carrier.current());
  }
}
