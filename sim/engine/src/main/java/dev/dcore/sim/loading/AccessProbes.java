package dev.dcore.sim.loading;

import static java.lang.constant.ConstantDescs.CD_Integer;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.dcore.sim.threads.classes.Initialization;
import dev.dcore.sim.threads.patching.Bridge;
import dev.dcore.sim.threads.races.Access;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.regex.Pattern;

/// Reports to the race detector how a method of the user's code accesses plain fields, array
/// elements, and JDK objects that may not be thread-safe.
final class AccessProbes extends Probes {
  /// The types through which code calls such objects. The receiver's class decides at run time.
  private static final Pattern RECEIVERS =
      Pattern.compile(
          "java/(lang/(Iterable|Appendable|StringBuilder)|text/\\w*Format|security/MessageDigest"
              + "|util/(\\w*(Collection|List|Set|Map|Queue|Deque|Iterator|Calendar)|StringJoiner"
              + "|regex/Matcher|zip/(CRC32|Checksum)))|javax/crypto/(Cipher|Mac)");

  /// Methods that read nothing that can change. Most return a view.
  private static final Pattern NEUTRAL =
      Pattern.compile(
          "<init>|getClass|wait|notify(All)?|\\w*([kK]eySet|[vV]alues|[eE]ntrySet)|reversed"
              + "|comparator|pattern|get(Algorithm|Provider|\\w+Length|BlockSize|TimeZone)");

  private static final Pattern WRITES =
      Pattern.compile(
          "(add|and|append|clear|compute|delete|digest|doFinal|find|flip|format|init|insert|matches"
              + "|merge|offer|parse|poll|pop|push|put|remove|replace|reset|retain|roll|set|sort"
              + "|update).*|x?or|reverse");

  /// Methods that get or replace the value that their first argument selects.
  private static final Pattern KEYED =
      Pattern.compile("get|getOrDefault|set|put|replace|merge|compute|computeIfPresent");

  /// Methods that read the whole collection in their last argument.
  private static final Pattern COPIES =
      Pattern.compile(
          "java/.*\\.(<init>|copyOf|\\w+All|join)\\(.*/(Collection|Map|Iterable);\\).*");

  /// Methods that safely hand over their result, through classes that the detector does not follow.
  private static final Pattern HANDS_OVER =
      Pattern.compile(
          "java/(util/ResourceBundle\\.getBundle|lang/ref/ReferenceQueue\\.(poll|remove))");

  /// Methods that get or set an element of an array.
  private static final Pattern REFLECTS =
      Pattern.compile("java/lang/reflect/Array\\.[gs]et\\w*\\(Ljava/lang/Object;I.*");

  private static final Pattern LOCKS =
      Pattern.compile("(un)?lock(Interruptibly)?\\(\\)V|tryLock\\(.*\\)Z");

  private static final MethodTypeDesc FIELD =
      MethodTypeDesc.of(CD_void, CD_Object, CD_String, CD_String, CD_int);
  private static final MethodTypeDesc ELEMENT = FIELD.changeParameterType(1, CD_int);
  private static final MethodTypeDesc CALL =
      FIELD.changeParameterType(1, CD_Object).changeReturnType(CD_Object);

  private final Outlines outlines;
  private final BenignRaces benign;
  private final Coverage.Probes coverage = new Coverage.Probes();
  private final boolean isInitializer;

  /// The flag that all accesses to fields and elements have, if any.
  private final int opaque;

  AccessProbes(MethodModel method, CodeAttribute original, Outlines outlines, boolean usesFences) {
    super(method, original);
    this.outlines = outlines;
    this.benign = new BenignRaces(method, original);
    this.isInitializer =
        Resettable.isInitializer(method) || method.methodName().equalsString(Initialization.METHOD);
    this.opaque = usesFences ? Access.OPAQUE : 0;
  }

  /// Whether a call of this instance method may access a JDK object that is not thread-safe.
  static boolean isAccess(MemberRefEntry called) {
    return isReceiver(called.owner().asInternalName())
        && !NEUTRAL.matcher(called.name().stringValue()).matches();
  }

  static boolean isReceiver(String type) {
    return RECEIVERS.matcher(type).matches();
  }

  private boolean isInheritedAccess(MemberRefEntry called) {
    String name = called.name().stringValue();
    return JdkSubclasses.inherits(called.owner().asInternalName(), name, outlines)
        && !NEUTRAL.matcher(name).matches();
  }

