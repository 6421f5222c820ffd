package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Some code runs while other threads wait for it, and one of them may have locked a jar or a
/// bucket of the JDK's method types. Loading a class, or linking a lambda, a string concatenation,
/// a method handle or a reflected member, needs those locks, and would hang the JVM.
///
/// This test follows the calls of that code through the simulator's classes. To fix a finding,
/// write plain code, use the handle in [Internals#link], or name the class in [ThreadParts].
final class LinksNothingTest {
  private static final String PACKAGE = "dev/dcore/sim/threads/";

  /// They describe a run that is stuck already.
  private static final List<String> FAILURES = List.of("Monitors.giveUp", "Deadlocks.report");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Monitors.step",
        "Monitors.retryBlocked",
        "Deadlocks.check",
        "ThreadHooks.unblock",
        "ThreadHooks.awaitReaders",
        "ThreadHooks.awaitTable",
        "ThreadHooks.wakeWriter"
      })
  void codeThatOthersWaitForLinksAndLoadsNothing(String method) {
    assertEquals(Set.of(), unprepared(method));
  }

  /// Linking loads classes, and hashes them.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "classes/DefinitionHooks.redirectsOf",
        "patching/Redirected.apply",
        "jvm/IdentityHashes.assignHash"
      })
  void codeThatLinkingCallsHasNoCallSiteToLink(String method) {
    assertEquals(Set.of(), new Needs(method).callSites);
  }

  static final class Careless {
    static final MethodHandle HANDLE = MethodHandles.zero(int.class);

    static Object outer() {
      return inner();
    }

    private static Object inner() {
      return List.of(HANDLE, (Runnable) () -> {});
    }
  }

  @Test
  void eachKindOfMistakeIsFoundBehindACall() {
    String type = "LinksNothingTest$Careless";

    assertEquals(
        Set.of("loads " + type, "links " + type + ".HANDLE", "invokedynamic in " + type + ".inner"),
        unprepared(type + ".outer"));
  }

  private static Set<String> unprepared(String method) {
    Needs needs = new Needs(method);
    Set<String> findings = new TreeSet<>(needs.once);
    findings.removeAll(new Needs("Internals.link").once);
    findings.removeAll(new Needs("ThreadParts.hooks").literals);
    findings.removeAll(new Needs("install/Installation.install").literals);
    findings.addAll(needs.callSites);
    return findings;
  }

  /// What a method and its callees need from the JVM.
  private static final class Needs {
    final Set<String> callSites = new TreeSet<>();

    /// What any other code can do in advance.
    final Set<String> once = new TreeSet<>();

    final Set<String> literals = new TreeSet<>();
    private final Set<String> seen = new TreeSet<>();

    Needs(String method) {
      int dot = method.indexOf('.');
      follow(PACKAGE + method.substring(0, dot), method.substring(dot + 1), "(");
      assertFalse(seen.isEmpty(), method + " does not exist");
    }

    private void follow(String type, String name, String descriptorStart) {
      String place = brief(type) + "." + name;
      if (!loads(type) || FAILURES.contains(place)) {
        return;
      }
      for (MethodModel method : parse(type).methods()) {
        if (method.methodName().equalsString(name)
            && method.methodType().stringValue().startsWith(descriptorStart)
            && seen.add(place + method.methodType())) {
          method.code().ifPresent(code -> code.forEach(each -> read(place, each)));
        }
      }
    }

    private void read(String place, CodeElement element) {
      switch (element) {
        case InvokeDynamicInstruction _ -> callSites.add("invokedynamic in " + place);
        case InvokeInstruction call ->
            follow(
                call.owner().asInternalName(),
                call.name().stringValue(),
                call.type().stringValue());
        case TypeCheckInstruction check -> loads(check.type().asInternalName());
        case FieldInstruction field -> {
          String owner = field.owner().asInternalName();
          if (loads(owner)
              && field.type().stringValue().matches("Ljava/lang/(invoke|reflect)/.*")) {
            once.add("links " + brief(owner) + "." + field.name());
          }
        }
        case ConstantInstruction constant when constant.constantValue() instanceof ClassDesc type ->
            literals.add("loads " + type.displayName());
        default -> {}
      }
    }

    /// Notes the class, if it is one of ours.
    private boolean loads(String type) {
      boolean isOwn = type.startsWith("dev/dcore/");
      if (isOwn) {
        once.add("loads " + brief(type));
      }
      return isOwn;
    }

    private static String brief(String type) {
      return type.substring(type.lastIndexOf('/') + 1);
    }

    private static ClassModel parse(String type) {
      try (InputStream file = Needs.class.getClassLoader().getResourceAsStream(type + ".class")) {
        return ClassFile.of().parse(file.readAllBytes());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
