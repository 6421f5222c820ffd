package dev.dcore.sim.loading;

import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Finds the *spin loops* of a method: loops that poll memory, and provably change nothing while
/// they repeat. A loop that counts, writes or calls unknown code may be a finite computation, and
/// is never a spin loop. See [dev.dcore.sim.threads.Spinners].
///
/// Instructions are identified by their index in the method. Coverage probes do not count.
final class SpinLoops {
  private static final String ATOMICS =
      "(java/util/concurrent/atomic/\\w+|java/lang/invoke/VarHandle|sun/misc/Unsafe)\\.";

  /// Calls that only read.
  private static final Pattern READS =
      Pattern.compile(
          ATOMICS
              + "get(?!And|Then)\\w*|java/lang/Thread\\.(currentThread|isAlive|isInterrupted)"
              + "|java/util/concurrent/(locks/\\w+|\\w*Future\\w*|CountDownLatch|Concurrent\\w+)"
              + "\\.(is[A-Z]\\w+|getCount|size|peek)");

  /// Calls that have no effect if they return false.
  private static final Pattern ATTEMPTS =
      Pattern.compile(
          ATOMICS
              + "(weakC|c)ompareAnd(Set|Swap)\\w*\\(.*"
              + "|java/util/concurrent/(locks/[\\w$]+\\.tryLock|Semaphore\\.tryAcquire)\\(\\)Z");

  private static final String TEST_AND_SET = "java/util/concurrent/atomic/AtomicBoolean.getAndSet";

  /// Calls that neither read nor write. `sim run` inserts the last one into every loop.
  private static final Pattern HINTS =
      Pattern.compile(
          ATOMICS
              + "\\w+Fence|java/lang/Thread\\.(onSpinWait|yield)|dev/dcore/.*/LoopGuard\\.check");

  private final CodeAttribute method;
  private final List<Instruction> code = new ArrayList<>();

  /// The bytecode offset of each instruction.
  private final int[] offsets;

  private final BitSet tops = new BitSet();
  private final BitSet exits = new BitSet();

  SpinLoops(CodeAttribute method) {
    this.method = method;
    this.offsets = new int[method.codeLength()];
    Coverage.Probes probes = new Coverage.Probes();
    int offset = 0;
    for (CodeElement element : method) {
      if (element instanceof Instruction instruction) {
        if (!probes.include(instruction)) {
          offsets[code.size()] = offset;
          code.add(instruction);
        }
        offset += instruction.sizeInBytes();
      }
    }
    for (int last = 0; last < code.size(); last++) {
      if (code.get(last) instanceof BranchInstruction jump && indexOf(jump.target()) <= last) {
        new Loop(indexOf(jump.target()), last).markIfSpinning();
      }
    }
  }

  boolean isEmpty() {
    return tops.isEmpty();
  }

  /// Whether each iteration of a spin loop begins with this instruction.
  boolean isTop(int index) {
    return tops.get(index);
  }

  /// Whether a thread reaches this instruction when it leaves a spin loop.
  boolean isExit(int index) {
    return exits.get(index);
  }

  /// No hook may precede a `new`, because a stack map frame may refer to its offset.
  private void markExit(int index) {
    exits.set(index < code.size() && code.get(index).opcode() == Opcode.NEW ? index + 1 : index);
  }

  private int indexOf(Label label) {
    int found = Arrays.binarySearch(offsets, 0, code.size(), method.labelToBci(label));
    return found < 0 ? -found - 1 : found;
  }

  private static String nameOf(InvokeInstruction call) {
    return call.owner().asInternalName() + "." + call.name();
  }

  private static boolean isHint(Instruction instruction) {
    return instruction instanceof InvokeInstruction call && HINTS.matcher(nameOf(call)).matches();
  }

  /// The instructions from the target of a backward jump to that jump.
  private final class Loop {
    private final int first;
    private final int last;

    Loop(int first, int last) {
      this.first = first;
      this.last = last;
    }

