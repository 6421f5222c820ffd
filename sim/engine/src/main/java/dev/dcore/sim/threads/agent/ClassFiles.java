package dev.dcore.sim.threads.agent;

import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/// Reads class files, and emits the code that generated classes have in common.
///
/// Reading happens during class loading, so it must avoid constructs that link a call site, such as
/// lambdas. Linking would itself load classes.
public final class ClassFiles {
  private ClassFiles() {}

  /// Returns the file as it was before any rewriting, or null for a generated class.
  public static byte @Nullable [] read(Class<?> type) {
    return contentOf(
        type.getResourceAsStream("/".concat(type.getName().replace('.', '/')).concat(".class")));
  }

  /// Reads a class file through the loader. Returns null if the loader has no such file.
  public static byte @Nullable [] read(ClassLoader loader, String internalName) {
    return contentOf(loader.getResourceAsStream(internalName.concat(".class")));
  }

  private static byte @Nullable [] contentOf(@Nullable InputStream file) {
    try (file) {
      return file == null ? null : file.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Emits code that pushes one local variable for each parameter of `method`, starting at
  /// `firstSlot`.
  public static void load(CodeBuilder code, MethodTypeDesc method, int firstSlot) {
    int slot = firstSlot;
    for (ClassDesc parameter : method.parameterList()) {
      TypeKind kind = TypeKind.from(parameter).asLoadable();
      code.loadLocal(kind, slot);
      slot += kind.slotSize();
    }
  }

  public static void constructor(ClassBuilder type, ClassDesc parent) {
    type.withMethodBody(
        INIT_NAME,
        MTD_void,
        ClassFile.ACC_PUBLIC,
        code -> code.aload(0).invokespecial(parent, INIT_NAME, MTD_void).return_());
  }

  public static ClassDesc describe(Class<?> type) {
    return type.describeConstable().orElseThrow();
  }

  public static MethodTypeDesc describe(Method method) {
    return MethodType.methodType(method.getReturnType(), method.getParameterTypes())
        .describeConstable()
        .orElseThrow();
  }
}
