package dev.dcore.sim.loading;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.dcore.sim.threads.patching.Bridge;
import dev.dcore.sim.threads.races.Access;
import dev.dcore.sim.threads.races.Mode;
import dev.dcore.sim.threads.races.Offsets;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.BitSet;
import java.util.List;

/// Reports a method's monitors, volatile fields and atomic operations to the race detector. Locks,
/// queues, pools and futures are built from these, so none of them needs a model.
final class OrderProbes extends Probes {
  static final String UPDATE = "raceUpdate";
  private static final String ACQUIRE = "raceAcquire";
  private static final String RELEASE = "raceRelease";
  private static final String ENTER = "raceEnter";

  /// How a class's synchronization is reported.
  enum Detail {
    /// Each variable has its own order, and each access its exact mode. The user's code gets this.
    FIELDS,
    /// The variables of an object share their order, and weak modes count as volatile, since a
    /// library may rely on either. So do all fields in a class that uses fences.
    OBJECTS,
    /// Only what can pass on a program's objects: monitors and volatile references, unless they are
    /// static. The JDK fills static caches in a JVM's first run, so their order would not repeat.
    HANDOVERS
  }

  private static final MethodTypeDesc OF_FIELD = MethodTypeDesc.of(CD_void, CD_Object, CD_String);
  private static final MethodTypeDesc OF_MODE = MethodTypeDesc.of(CD_void, CD_int);
  private static final MethodTypeDesc OF_CALLER = MethodTypeDesc.of(CD_void, CD_String, CD_int);
  private static final MethodTypeDesc AT_OFFSET =
      MethodTypeDesc.of(CD_void, CD_int, CD_Object, CD_long);

  private final Outlines outlines;
  private final BitSet members;
  private final Detail detail;
  private final boolean usesFences;

  /// @param members the result of [#membersOf]
  OrderProbes(
      MethodModel method,
      CodeAttribute original,
      Outlines outlines,
      BitSet members,
      Detail detail,
      boolean usesFences) {
    super(method, original);
    this.usesFences = usesFences;
    this.detail = detail;
    this.outlines = outlines;
    this.members = members;
  }

  /// Returns the constant pool indexes of the fields and methods through which a class may
  /// synchronize. That includes a field whose declaration is unknown.
  static BitSet membersOf(ClassModel type, Outlines outlines, Detail detail) {
    if (detail == Detail.HANDOVERS) {
      return volatileReferencesOf(type);
    }
    boolean usesFences = detail == Detail.OBJECTS && MemoryCalls.usesFences(type);
    BitSet members = new BitSet();
    for (PoolEntry entry : type.constantPool()) {
      if (entry instanceof FieldRefEntry field) {
        String owner = field.owner().asInternalName();
        int modifiers = outlines.modifiers(owner, field.name().stringValue());
        members.set(
            entry.index(),
            (modifiers & ClassFile.ACC_VOLATILE) != 0
                || (usesFences && (modifiers & ClassFile.ACC_FINAL) == 0)
                || outlines.isUnknown(owner, field.name().stringValue()));
      } else if (entry instanceof MethodRefEntry called
          && needsProbe(called, type, outlines, detail)) {
        members.set(entry.index());
      }
    }
    return members;
  }

  private static BitSet volatileReferencesOf(ClassModel type) {
    BitSet members = new BitSet();
    for (FieldModel field : type.fields()) {
      String descriptor =
          field.flags().has(AccessFlag.VOLATILE) && !field.flags().has(AccessFlag.STATIC)
              ? field.fieldType().stringValue()
              : "";
      if (descriptor.startsWith("L") && !descriptor.equals(CD_String.descriptorString())) {
        for (PoolEntry entry : type.constantPool()) {
          if (entry instanceof FieldRefEntry used && used.name().equals(field.fieldName())) {
            members.set(entry.index());
          }
        }
      }
    }
    return members;
  }

