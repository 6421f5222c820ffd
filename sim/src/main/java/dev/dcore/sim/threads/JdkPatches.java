package dev.dcore.sim.threads;

import static java.lang.constant.ConstantDescs.CD_long;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/// Puts the hooks into classes of the JDK.
final class JdkPatches {
  /// They iterate in an order that each JVM draws anew.
  private static final List<String> SALTED =
      List.of(
          "java/util/ImmutableCollections$Set12",
          "java/util/ImmutableCollections$Set12$1",
          "java/util/ImmutableCollections$SetN$SetNIterator",
          "java/util/ImmutableCollections$MapN$MapNIterator");

  /// They take their seeds from a static counter.
  private static final List<String> COUNTED =
      List.of("java/util/SplittableRandom", "jdk/internal/random/L32X64MixRandom");

  private final Map<String, Method> hooks = new TreeMap<>();
  private final Set<String> classes = new TreeSet<>(SALTED);
  private final Set<String> missing = new ConcurrentSkipListSet<>();

  JdkPatches() {
    classes.addAll(COUNTED);
    for (Method hook : Bridge.HOOKS) {
      Patch patch = hook.getAnnotation(Patch.class);
      for (String method : patch == null ? new String[0] : patch.value()) {
        hooks.put(method, hook);
        classes.add(method.substring(0, method.indexOf('.')));
      }
    }
    missing.addAll(hooks.keySet());
  }

  Set<String> classes() {
    return classes;
  }

  /// The methods that have not been patched: this JDK lacks them.
  Set<String> missing() {
    return missing;
  }

  byte[] apply(String name, byte[] original) {
    ClassFile file = ClassFile.of();
    ClassModel model = file.parse(original);
    boolean inside = SALTED.contains(name) || COUNTED.contains(name);
    return file.transformClass(
        model,
        (type, element) -> {
          if (element instanceof MethodModel method
              && (inside || hooks.containsKey(key(name, method)))) {
            Patched patched = new Patched(method, hooks.get(key(name, method)));
            type.transformMethod(method, MethodTransform.transformingCode(patched));
            missing.remove(key(name, method));
          } else {
            type.with(element);
          }
        });
  }

  private static String key(String type, MethodModel method) {
    String descriptor = method.methodType().stringValue();
    return type + '.' + method.methodName() + descriptor.substring(0, descriptor.indexOf(')') + 1);
  }

  /// @param hook null in the classes whose instructions are changed instead
  private record Patched(MethodModel method, @Nullable Method hook) implements CodeTransform {
    @Override
    public void atStart(CodeBuilder code) {
      if (hook == null) {
        return;
      }
      MethodTypeDesc called = Bridge.typeOf(hook);
      Bridge.load(code, called, 0);
      code.invokestatic(Bridge.TYPE, hook.getName(), called);
      if (hook.getReturnType() != void.class) {
        Label original = code.newLabel();
        code.dup().ifnull(original);
        returnAs(code, method.methodTypeSymbol().returnType(), hook.getReturnType());
        code.labelBinding(original).pop();
      }
    }

    private static void returnAs(CodeBuilder code, ClassDesc result, Class<?> given) {
      TypeKind kind = TypeKind.from(result);
      if (kind == TypeKind.REFERENCE) {
        code.checkcast(result);
      } else if (kind != TypeKind.VOID) {
        String unbox = MethodType.methodType(given).unwrap().returnType() + "Value";
        code.invokevirtual(
            given.describeConstable().orElseThrow(), unbox, MethodTypeDesc.of(result));
      }
      code.return_(kind);
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      if (hook != null) {
        if (element instanceof ReturnInstruction && hook.getAnnotation(Patch.class).alsoAtEnd()) {
          atStart(code);
        }
        code.with(element);
        return;
      }
      code.with(element);
      if (element instanceof FieldInstruction field
          && (field.name().equalsString("SALT32L") || field.name().equalsString("REVERSE"))) {
        ClassDesc type = field.typeSymbol();
        code.invokestatic(Bridge.TYPE, "salt", MethodTypeDesc.of(type, type));
      } else if (element instanceof InvokeInstruction call
          && call.name().equalsString("getAndAdd")) {
        code.invokestatic(Bridge.TYPE, "seed", MethodTypeDesc.of(CD_long, CD_long));
      }
    }
  }
}
