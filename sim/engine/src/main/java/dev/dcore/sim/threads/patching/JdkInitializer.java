package dev.dcore.sim.threads.patching;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import dev.dcore.sim.threads.agent.Agent;
import dev.dcore.sim.threads.agent.ClassFiles;
import dev.dcore.sim.threads.agent.Privates;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The static initializer of a JDK class, in a form that `JdkClasses` can run again. A method
/// cannot be added to a class that is already loaded. So the initializer's code is copied into a
/// hidden class, which is a nestmate and can therefore access the private members.
///
/// @param defaults the values of the static fields before the code runs
public record JdkInitializer(Runnable code, Map<String, @Nullable Object> defaults) {
  private static final String METHOD = "initialize";
  private static final String LOOKUP = MethodHandles.Lookup.class.getName();

  private static final ClassValue<JdkInitializer> CACHE =
      new ClassValue<>() {
        @Override
        protected JdkInitializer computeValue(Class<?> type) {
          return new JdkInitializer(define(type), defaultsOf(type));
        }
      };

  public static JdkInitializer of(Class<?> type) {
    return CACHE.get(type);
  }

  /// Returns the class that declares the field: `owner` or one of its superclasses.
  public static Class<?> declaring(Class<?> owner, String field) {
    return Stream.of(owner.getDeclaredFields()).anyMatch(each -> each.getName().equals(field))
        ? owner
        : declaring(Objects.requireNonNull(owner.getSuperclass()), field);
  }

  private static Map<String, @Nullable Object> defaultsOf(Class<?> type) {
    Map<String, @Nullable Object> defaults = new LinkedHashMap<>();
    for (Field field : type.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers())) {
        defaults.put(field.getName(), Array.get(Array.newInstance(field.getType(), 1), 0));
      }
    }
    return defaults;
  }

  private static Runnable define(Class<?> type) {
    Optional<CodeModel> original =
        ClassFile.of().parse(Objects.requireNonNull(ClassFiles.read(type))).methods().stream()
            .filter(method -> method.methodName().equalsString(CLASS_INIT_NAME))
            .findFirst()
            .flatMap(MethodModel::code);
    if (original.isEmpty()) {
      return () -> {};
    }
    byte[] bytes =
        Redirected.apply(
            nestmate(ClassDesc.of(type.getName() + "$Initializer"), original.get()),
            Redirects.of(type.getName().replace('.', '/'), null));
    var host = (MethodHandles.Lookup) Privates.create(Privates.constructor(LOOKUP, 1), type);
    try {
      Class<?> hidden =
          host.defineHiddenClass(bytes, true, MethodHandles.Lookup.ClassOption.NESTMATE)
              .lookupClass();
      Agent.open(type);
      return (Runnable) hidden.getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  private static byte[] nestmate(ClassDesc name, CodeModel original) {
    return JdkAccesses.FILE.build(
        name,
        type -> {
          type.withFlags(ClassFile.ACC_PUBLIC | ClassFile.ACC_FINAL);
          type.withInterfaceSymbols(ClassDesc.of(Runnable.class.getName()));
          ClassFiles.constructor(type, CD_Object);
          type.withMethodBody(
              "run",
              MTD_void,
              ClassFile.ACC_PUBLIC,
              code -> code.invokestatic(name, METHOD, MTD_void).return_());
          type.withMethodBody(
              METHOD,
              MTD_void,
              ClassFile.ACC_STATIC,
              code -> code.transform(original, new JdkAccesses(original)));
        });
  }
}
