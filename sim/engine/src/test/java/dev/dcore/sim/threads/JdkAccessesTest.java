package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.threads.jvm.JdkStatics;
import dev.dcore.sim.threads.patching.CopiedClasses;
import dev.dcore.sim.threads.patching.JdkAccesses;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.reflect.AccessFlag;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Searches the whole JDK for what the simulator's lists of classes and fields have missed.
@Tag("slow")
class JdkAccessesTest {
  /// A hook replaces both its getter and its setter.
  private static final String HOOKED = "javax/net/ssl/SSLContext";

  @Test
  void everyStaticSetterAndEveryUserOfACopiedClassIsRewritten() throws IOException {
    Set<String> missed = new TreeSet<>();
    try (Stream<Path> files = Files.walk(Path.of(URI.create("jrt:/")))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        ClassModel type = ClassFile.of().parse(file);
        String name = type.thisClass().asInternalName();
        if (!JdkAccesses.concerns(name, null) && !name.equals(HOOKED)) {
          type.methods().forEach(method -> search(name, method, missed));
        }
      }
    }
    assertEquals(List.of(), List.copyOf(missed));
  }

  private static void search(String type, MethodModel method, Set<String> missed) {
    if (method.code().isEmpty()) {
      return;
    }
    boolean isSetter =
        type.startsWith("java")
            && method.flags().has(AccessFlag.PUBLIC)
            && method.methodName().stringValue().startsWith("set");
    for (CodeElement element : method.code().get()) {
      if (element instanceof FieldInstruction access) {
        boolean writes = access.opcode() == Opcode.PUTSTATIC;
        boolean usesCopy =
            (writes || access.opcode() == Opcode.GETSTATIC)
                && CopiedClasses.isCopied(access.owner().asInternalName());
        if (usesCopy || (writes && isSetter && !isSeparated(type, access))) {
          missed.add(type + " uses " + access.name());
        }
      }
    }
  }

  private static boolean isSeparated(String type, FieldInstruction access) {
    return JdkStatics.patched().stream()
        .filter(each -> each.users().contains(type))
        .anyMatch(each -> access.name().equalsString(each.name()));
  }
}
