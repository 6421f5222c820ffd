package dev.dcore.sim.threads.patching;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_void;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassHierarchyResolver.ClassHierarchyInfo;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import org.jspecify.annotations.Nullable;

/// Patches the methods in which the real JVM's Mockito and MockK look up whether a call is mocked,
/// so that they call the hooks of [dev.dcore.sim.threads.RealMocks].
public final class MockLookups {
  private static final String MOCKITO = "org/mockito/internal/creation/bytebuddy/";
  private static final String DISPATCHER = MOCKITO + "inject/MockMethodDispatcher";
  private static final String ADVICE = MOCKITO + "MockMethodAdvice";

  /// It holds a thread's mocks of static methods and constructors.
  private static final String OF_THREAD =
      "org/mockito/internal/util/concurrent/DetachedThreadLocal";

  private static final String MOCKK_DISPATCHER = "io/mockk/proxy/jvm/dispatcher/JvmMockKDispatcher";
  private static final String MOCKK_ADVICE = "io/mockk/proxy/jvm/advice/BaseAdvice";

  /// A method's part in a lookup.
  private enum Part {
    /// Begins it. The second parameter is the subject, and null or false means no mock.
    FIRST,
    MIDDLE,
    /// Returns what it has found, before anything has acted on that.
    LAST
  }

  private MockLookups() {}

  /// This method runs during class loading, so it must not contain lambdas.
  public static boolean concerns(String type) {
    return switch (type) {
      case DISPATCHER, ADVICE, OF_THREAD, MOCKK_DISPATCHER, MOCKK_ADVICE -> true;
      default -> false;
    };
  }

  /// Whether the class with this binary name belongs to Mockito or MockK.
  public static boolean isOfLibrary(String name) {
    return name.startsWith("org.mockito.") || name.startsWith("io.mockk.");
  }

  private static @Nullable Part partOf(String type, MethodModel method) {
    return switch (type + "." + method.methodName()) {
      case DISPATCHER + ".get",
          DISPATCHER + ".getStatic",
          DISPATCHER + ".isConstructorMock",
          MOCKK_DISPATCHER + ".get" ->
          Part.FIRST;
      case ADVICE + ".isMocked", ADVICE + ".isMockedStatic" -> Part.MIDDLE;
      case ADVICE + ".isMock",
          OF_THREAD + ".get",
          MOCKK_ADVICE + ".isMock",
          MOCKK_ADVICE + ".handler" ->
          Part.LAST;
      default -> null;
    };
  }

  public static byte[] apply(String type, byte[] original) {
    // The library's classes must not be loaded here. These methods use none where branches meet.
    ClassHierarchyResolver flat = _ -> ClassHierarchyInfo.ofClass(CD_Object);
    ClassFile file = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(flat));
    return file.transformClass(
        file.parse(original),
        (builder, element) -> {
          Part part = element instanceof MethodModel method ? partOf(type, method) : null;
          if (part != null && element instanceof MethodModel method) {
            ClassDesc result = method.methodTypeSymbol().returnType();
            builder.transformMethod(
                method,
                (copy, each) -> {
                  if (each instanceof CodeModel body) {
                    copy.withCode(code -> wrap(code, body, part, result));
                  } else {
                    copy.with(each);
                  }
                });
          } else {
            builder.with(element);
          }
        });
  }

  private static void wrap(CodeBuilder code, CodeModel body, Part part, ClassDesc result) {
    TypeKind kind = TypeKind.from(result);
    if (part == Part.FIRST) {
      code.aload(code.parameterSlot(1))
          .invokestatic(Bridge.TYPE, "hidesMocks", MethodTypeDesc.of(CD_boolean, CD_Object))
          .ifThen(
              Opcode.IFNE,
              none -> (result.isPrimitive() ? none.iconst_0() : none.aconst_null()).return_(kind));
    }
    mark(code, true);
    Label start = code.newBoundLabel();
    Label returns = code.newLabel();
    for (CodeElement element : body) {
      if (element instanceof ReturnInstruction) {
        if (!result.isPrimitive()) {
          code.checkcast(result);
        }
        code.goto_(returns);
      } else {
        code.with(element);
      }
    }
    code.labelBinding(returns);
    if (part == Part.LAST && result.isPrimitive()) {
      code.invokestatic(Bridge.TYPE, "filterMock", MethodTypeDesc.of(CD_boolean, CD_boolean));
    } else if (part == Part.LAST) {
      code.invokestatic(Bridge.TYPE, "filterFound", MethodTypeDesc.of(CD_Object, CD_Object))
          .checkcast(result);
    }
    Label end = code.newBoundLabel();
    mark(code, false).return_(kind);
    code.exceptionCatchAll(start, end, code.newBoundLabel());
    mark(code, false).athrow();
  }

  private static CodeBuilder mark(CodeBuilder code, boolean begins) {
    return code.loadConstant(begins ? 1 : 0)
        .invokestatic(Bridge.TYPE, "onMockLookup", MethodTypeDesc.of(CD_void, CD_boolean));
  }
}