  /// Whether the class only makes the accesses that its callers ask for, in their modes.
  private static boolean forwards(ClassModel type) {
    String name = type.thisClass().asInternalName();
    return name.startsWith(MemoryCalls.ATOMIC) || name.startsWith(MemoryCalls.HANDLE);
  }

  private static boolean needsProbe(
      MemberRefEntry called, ClassModel type, Outlines outlines, Detail detail) {
    int mode = MemoryCalls.modeOf(called);
    if (MemoryCalls.fenceOf(called) != 0) {
      // The JDK also fences while it loads classes, which only a JVM's first run does.
      return !type.thisClass().asInternalName().startsWith("java/");
    } else if (detail == Detail.FIELDS) {
      return mode != 0
          || MemoryCalls.isIndirect(called)
          || MemoryCalls.isWeakAtomic(called, outlines);
    } else if (mode == 0 || !MemoryCalls.takesObject(called)) {
      return false;
    }
    // Buffers get and set plain numbers all the time.
    return forwards(type)
        ? !MemoryCalls.isOfHandle(called)
        : !Mode.has(mode, Mode.PLAIN) || Mode.has(mode, Mode.REFERENCE);
  }

  static boolean mayBeNeeded(ClassModel type, BitSet members) {
    return type.methods().stream().anyMatch(method -> mayBeNeeded(method, members));
  }

  /// Scans the raw bytes, which can give false positives but is much faster than decoding.
  static boolean mayBeNeeded(MethodModel method, BitSet members) {
    byte[] bytes =
        method.code().orElse(null) instanceof CodeAttribute code ? code.codeArray() : new byte[0];
    for (int i = 0; i < bytes.length - 2; i++) {
      int opcode = Byte.toUnsignedInt(bytes[i]);
      if (opcode == Opcode.MONITORENTER.bytecode()
          || (opcode >= Opcode.GETSTATIC.bytecode()
              && opcode <= Opcode.INVOKESTATIC.bytecode()
              && members.get((bytes[i + 1] & 0xff) << Byte.SIZE | (bytes[i + 2] & 0xff)))) {
        return true;
      }
    }
    return method.flags().has(AccessFlag.SYNCHRONIZED) || isPlainArrayHandle(method);
  }

  /// Whether this is a plain mode of an array's handle, which needs no `Unsafe`.
  private static boolean isPlainArrayHandle(MethodModel method) {
    if (!method.methodName().equalsString("get") && !method.methodName().equalsString("set")) {
      return false;
    }
    String type = method.parent().orElseThrow().thisClass().asInternalName();
    return type.startsWith(MemoryCalls.HANDLE) && type.endsWith("$Array");
  }

  @Override
  public void atStart(CodeBuilder code) {
    super.atStart(code);
    if (isPlainArrayHandle(method)) {
      code.loadConstant(MemoryCalls.modeOf(method.methodName().stringValue()))
          .aload(1)
          .iload(2)
          .invokestatic(Bridge.TYPE, "raceInArrayHandle", AT_OFFSET.changeParameterType(2, CD_int));
    }
    if (method.flags().has(AccessFlag.SYNCHRONIZED) && !isStaticOfJdk()) {
      call(
          method.flags().has(AccessFlag.STATIC)
              ? InitializationChecks.load(code, type.thisClass(), type.majorVersion())
              : code.aload(0),
          ENTER);
    }
  }

