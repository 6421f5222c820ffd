package dev.dcore.sim.loading;

import static java.lang.classfile.ClassFile.ACC_ABSTRACT;
import static java.lang.classfile.ClassFile.ACC_FINAL;
import static java.lang.classfile.ClassFile.ACC_PRIVATE;
import static java.lang.classfile.ClassFile.ACC_PUBLIC;
import static java.lang.classfile.ClassFile.ACC_STATIC;
import static java.lang.classfile.ClassFile.ACC_SYNTHETIC;
import static java.lang.classfile.ClassFile.ACC_TRANSIENT;
import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.ConstantValueAttribute;
import java.lang.classfile.attribute.InnerClassInfo;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Computes the default `serialVersionUID` of a class (Java Object Serialization Specification,
/// 4.6). [Preemptible] removes `synchronized` from methods, which would change this value. To keep
/// serialized data compatible, it adds the original value to the class as an explicit field.
final class SerialVersion {
  private static final String FIELD = "serialVersionUID";

  private record Member(String name, int modifiers, String descriptor) {}

  private SerialVersion() {}

  /// Whether serialization uses the default version for this class.
  static boolean isDefault(ClassModel type, Outlines outlines) {
    String name = type.thisClass().asInternalName();
    return type.fields().stream().noneMatch(each -> each.fieldName().equalsString(FIELD))
        && !List.of("java/lang/Enum", "java/lang/Record").contains(outlines.base(name))
        && outlines.isSerializable(name);
  }

  /// Adds a field with the default version of the original class.
  static void declare(ClassBuilder out, ClassModel original) {
    out.withField(
        FIELD,
        CD_long,
        field ->
            field
                .withFlags(ACC_PRIVATE | ACC_STATIC | ACC_FINAL | ACC_SYNTHETIC)
                .with(ConstantValueAttribute.of(of(original))));
  }

  private static long of(ClassModel type) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-1");
      var out = new DataOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), sha));
      out.writeUTF(name(type.thisClass()));
      out.writeInt(modifiers(type) & (ACC_PUBLIC | ACC_FINAL | ACC_ABSTRACT));
      for (String each : type.interfaces().stream().map(SerialVersion::name).sorted().toList()) {
        out.writeUTF(each);
      }
      for (Member each : Stream.concat(fields(type), methods(type)).toList()) {
        out.writeUTF(each.name);
        out.writeInt(each.modifiers);
        out.writeUTF(each.descriptor);
      }
      return ByteBuffer.wrap(sha.digest()).order(ByteOrder.LITTLE_ENDIAN).getLong();
    } catch (IOException | NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String name(ClassEntry type) {
    return type.asInternalName().replace('/', '.');
  }

  /// Returns the modifiers as reflection reports them. A nested class stores them in an attribute.
  private static int modifiers(ClassModel type) {
    return type.findAttribute(Attributes.innerClasses()).stream()
        .flatMap(nested -> nested.classes().stream())
        .filter(each -> each.innerClass().equals(type.thisClass()))
        .map(InnerClassInfo::flagsMask)
        .findFirst()
        .orElse(type.flags().flagsMask());
  }

  private static Stream<Member> fields(ClassModel type) {
    return type.fields().stream()
        .map(SerialVersion::member)
        .filter(
            each ->
                !Modifier.isPrivate(each.modifiers)
                    || (each.modifiers & (ACC_STATIC | ACC_TRANSIENT)) == 0)
        .sorted(Comparator.comparing(Member::name));
  }

  /// Returns the methods in the order that the specification requires: the static initializer, the
  /// constructors, and then the rest.
  private static Stream<Member> methods(ClassModel type) {
    return type.methods().stream()
        .sorted(
            Comparator.comparing((MethodModel each) -> !isNamed(each, CLASS_INIT_NAME))
                .thenComparing(each -> !isNamed(each, INIT_NAME))
                .thenComparing(each -> each.methodName().stringValue())
                .thenComparing(each -> each.methodType().stringValue()))
        .map(SerialVersion::member)
        .filter(each -> !Modifier.isPrivate(each.modifiers));
  }

  private static boolean isNamed(MethodModel method, String name) {
    return method.methodName().equalsString(name);
  }

  private static Member member(FieldModel field) {
    return new Member(
        field.fieldName().stringValue(),
        field.flags().flagsMask() & Modifier.fieldModifiers(),
        field.fieldType().stringValue());
  }

  private static Member member(MethodModel method) {
    return new Member(
        method.methodName().stringValue(),
        isNamed(method, CLASS_INIT_NAME)
            ? ACC_STATIC
            : method.flags().flagsMask() & Modifier.methodModifiers(),
        method.methodType().stringValue().replace('/', '.'));
  }
}
