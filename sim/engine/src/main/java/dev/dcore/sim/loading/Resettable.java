package dev.dcore.sim.loading;

import static java.lang.classfile.ClassFile.ACC_ABSTRACT;
import static java.lang.classfile.ClassFile.ACC_PRIVATE;
import static java.lang.classfile.ClassFile.ACC_STATIC;
import static java.lang.classfile.ClassFile.ACC_SUPER;
import static java.lang.classfile.ClassFile.ACC_SYNTHETIC;
import static java.lang.constant.ConstantDescs.CD_ConstantBootstraps;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import dev.dcore.sim.threads.agent.StaticFields.Variable;
import dev.dcore.sim.threads.classes.Initialization;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.Attributes;
import java.lang.classfile.BootstrapMethodEntry;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rewrites a class so that it can be reused across simulated runs, with its static state reset for
/// each run. The code of `<clinit>` moves to a private method, which the simulator's
/// [Initialization] can call repeatedly. All methods get [InitializationChecks], which trigger that
/// call wherever the JVM would initialize a class.
///
/// Fields keep their modifiers and an empty `<clinit>` remains, so reflection and the default
/// `serialVersionUID` are unchanged.
///
/// Static final fields now change between runs, so the JIT must not fold them into constants.
/// HotSpot does not fold a field that has a `putstatic` outside `<clinit>`, so the class gets an
/// extra method that assigns these fields but never runs.
public final class Resettable implements ClassTransform {
  /// A class file that is ready to be defined.
  ///
  /// @param original the file before this rewriting, for programs that read their class files
  /// @param plan how the simulator resets and initializes the class, or null if initialization is
  ///   left to the JVM
  /// @param isReusable false if the class has state that a reset would miss
  public record Code(
      byte[] original, byte[] bytes, Initialization.@Nullable Plan plan, boolean isReusable) {
    public static Code unchanged(byte[] file) {
      return new Code(file, file, null, false);
    }
  }

  private static final int ADDED_METHOD_FLAGS = ACC_PRIVATE | ACC_STATIC | ACC_SYNTHETIC;

  /// A method of this size fits the class file limits even with all its checks.
  private static final int SAFE_CODE_BYTES = 4_000;

  /// The class that implements Scala's structural calls. Their call sites hold state, which would
  /// normally prevent reuse. However, most of them are never executed. Reuse is therefore disabled
  /// only if this class is loaded, which shows that a structural call has run.
  private static final String SCALA_CACHE = "scala/runtime/StructuralCallSite";

  /// Matches the bootstrap methods whose call sites hold no state. Any other call site prevents
  /// reuse of the class: the JVM links a call site only once, so its state would survive into the
  /// next run.
  private static final Pattern STATELESS =
      Pattern.compile(
          "java/lang/(runtime/|constant/|Enum\\$EnumDesc|invoke/(LambdaMetafactory|StringConcatFactory"
              + "|ConstantBootstraps\\.primitiveClass))|scala/runtime/LambdaDeserialize|"
              + SCALA_CACHE);

  final ClassModel type;

  /// The names of the class's static fields.
  final Set<String> fields = new LinkedHashSet<>();

  /// Maps the names of static final fields to their indexes in `variables`. Only a real `<clinit>`
  /// may assign these fields (JVMS 6.5, `putstatic`), so the moved initializer assigns them by
  /// calling into the simulator.
  final Map<String, Integer> finals = new LinkedHashMap<>();

  /// The static fields that must be reset, which excludes compile-time constants.
  private final List<FieldModel> variables = new ArrayList<>();

  private final int codeBytesMax;
  private final boolean movesInitializer;
  private final boolean hasState;
  private boolean isReusable;

  private Resettable(ClassModel type, boolean hidden, int codeBytesMax) {
    this.type = type;
    this.codeBytesMax = codeBytesMax;
    CodeAttribute initializer =
        type.methods().stream()
            .filter(Resettable::isInitializer)
            .flatMap(each -> each.findAttribute(Attributes.code()).stream())
            .findFirst()
            .orElse(null);
    // Fields are reset by name, which fails if an obfuscator has given several fields the same
    // name.
    boolean namesAreUnique =
        type.fields().stream().map(Resettable::name).distinct().count() == type.fields().size();
    movesInitializer = initializer != null && namesAreUnique && !hidden && canMove(initializer);
    isReusable = (initializer == null || movesInitializer) && hasStatelessCallSites();
    for (FieldModel field : type.fields()) {
      if (field.flags().has(AccessFlag.STATIC)) {
        add(field, namesAreUnique);
      }
    }
    hasState =
        !hidden
            && (movesInitializer
                || type.superclass().filter(InitializationChecks::isProgramClass).isPresent()
                || type.interfaces().stream().anyMatch(InitializationChecks::isProgramClass));
  }

  /// Rewrites a class file. Large methods get fewer checks if they would otherwise become too long.
  ///
  /// @param preemptible whether the class has preemption points, at which the simulator may switch
  ///   threads
  static Code of(byte[] file, boolean preemptible) {
    return rewrite(file, false, preemptible);
  }

  /// Like [#of], but never falls back to fewer checks.
  ///
  /// @throws IllegalArgumentException if the checks make a method too long
  static Code withAllChecks(byte[] file, boolean preemptible) {
    return rewrite(file, false, preemptible, Integer.MAX_VALUE);
  }

  /// Rewrites a hidden class. It gets only the initialization checks. It needs no reset, because no
  /// later run can look it up.
  static Code ofHidden(byte[] file) {
    return rewrite(file, true, false);
  }