  @Override
  void probe(CodeBuilder code, CodeElement element) {
    if (element instanceof FieldInstruction field
        && members.get(field.field().index())
        && !fillsNewJdkObject(field)) {
      int depth = outlines.depthOf(field.owner().asInternalName(), field.name().stringValue());
      String hook = writes(field) ? RELEASE : ACQUIRE;
      accessAndLoadOwner(code, field, depth);
      if (detail == Detail.FIELDS) {
        code.ldc(nameOf(field, depth, outlines))
            .invokestatic(Bridge.TYPE, hook.concat("Field"), OF_FIELD);
      } else if (forwards(type) && method.methodName().stringValue().endsWith("Plain")) {
        // The field is volatile, but the method promises less.
        code.loadConstant(writes(field) ? Mode.WRITES : Mode.READS)
            .swap()
            .loadConstant(Offsets.UNKNOWN)
            .invokestatic(Bridge.TYPE, "raceAt", AT_OFFSET);
      } else {
        call(code, hook);
      }
    } else if (element instanceof InvokeInstruction call && members.get(call.method().index())) {
      probeCall(code, call);
    } else if (Points.entersMonitor(element) && !isStaticOfJdk()) {
      call(code.dup(), ENTER).with(element);
    } else {
      code.with(element);
    }
  }

  private void probeCall(CodeBuilder code, InvokeInstruction call) {
    int fence = MemoryCalls.fenceOf(call.method());
    int mode = MemoryCalls.modeOf(call.method());
    if (fence != 0) {
      code.with(call).loadConstant(fence).invokestatic(Bridge.TYPE, "raceFence", OF_MODE);
      return;
    }
    boolean namesCaller = detail == Detail.FIELDS && (mode == 0 || Mode.isWeak(mode));
    if (namesCaller) {
      boolean isOpaque = usesFences || MemoryCalls.isWeakAtomic(call.method(), outlines);
      report(code, "raceCaller", OF_CALLER, isOpaque ? Access.OPAQUE : 0);
    }
    if (mode != 0 && MemoryCalls.takesObject(call.method())) {
      List<ClassDesc> arguments = call.typeSymbol().parameterList();
      keepOperand(code, arguments.subList(1, arguments.size())).with(call);
      afterAccess(code, call, mode);
    } else {
      code.with(call);
    }
    if (namesCaller) {
      code.aconst_null().iconst_0().invokestatic(Bridge.TYPE, "raceCaller", OF_CALLER);
    }
  }

  private void afterAccess(CodeBuilder code, InvokeInstruction call, int mode) {
    if (detail != Detail.FIELDS && !forwards(type)) {
      boolean writes = Mode.has(mode, Mode.WRITES);
      call(
          code.aload(spareSlot), !writes ? ACQUIRE : Mode.has(mode, Mode.READS) ? UPDATE : RELEASE);
      return;
    }
    String name = call.name().stringValue();
    if (name.contains("ompareAndS") && call.type().stringValue().endsWith(")Z")) {
      // A comparison that fails only reads.
      int writing = mode & (Mode.WRITES | Mode.RELEASES);
      code.dup().loadConstant(writing).imul().loadConstant(mode & ~writing).ior();
    } else {
      code.loadConstant(mode);
    }
    List<ClassDesc> arguments = call.typeSymbol().parameterList();
    boolean isOfHandle = MemoryCalls.isOfHandle(call.method());
    code.aload(spareSlot);
    if (!isOfHandle && arguments.size() > 1 && arguments.get(1).equals(CD_long)) {
      restore(code, List.of(CD_long));
    } else {
      code.loadConstant(Offsets.UNKNOWN);
    }
    boolean isInHandle = type.thisClass().asInternalName().startsWith(MemoryCalls.HANDLE);
    String hook = isOfHandle ? "raceAfterHandle" : isInHandle ? "raceInHandle" : "raceAt";
    code.invokestatic(Bridge.TYPE, hook, AT_OFFSET);
  }

  private boolean isStaticOfJdk() {
    return detail == Detail.HANDOVERS && method.flags().has(AccessFlag.STATIC);
  }

  /// The JDK publishes each new node with a later write. Skipping this one saves a shadow per node.
  private boolean fillsNewJdkObject(FieldInstruction field) {
    return isConstructor
        && field.opcode() == Opcode.PUTFIELD
        && type.thisClass().asInternalName().startsWith("java/util/concurrent/Concurrent");
  }
}
