package dev.dcore.sim.threads.patching;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;

import dev.dcore.sim.threads.agent.ClassFiles;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Rewrites a JDK method so that simulated processes do not share static state. Each process has
/// its own copy of the static fields of the [CopiedClasses], stored in `JdkClasses`. This transform
/// redirects the method's field accesses to the calling process's copy. If the method is a static
/// setter, the transform also inserts a check that warns when a call would change the real JVM.
///
/// The transform adds no branches, so the stack maps stay valid. Recomputing them could load other
/// classes.
public record JdkAccesses(CodeModel original) implements CodeTransform {
  static final ClassFile FILE = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);

  /// Classes that are not copied themselves, but may use the fields of those that are.
  private static final List<String> USERS_OF_COPIED_FIELDS =
      List.of("jdk/internal/net/http/", "sun/net/www/", "sun/net/ftp/", "sun/security/ssl/");

  /// Name prefixes of the JDK classes whose static setters affect the whole JVM, and so need the
  /// warning.
  private static final List<String> JVM_WIDE =
      List.of("javax/", "java/awt/", "java/beans/", "java/time/zone/ZoneRulesProvider");

  /// Exceptions to [#JVM_WIDE]: other hooks already isolate these packages per process.
  private static final List<String> ALREADY_ISOLATED =
      List.of("javax/net/ssl/", "javax/security/auth/login/");

  private static final List<String> SETTERS = List.of("set", "register", "install", "add");

  /// Preloads and links everything that [#apply] needs, because `apply` later runs during class
  /// loading.
  public static void prepare() {
    byte[] file = ClassFiles.read(URLConnection.class);
    byte[] _ = apply(Objects.requireNonNull(file));
  }

  /// Returns whether this class may need to be rewritten.
  @SuppressWarnings("ReferenceEquality")
  public static boolean concerns(String type, @Nullable ClassLoader loader) {
    return (loader == null || loader == ClassLoader.getPlatformClassLoader())
        && (CopiedClasses.isCopied(type)
            || Prefixes.match(USERS_OF_COPIED_FIELDS, type)
            || (Prefixes.match(JVM_WIDE, type) && !Prefixes.match(ALREADY_ISOLATED, type)));
  }

  /// Rewrites a class file. Returns the same array if the class needs no change.
  public static byte[] apply(byte[] bytes) {
    ClassModel model = FILE.parse(bytes);
    boolean referencesCopiedField = false;
    for (PoolEntry entry : model.constantPool()) {
      referencesCopiedField |= entry instanceof FieldRefEntry field && isCopied(field);
    }
    List<MethodModel> changed = new ArrayList<>();
    for (MethodModel method : model.methods()) {
      if (method.code().isPresent()
          && (isSetter(method) || (referencesCopiedField && usesCopy(method)))) {
        changed.add(method);
      }
    }
    if (changed.isEmpty()) {
      return bytes;
    }
    return FILE.transformClass(
        model,
        (type, element) -> {
          if (element instanceof MethodModel method && changed.contains(method)) {
            var accesses = new JdkAccesses(method.code().orElseThrow());
            type.transformMethod(method, MethodTransform.transformingCode(accesses));
          } else {
            type.with(element);
          }
        });
  }

  /// Whether the method accesses a copied field. `<clinit>` is excluded, because it must fill the
  /// real fields.
  private static boolean usesCopy(MethodModel method) {
    if (!method.methodName().equalsString(CLASS_INIT_NAME)) {
      for (CodeElement element : method.code().orElseThrow()) {
        if (element instanceof FieldInstruction access && isRouted(access)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isCopied(FieldRefEntry field) {
    return CopiedClasses.isCopied(field.owner().asInternalName());
  }

  /// Whether the access must use the process's copy. Reads of compiler-generated fields, such as
  /// `$assertionsDisabled`, use the real field.
  private static boolean isRouted(FieldInstruction access) {
    boolean reads = access.opcode() == Opcode.GETSTATIC && access.name().charAt(0) != '$';
    return (reads || access.opcode() == Opcode.PUTSTATIC) && isCopied(access.field());
  }

  private static boolean isSetter(MethodModel method) {
    return method.flags().has(AccessFlag.PUBLIC)
        && method.flags().has(AccessFlag.STATIC)
        && method.methodType().stringValue().endsWith(")V")
        && Prefixes.match(SETTERS, method.methodName().stringValue());
  }

  @Override
  public void atStart(CodeBuilder code) {
    MethodModel method = original.parent().orElseThrow();
    if (isSetter(method)) {
      code.ldc(method.parent().orElseThrow().thisClass().asInternalName());
      code.ldc(method.methodName().stringValue());
      code.invokestatic(
          Bridge.TYPE, "changeSetting", MethodTypeDesc.of(CD_void, CD_String, CD_String));
    }
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    if (element instanceof FieldInstruction access && isRouted(access)) {
      route(code, access);
    } else {
      code.with(element);
    }
  }

  private static void route(CodeBuilder code, FieldInstruction access) {
    ClassDesc type = access.typeSymbol();
    ClassDesc boxed = type.isPrimitive() ? boxOf(type) : type;
    boolean reads = access.opcode() == Opcode.GETSTATIC;
    if (reads) {
      code.with(access);
    }
    if (type.isPrimitive()) {
      code.invokestatic(boxed, "valueOf", MethodTypeDesc.of(boxed, type));
    }
    code.ldc(access.owner().asSymbol()).ldc(access.name().stringValue());
    code.invokestatic(
        Bridge.TYPE,
        reads ? "readCopy" : "writeCopy",
        MethodTypeDesc.of(reads ? CD_Object : CD_void, CD_Object, CD_Class, CD_String));
    if (reads) {
      code.checkcast(boxed);
    }
    if (reads && type.isPrimitive()) {
      code.invokevirtual(boxed, type.displayName().concat("Value"), MethodTypeDesc.of(type));
    }
  }

  private static ClassDesc boxOf(ClassDesc primitive) {
    String name = primitive.displayName();
    return ClassDesc.of(
        "java.lang",
        switch (name) {
          case "int" -> "Integer";
          case "char" -> "Character";
          default ->
              String.valueOf(Character.toUpperCase(name.charAt(0))).concat(name.substring(1));
        });
  }

  @Override
  public void atEnd(CodeBuilder code) {
    original
        .findAttribute(Attributes.stackMapTable())
        .ifPresent(table -> code.with(StackMapTableAttribute.of(table.entries())));
  }
}
