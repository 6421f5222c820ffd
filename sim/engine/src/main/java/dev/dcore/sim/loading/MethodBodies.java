package dev.dcore.sim.loading;

import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.function.BiConsumer;

/// Replaces methods of a library that cannot work in a simulation.
final class MethodBodies {
  private static final ClassDesc BOOLEAN = ConstantDescs.CD_Boolean;

  private MethodBodies() {}

  /// Returns the class file with new bodies for the methods that have these names.
  ///
  /// @param result emits code that pushes the result as an object. The method must return an
  ///   object, a `boolean` or nothing
  static byte[] replace(
      byte[] file, List<String> names, BiConsumer<CodeBuilder, MethodModel> result) {
    return Preemptible.FILES.transformClass(
        Preemptible.FILES.parse(file),
        ClassTransform.transformingMethods(
            method -> names.contains(method.methodName().stringValue()),
            (builder, part) -> {
              if (part instanceof CodeModel old) {
                MethodModel method = old.parent().orElseThrow();
                builder.withCode(
                    code -> {
                      result.accept(code, method);
                      returnAs(method.methodTypeSymbol().returnType(), code);
                    });
              } else {
                builder.with(part);
              }
            }));
  }

  private static void returnAs(ClassDesc type, CodeBuilder code) {
    if (type.equals(ConstantDescs.CD_boolean)) {
      code.checkcast(BOOLEAN).invokevirtual(BOOLEAN, "booleanValue", MethodTypeDesc.of(type));
    } else if (!type.isPrimitive()) {
      code.checkcast(type);
    }
    code.return_(TypeKind.from(type));
  }
}