    void markIfSpinning() {
      if (indices().allMatch(this::changesNothing) && indices().anyMatch(this::polls)) {
        tops.set(first);
        markExit(last + 1);
        targets().filter(target -> !contains(target)).forEach(SpinLoops.this::markExit);
        indices().filter(i -> code.get(i) instanceof ReturnInstruction).forEach(exits::set);
      }
    }

    private IntStream indices() {
      return IntStream.rangeClosed(first, last);
    }

    private boolean contains(int index) {
      return first <= index && index <= last;
    }

    private IntStream targets() {
      return indices()
          .map(i -> code.get(i) instanceof BranchInstruction jump ? indexOf(jump.target()) : -1)
          .filter(target -> target >= 0);
    }

    private boolean polls(int index) {
      return switch (code.get(index).opcode().kind()) {
        case FIELD_ACCESS, ARRAY_LOAD, INVOKE -> !isHint(code.get(index));
        default -> false;
      };
    }

    private boolean changesNothing(int index) {
      Opcode opcode = code.get(index).opcode();
      return switch (opcode.kind()) {
        case LOAD, CONSTANT, ARRAY_LOAD, OPERATOR, CONVERT, TYPE_CHECK, BRANCH, RETURN, NOP -> true;
        case STACK -> code.get(index + 1) instanceof StoreInstruction;
        case FIELD_ACCESS -> opcode == Opcode.GETFIELD || opcode == Opcode.GETSTATIC;
        case STORE -> storesPolledValue(index);
        case INVOKE -> callChangesNothing((InvokeInstruction) code.get(index), index);
        default -> false;
      };
    }

    private boolean callChangesNothing(InvokeInstruction call, int index) {
      String name = nameOf(call);
      if (call.isInterface()) {
        return false; // An unknown future or lock may poll a clock or a server.
      } else if (name.equals(TEST_AND_SET)) {
        return code.get(index - 1).opcode() == Opcode.ICONST_1 && leavesIf(false, index);
      }
      return isHint(call)
          || READS.matcher(name).matches()
          || (ATTEMPTS.matcher(name + call.type()).matches() && leavesIf(true, index));
    }

    /// Whether the thread leaves the loop if the call at this index has the given result.
    private boolean leavesIf(boolean result, int call) {
      int test =
          code.get(call + 1) instanceof ConstantInstruction && isHint(code.get(call + 2))
              ? call + 3
              : call + 1;
      if (!(code.get(test) instanceof BranchInstruction jump)
          || (jump.opcode() != Opcode.IFNE && jump.opcode() != Opcode.IFEQ)) {
        return false;
      }
      int next = (jump.opcode() == Opcode.IFNE) == result ? indexOf(jump.target()) : test + 1;
      return !contains(next)
          || code.get(next) instanceof ReturnInstruction
          || (code.get(next) instanceof BranchInstruction exit
              && exit.opcode() == Opcode.GOTO
              && !contains(indexOf(exit.target())));
    }

    /// Whether a variable gets a value such as `lock.state.get()`, which does not depend on earlier
    /// iterations as `node.next` or `i + 1` would.
    private boolean storesPolledValue(int store) {
      int start = store - 1;
      while (start >= first && continuesPath(code.get(start))) {
        start--;
      }
      int root = start;
      if (root < first || targets().anyMatch(target -> root < target && target <= store)) {
        return false;
      }
      return code.get(root) instanceof LoadInstruction load
          ? indices()
              .noneMatch(
                  i -> code.get(i) instanceof StoreInstruction it && it.slot() == load.slot())
          : code.get(root).opcode() == Opcode.GETSTATIC;
    }

    private static boolean continuesPath(Instruction instruction) {
      return switch (instruction.opcode()) {
        case GETFIELD, CHECKCAST, DUP, DUP2 -> true;
        case INVOKEVIRTUAL -> ((InvokeInstruction) instruction).typeSymbol().parameterCount() == 0;
        default -> false;
      };
    }
  }
}