  @Override
  void probe(CodeBuilder code, CodeElement element) {
    switch (element) {
      case Instruction instruction when coverage.include(instruction) -> code.with(element);
      case FieldInstruction field -> probeField(code, field);
      case Instruction _ when isInitializer -> code.with(element);
      case ArrayLoadInstruction _ when !benign.validatesReads ->
          report(code.dup2(), "raceElement", ELEMENT, opaque).with(element);
      case ArrayStoreInstruction store -> {
        List<ClassDesc> value = List.of(store.typeKind().upperBound());
        report(save(code, value).dup2(), "raceElement", ELEMENT, opaque | Access.WRITE);
        restore(code, value).with(store);
      }
      case InvokeInstruction call -> probeCall(code, call);
      default -> code.with(element);
    }
  }

  private void probeField(CodeBuilder code, FieldInstruction field) {
    String owner = field.owner().asInternalName();
    String name = field.name().stringValue();
    int depth = outlines.depthOf(owner, name);
    boolean isReference = !field.typeSymbol().isPrimitive();
    if ((outlines.modifiers(owner, name) & (ClassFile.ACC_FINAL | ClassFile.ACC_VOLATILE)) == 0
        && !isInitializer
        && !benign.includes(field)) {
      accessAndLoadOwner(code, field, depth).ldc(nameOf(field, depth, outlines));
      int flags = (writes(field) ? Access.WRITE : 0) | (isReference ? Access.REFERENCE : 0);
      report(code, "raceField", FIELD, opaque | flags);
    } else if (field.opcode() == Opcode.GETSTATIC
        && isReference
        && InitializationChecks.isProgramClass(field.owner())) {
      call(accessAndLoadOwner(code, field, depth), "raceClassUsed");
    } else {
      code.with(field);
    }
  }

  private void probeCall(CodeBuilder code, InvokeInstruction call) {
    String owner = call.owner().asInternalName();
    String member = call.name().stringValue() + call.type();
    List<ClassDesc> arguments = call.typeSymbol().parameterList();
    boolean isChecked = opaque == 0 && !benign.validatesReads;
    if (COPIES.matcher(owner + "." + member).matches() && isChecked) {
      report(code.dup().aconst_null(), "raceCall", CALL, 0).pop();
    }
    if (HANDS_OVER.matcher(owner + "." + call.name()).matches()) {
      call(code.with(call).dup(), OrderProbes.UPDATE);
    } else if (REFLECTS.matcher(owner + "." + member).matches() && !benign.validatesReads) {
      List<ClassDesc> value = arguments.subList(2, arguments.size());
      int flags = opaque | (value.isEmpty() ? 0 : Access.WRITE);
      report(save(code, value).dup2(), "raceElement", ELEMENT, flags);
      restore(code, value).with(call);
    } else if (call.opcode() == Opcode.INVOKESTATIC || call.opcode() == Opcode.INVOKESPECIAL) {
      code.with(call);
    } else if ((isAccess(call.method()) || isInheritedAccess(call.method())) && isChecked) {
      loadKey(save(code, arguments).dup(), call);
      int flags = WRITES.matcher(call.name().stringValue()).matches() ? Access.WRITE : 0;
      report(code, "raceCall", CALL, flags).astore(spareSlot);
      call(restore(code, arguments).with(call).aload(spareSlot), "raceReturn");
    } else if (LOCKS.matcher(member).matches()) {
      afterLockCall(keepOperand(code, arguments).with(call), member);
    } else if (member.startsWith("get(") && outlines.base(owner).equals("java/lang/ClassValue")) {
      // The simulator's hooks use this class, so it cannot have probes of its own.
      call(keepOperand(code, arguments).with(call).aload(spareSlot), OrderProbes.UPDATE);
    } else {
      code.with(call);
    }
  }

  private void loadKey(CodeBuilder code, InvokeInstruction call) {
    boolean isKeyed = KEYED.matcher(call.name().stringValue()).matches();
    if (isKeyed && call.type().stringValue().startsWith("(I")) {
      restore(code, List.of(CD_int))
          .invokestatic(CD_Integer, "valueOf", MethodTypeDesc.of(CD_Integer, CD_int));
    } else if (isKeyed && call.type().stringValue().startsWith("(L")) {
      restore(code, List.of(CD_Object));
    } else {
      code.aconst_null();
    }
  }

  private void afterLockCall(CodeBuilder code, String member) {
    if (member.startsWith("unlock")) {
      call(code.aload(spareSlot), "raceUnlocked");
    } else {
      (member.startsWith("try") ? code.dup() : code.iconst_1())
          .aload(spareSlot)
          .invokestatic(
              Bridge.TYPE, "raceLocked", MethodTypeDesc.of(CD_void, CD_boolean, CD_Object));
    }
  }
}
