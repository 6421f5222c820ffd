package dev.dcore.sim.loading;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.dcore.sim.threads.patching.Bridge;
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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reports a method's monitors, volatile fields and atomic operations to the race detector. Locks,
/// queues, pools and futures are built from these, so none of them needs a model.
final class OrderProbes extends Probes {
  static final String UPDATE = "raceUpdate";
  private static final String ACQUIRE = "raceAcquire";
  private static final String RELEASE = "raceRelease";
  private static final String ENTER = "raceEnter";
  private static final String HANDLE = "java/lang/invoke/VarHandle";

  /// How a class's synchronization is reported.
  enum Detail {
    /// Each volatile field has its own order. The user's code gets this.
    FIELDS,
    /// The volatile fields of an object share their order, since a library may rely on that.
    OBJECTS,
    /// Only what can pass on a program's objects: monitors and volatile references, unless they are
    /// static. The JDK fills static caches in a JVM's first run, so their order would not repeat.
    HANDOVERS
  }

  private static final MethodTypeDesc OF_FIELD = MethodTypeDesc.of(CD_void, CD_Object, CD_String);

  private final Outlines outlines;
  private final BitSet members;
  private final Detail detail;

  /// @param members the result of [#membersOf]
  OrderProbes(
      MethodModel method,
      CodeAttribute original,
      Outlines outlines,
      BitSet members,
      Detail detail) {
    super(method, original);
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
    boolean usesFences = usesFences(type);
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
      } else if (entry instanceof MethodRefEntry called && hookOf(called) != null) {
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

  /// Whether the class orders plain accesses with fences. All fields then count as volatile in it.
  static boolean usesFences(ClassModel type) {
    for (PoolEntry entry : type.constantPool()) {
      if (entry instanceof MethodRefEntry called
          && isOfHandleOrUnsafe(called)
          && called.name().stringValue().endsWith("Fence")) {
        return true;
      }
    }
    // These nested classes rely on the fences of their outer class.
    return type.thisClass().asInternalName().startsWith("java/util/concurrent/ConcurrentSkipList");
  }

  private static boolean isOfHandleOrUnsafe(MemberRefEntry called) {
    return called.owner().name().equalsString(HANDLE)
        || called.owner().asInternalName().endsWith("/misc/Unsafe");
  }

  /// Returns the hook for an atomic operation on the call's first argument, or else null. Weak
  /// access modes count as volatile, because a fence elsewhere may strengthen them.
  private static @Nullable String hookOf(MemberRefEntry called) {
    if (!isOfHandleOrUnsafe(called)) {
      return null;
    }
    String name = called.name().stringValue();
    MethodTypeDesc signature = MethodTypeDesc.ofDescriptor(called.type().stringValue());
    if (signature.parameterCount() == 0 || signature.parameterType(0).isPrimitive()) {
      return null;
    } else if (name.contains("And")) {
      return UPDATE;
    } else if (isPlainNumber(name, signature)) {
      return null;
    } else if (name.startsWith("get")) {
      return ACQUIRE;
    }
    return name.startsWith("set") || name.startsWith("put") ? RELEASE : null;
  }

  /// Whether the call only gets or sets a number, as buffers do all the time.
  private static boolean isPlainNumber(String name, MethodTypeDesc signature) {
    for (String mode : List.of("Volatile", "Acquire", "Release", "Opaque", "Ordered")) {
      if (name.contains(mode)) {
        return false;
      }
    }
    return signature.returnType().isPrimitive()
        && signature.parameterCount() > (name.startsWith("get") ? 1 : 2)
        && signature.parameterList().getLast().isPrimitive();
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
              && opcode <= Opcode.INVOKEVIRTUAL.bytecode()
              && members.get((bytes[i + 1] & 0xff) << Byte.SIZE | (bytes[i + 2] & 0xff)))) {
        return true;
      }
    }
    return method.flags().has(AccessFlag.SYNCHRONIZED);
  }

  @Override
  public void atStart(CodeBuilder code) {
    super.atStart(code);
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
      if (detail == Detail.FIELDS) {
        accessAndLoadOwner(code, field, depth)
            .ldc(field.name().stringValue())
            .invokestatic(Bridge.TYPE, hook.concat("Field"), OF_FIELD);
      } else {
        call(accessAndLoadOwner(code, field, depth), hook);
      }
    } else if (element instanceof InvokeInstruction atomic
        && members.get(atomic.method().index())) {
      String hook = Objects.requireNonNull(hookOf(atomic.method()));
      List<ClassDesc> arguments = atomic.typeSymbol().parameterList();
      keepOperand(code, arguments.subList(1, arguments.size()));
      call(code.with(atomic).aload(spareSlot), hook);
    } else if (Points.entersMonitor(element) && !isStaticOfJdk()) {
      call(code.dup(), ENTER).with(element);
    } else {
      code.with(element);
    }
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
