package dev.dcore.sim.loading;

import static dev.dcore.sim.threads.classes.InitializationHooks.OWNER;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_Throwable;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.StackMapFrameInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.ObjectVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Rewrites the `loadClass(String)` method of a program's class loader, so that it notifies the
/// simulator on entry and exit. The simulator needs to know, because it cannot switch threads
/// normally while the JVM is calling a class loader.
///
/// Apply this transform after [InitializationChecks], which supplies the method's stack map frames.
final class LoaderEntry implements CodeTransform {
  private final ClassModel type;
  private final List<StackMapFrameInfo> frames = new ArrayList<>();
  private @Nullable Label bodyStart;

  LoaderEntry(ClassModel type) {
    this.type = type;
  }

  /// Returns whether the method may override `ClassLoader.loadClass(String)`, and so needs this
  /// transform.
  static boolean appliesTo(ClassModel type, MethodModel method) {
    return method.methodName().equalsString("loadClass")
        && method.methodType().equalsString("(Ljava/lang/String;)Ljava/lang/Class;")
        && !method.flags().has(AccessFlag.STATIC)
        && type.superclass().filter(parent -> !parent.matches(CD_Object)).isPresent();
  }

  @Override
  public void atStart(CodeBuilder code) {
    code.aload(0).invokestatic(OWNER, "enterLoader", MethodTypeDesc.of(CD_void, CD_Object));
    bodyStart = code.newBoundLabel();
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    switch (element) {
      case StackMapTableAttribute table -> frames.addAll(table.entries());
      case ReturnInstruction _ -> exit(code).with(element);
      default -> code.with(element);
    }
  }

  @Override
  public void atEnd(CodeBuilder code) {
    Label exceptionHandler = code.newBoundLabel();
    exit(code)
        .athrow()
        .exceptionCatchAll(Objects.requireNonNull(bodyStart), exceptionHandler, exceptionHandler);
    if (type.majorVersion() >= ClassFile.JAVA_6_VERSION) {
      frames.add(
          StackMapFrameInfo.of(
              exceptionHandler, List.of(), List.of(ObjectVerificationTypeInfo.of(CD_Throwable))));
      code.with(StackMapTableAttribute.of(frames));
    }
  }

  private static CodeBuilder exit(CodeBuilder code) {
    return code.invokestatic(OWNER, "exitLoader", MTD_void);
  }
}