  private static Code rewrite(byte[] file, boolean hidden, boolean preemptible) {
    for (int codeBytesMax : List.of(Integer.MAX_VALUE, SAFE_CODE_BYTES)) {
      try {
        return rewrite(file, hidden, preemptible, codeBytesMax);
      } catch (IllegalArgumentException _) {
        // Perhaps a method became too long, so retry with fewer checks in large methods. If the
        // class is malformed instead, it is left unchanged and the JVM reports the error.
      }
    }
    return Code.unchanged(file);
  }

  private static Code rewrite(byte[] file, boolean hidden, boolean preemptible, int codeBytesMax) {
    Resettable change = new Resettable(Preemptible.FILES.parse(file), hidden, codeBytesMax);
    byte[] bytes = Preemptible.FILES.transformClass(change.type, change);
    return new Code(file, bytes, change.plan(preemptible), change.isReusable);
  }

  private void add(FieldModel field, boolean namesAreUnique) {
    boolean isFinal = field.flags().has(AccessFlag.FINAL);
    fields.add(name(field));
    if (field.findAttribute(Attributes.constantValue()).isPresent()) {
      isReusable &= isFinal;
    } else if (namesAreUnique) {
      if (isFinal && movesInitializer && type.majorVersion() >= ClassFile.JAVA_9_VERSION) {
        finals.put(name(field), variables.size());
      }
      variables.add(field);
    } else {
      isReusable = false;
    }
  }

  private static String name(FieldModel field) {
    return field.fieldName().stringValue();
  }

  static boolean isInitializer(MethodModel method) {
    return method.methodName().equalsString(CLASS_INIT_NAME);
  }

  /// Returns whether this is an interface from before Java 8. Such an interface cannot have static
  /// methods, so moving its initializer requires a newer class file version, which in turn requires
  /// stack map frames.
  private boolean isOldInterface() {
    return type.flags().has(AccessFlag.INTERFACE) && type.majorVersion() < ClassFile.JAVA_8_VERSION;
  }

  private boolean canMove(CodeAttribute code) {
    boolean lacksFrames =
        isOldInterface()
            && code.findAttribute(Attributes.stackMapTable()).isEmpty()
            && code.elementStream().anyMatch(BranchInstruction.class::isInstance);
    return !lacksFrames
        && (code.codeLength() <= codeBytesMax || type.majorVersion() < ClassFile.JAVA_9_VERSION);
  }

  private boolean hasStatelessCallSites() {
    for (int i = 0; i < type.constantPool().bootstrapMethodCount(); i++) {
      BootstrapMethodEntry entry = type.constantPool().bootstrapMethodEntry(i);
      MemberRefEntry method = entry.bootstrapMethod().reference();
      if (method.owner().matches(CD_ConstantBootstraps)
          && !entry.arguments().isEmpty()
          && entry.arguments().getFirst() instanceof MethodHandleEntry invoked) {
        method = invoked.reference();
      }
      if (!STATELESS.matcher(method.owner().asInternalName() + '.' + method.name()).lookingAt()) {
        return false;
      }
    }
    return !type.thisClass().name().equalsString(SCALA_CACHE);
  }

  private Initialization.Plan plan(boolean preemptible) {
    return new Initialization.Plan(
        fields,
        variables.stream()
            .map(each -> new Variable(name(each), TypeKind.from(each.fieldTypeSymbol())))
            .toList(),
        movesInitializer,
        !type.flags().has(AccessFlag.INTERFACE)
            || type.methods().stream()
                .anyMatch(each -> (each.flags().flagsMask() & (ACC_STATIC | ACC_ABSTRACT)) == 0),
        preemptible);
  }

  /// Whether using the class may have to run an initializer, its own or a supertype's.
  boolean hasState() {
    return hasState;
  }

  @Override
  public void accept(ClassBuilder out, ClassElement element) {
    boolean upgrades = movesInitializer && isOldInterface();
    switch (element) {
      case ClassFileVersion _ when upgrades -> out.withVersion(ClassFile.JAVA_8_VERSION, 0);
      case AccessFlags flags when upgrades ->
          out.withFlags((flags.flagsMask() | ACC_ABSTRACT) & ~ACC_SUPER);
      case MethodModel method when method.code().orElse(null) instanceof CodeAttribute code -> {
        var checks = new InitializationChecks(this, method, code, code.codeLength() > codeBytesMax);
        if (movesInitializer && isInitializer(method)) {
          out.withMethod(
              Initialization.METHOD,
              MTD_void,
              ADDED_METHOD_FLAGS,
              it -> it.transformCode(code, checks));
          out.withMethodBody(CLASS_INIT_NAME, MTD_void, ACC_STATIC, CodeBuilder::return_);
        } else if (LoaderEntry.appliesTo(type, method)) {
          out.transformMethod(
              method, MethodTransform.transformingCode(checks.andThen(new LoaderEntry(type))));
        } else if (checks.areNeeded()) {
          out.transformMethod(method, MethodTransform.transformingCode(checks));
        } else {
          out.with(method);
        }
      }
      default -> out.with(element);
    }
  }

  @Override
  public void atEnd(ClassBuilder out) {
    if (!finals.isEmpty()) {
      out.withMethodBody(
          Initialization.METHOD,
          MethodTypeDesc.of(CD_void, CD_int),
          ADDED_METHOD_FLAGS,
          this::preventFolding);
    }
  }

  private void preventFolding(CodeBuilder code) {
    for (int index : finals.values()) {
      FieldModel field = variables.get(index);
      code.getstatic(type.thisClass().asSymbol(), name(field), field.fieldTypeSymbol());
      code.putstatic(type.thisClass().asSymbol(), name(field), field.fieldTypeSymbol());
    }
    code.return_();
  }
}
