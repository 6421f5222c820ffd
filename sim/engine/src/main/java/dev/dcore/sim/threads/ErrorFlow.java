package dev.dcore.sim.threads;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import dev.dcore.sim.threads.agent.ClassFiles;
import java.io.UncheckedIOException;
import java.lang.StackWalker.StackFrame;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.ClassDesc;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Predicts whether an error that is being constructed will be thrown or used to fail a future.
/// [AssertionHooks] uses this to ignore an `AssertionError` that is created but never raised.
///
/// A prediction is needed because the `throw` itself cannot be observed. The JVM has no hook for
/// it, and the simulator does not add one to the classes of the JDK or of a test's jars. So this
/// class reads the bytecode of the methods on the stack. In one forward pass, it follows the error
/// through return values, the top of the operand stack and local variables. It does not follow the
/// error into a field or a collection: `StoredThrows` covers those in a test's own classes.
final class ErrorFlow {
  /// The error's class, and then its superclasses.
  private final List<ClassDesc> types = new ArrayList<>();

  /// The source line of the call that creates or returns the error. It is negative if the class has
  /// no debug information.
  private final int callLine;

  private final BitSet slotsHoldingError = new BitSet();

  /// The labels that are reached by a jump while the error is on top of the operand stack.
  private final List<Label> joins = new ArrayList<>();

  private final List<Label> handlers = new ArrayList<>();
  private int line = -1;
  private boolean errorOnTop;
  private boolean atHandler;

  /// Whether the current expression has had the error as an operand.
  private boolean inExpression;

  private ErrorFlow(Class<?> error, int callLine) {
    this.callLine = callLine;
    for (Class<?> type = error; type != null; type = type.getSuperclass()) {
      type.describeConstable().ifPresent(types::add);
    }
  }

  /// Returns whether the error will be thrown or will fail a future.
  ///
  /// @param stack the stack of the thread that is constructing the error, innermost frame first
  static boolean isRaised(Class<?> error, List<StackFrame> stack) {
    List<StackFrame> callers =
        stack.stream()
            .dropWhile(frame -> !constructs(frame, error))
            .dropWhile(frame -> constructs(frame, error))
            .toList();
    for (StackFrame frame : callers) {
      try {
        for (CodeModel code : codeOf(frame)) {
          if (new ErrorFlow(error, frame.getLineNumber()).raises(code)) {
            return true;
          }
        }
      } catch (UncheckedIOException | IllegalArgumentException _) {
        return true; // The bytecode is unavailable, so assume that the error is thrown.
      }
      if (!frame.getDescriptor().endsWith(";")) {
        return false; // The method cannot return the error.
      }
    }
    return false;
  }

  private static boolean constructs(StackFrame frame, Class<?> error) {
    return frame.getMethodName().equals(INIT_NAME)
        && frame.getDeclaringClass().isAssignableFrom(error);
  }

  /// Returns the bytecode of all methods that have the same name as the frame's method. If the
  /// simulator has renamed that method, none matches, and all methods of the class are returned.
  /// The line number then identifies the call.
  private static List<CodeModel> codeOf(StackFrame frame) {
    byte[] file = ClassFiles.read(frame.getDeclaringClass());
    if (file == null) {
      throw new IllegalArgumentException(frame.getClassName() + " has no class file");
    }
    List<MethodModel> all = ClassFile.of().parse(file).methods();
    List<MethodModel> named =
        all.stream().filter(it -> it.methodName().equalsString(frame.getMethodName())).toList();
    return (named.isEmpty() ? all : named).stream().flatMap(it -> it.code().stream()).toList();
  }

  private boolean raises(CodeModel code) {
    for (CodeElement element : code) {
      switch (element) {
        case ExceptionCatch range -> handlers.add(range.handler());
        case LineNumber number -> line = number.line();
        case LabelTarget target -> {
          errorOnTop |= joins.contains(target.label());
          atHandler = handlers.contains(target.label());
        }
        case Instruction instruction -> {
          if (errorOnTop
              && (instruction.opcode() == Opcode.ATHROW || passesToRaiser(instruction))) {
            return true;
          }
          errorOnTop = leavesOnTop(instruction);
          inExpression |= errorOnTop;
          atHandler = false;
        }
        default -> {}
      }
    }
    return false;
  }

  /// Returns whether the instruction passes the error to a method that raises it, such as
  /// `promise.setFailure(error)` or `sneakyThrow(error)`.
  private boolean passesToRaiser(Instruction instruction) {
    return instruction instanceof InvokeInstruction call
        && call.typeSymbol().parameterList().stream().anyMatch(this::isThrowable)
        && (call.owner().asInternalName().matches(".*(Future|Promise|Task|Mono|Flux|Sink)")
            || call.name().stringValue().matches("(re)?throw.*|sneaky.*|fail.*|onError|onFailure"));
  }

  private boolean isThrowable(ClassDesc type) {
    return types.contains(type) && !type.equals(CD_Object);
  }

  /// Updates the tracked state for one instruction, and returns whether the error is then on top of
  /// the operand stack.
  private boolean leavesOnTop(Instruction instruction) {
    return switch (instruction) {
      case InvokeInstruction call -> returnsError(call);
      case LoadInstruction load -> slotsHoldingError.get(load.slot());
      case StoreInstruction store -> {
        // Keep tracking a variable that is overwritten, because the store may be on a branch that
        // is not taken. Only the store at the start of a catch block ends the tracking.
        if (errorOnTop || atHandler) {
          slotsHoldingError.set(store.slot(), errorOnTop);
        }
        inExpression = false;
        yield false;
      }
      case BranchInstruction jump -> {
        if (errorOnTop && jump.opcode() == Opcode.GOTO) {
          joins.add(jump.target());
        }
        inExpression = false;
        yield false;
      }
      default ->
          errorOnTop
              && (instruction.opcode() == Opcode.CHECKCAST || instruction.opcode() == Opcode.DUP);
    };
  }

  /// Whether the call's result is the error. That includes chained calls such as `initCause`.
  private boolean returnsError(InvokeInstruction call) {
    boolean onLine = line == callLine || callLine < 0;
    if (call.name().equalsString(INIT_NAME)) {
      // Track an exception that wraps the error as if it were the error.
      return (onLine && call.owner().asSymbol().equals(types.getFirst()))
          || (errorOnTop && call.owner().asInternalName().matches(".*(Exception|Error)"));
    }
    ClassDesc result = call.typeSymbol().returnType();
    return onLine ? types.contains(result) : inExpression && isThrowable(result);
  }
}
