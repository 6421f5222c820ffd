package dev.dcore.cli.sim.source;

import dev.dcore.kernel.base.Mix;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Instruments a user's bytecode to report each basic block that it enters. A guided search
/// (`--guided`) uses this as coverage feedback.
public final class BranchProbes implements CodeTransform {
  private static final ClassDesc SELF = ClassDesc.of(BranchProbes.class.getName());
  private static final MethodTypeDesc ENTERED =
      MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_Class, ConstantDescs.CD_int);
  private static final ThreadLocal<@Nullable IntConsumer> LISTENER = new ThreadLocal<>();

  private final ClassDesc instrumentedClass;
  private final IntSupplier blockIds;
  private boolean blockBegins = true;

  /// @param blockIds the source of ids for the basic blocks of the class
  private BranchProbes(ClassDesc instrumentedClass, IntSupplier blockIds) {
    this.instrumentedClass = instrumentedClass;
    this.blockIds = blockIds;
  }

  /// Returns a transform that instruments the methods of the named class.
  static CodeTransform of(String name) {
    AtomicInteger blockIds = new AtomicInteger((int) Mix.combine(0, name));
    return CodeTransform.ofStateful(
        () -> new BranchProbes(ClassDesc.of(name), blockIds::incrementAndGet));
  }

  /// Executes `run`, and passes the id of each basic block that it enters to `listener`.
  public static <T> T listen(IntConsumer listener, Supplier<T> run) {
    LISTENER.set(listener);
    try {
      return run.get();
    } finally {
      LISTENER.remove();
    }
  }

  /// Returns the listener to which the classes of a new class loader report their basic blocks.
  ///
  /// If the loader is created during a run, it serves only that run, and gets the run's listener
  /// directly. This is necessary for code that starts threads, because the new threads cannot see
  /// the thread-local listener.
  ///
  /// If the loader is created outside a run, all runs share it. It then gets a listener that looks
  /// up the thread-local listener on every call.
  static IntConsumer listener() {
    IntConsumer runListener = LISTENER.get();
    return runListener != null ? runListener : BranchProbes::enteredOnThisThread;
  }

  private static void enteredOnThisThread(int blockId) {
    IntConsumer listener = LISTENER.get();
    if (listener != null) {
      listener.accept(blockId);
    }
  }

  /// Called by instrumented code in `type` whenever it enters a basic block.
  public static void entered(Class<?> type, int blockId) {
    if (type.getClassLoader() instanceof LoopGuard.Loader loader) {
      loader.blockListener.accept(blockId);
    }
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    if (blockBegins && element instanceof Instruction) {
      code.ldc(instrumentedClass)
          .loadConstant(blockIds.getAsInt())
          .invokestatic(SELF, "entered", ENTERED);
      blockBegins = false;
    }
    blockBegins |= element instanceof LabelTarget || element instanceof BranchInstruction;
    code.with(element);
  }
}
