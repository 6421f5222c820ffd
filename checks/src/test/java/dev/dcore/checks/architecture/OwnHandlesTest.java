package dev.dcore.checks.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.internal.base.Fakes;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A handle's internal and deprecated methods have bodies that throw, so that a user's fake can
/// omit them. The compiler therefore cannot check that our own implementations override them, so
/// this test does.
@Tag("static")
class OwnHandlesTest {
  abstract static class Handle {
    void optional() {
      throw Fakes.notOverridden(this);
    }
  }

  static final class Incomplete extends Handle {}

  @Test
  void ourImplementationsOverrideEveryMethodThatAFakeMayOmit() throws IOException {
    List<String> missing = new ArrayList<>();
    for (ClassFacts each : Project.classesOf("node")) {
      missing.addAll(notOverridden(each.name()));
    }

    assertEquals(List.of(), missing);
  }

  @Test
  void aMissingOverrideIsFound() throws IOException {
    String name = Incomplete.class.getName();

    assertEquals(List.of(name + ".optional()V"), notOverridden(name));
  }

  private static List<String> notOverridden(String className) throws IOException {
    Optional<ClassModel> type = parse(className.replace('.', '/'));
    List<String> missing = new ArrayList<>();
    if (type.orElseThrow().flags().has(AccessFlag.ABSTRACT)) {
      return missing;
    }
    Set<String> overridden = new HashSet<>();
    while (type.isPresent()) {
      for (MethodModel method : type.get().methods()) {
        String signature = method.methodName().stringValue() + method.methodType().stringValue();
        if (overridden.add(signature) && isOptional(method)) {
          missing.add(className + "." + signature);
        }
      }
      type = parse(type.get().superclass().map(ClassEntry::asInternalName).orElseThrow());
    }
    return missing;
  }

  private static boolean isOptional(MethodModel method) {
    return !method.flags().has(AccessFlag.PRIVATE)
        && method.code().stream()
            .flatMap(CodeModel::elementStream)
            .anyMatch(
                each ->
                    each instanceof InvokeInstruction call
                        && call.name().equalsString("notOverridden"));
  }

  /// Returns empty for a JDK or library class.
  private static Optional<ClassModel> parse(String internalName) throws IOException {
    if (!internalName.startsWith("dev/dcore/")) {
      return Optional.empty();
    }
    try (InputStream in = OwnHandlesTest.class.getResourceAsStream("/" + internalName + ".class")) {
      return Optional.of(ClassFile.of().parse(in.readAllBytes()));
    }
  }
}
