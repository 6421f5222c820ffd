package dev.dcore.checks.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that main code does not branch on the wording of a message, and that its fields do not
/// use the empty string for "none".
@Tag("static")
class TypedFailuresTest {
  private static final Set<String> COMPARISONS =
      Set.of("contains", "startsWith", "endsWith", "equals", "matches", "indexOf");

  /// Detects prose by a word next to a space, which names, keys and syntax do not contain.
  private static final Pattern PHRASE = Pattern.compile("[a-z]{2} | [a-z]{2}");

  private static final Pattern WORD = Pattern.compile("[a-z]{4,}");

  /// Identifiers that only look like prose. They occur in a certificate, the store, a message or a
  /// variable, or name a kind of fault.
  private static final Set<String> IDENTIFIERS =
      Set.of(
          " authority",
          "a restore",
          "own ",
          "place ",
          "trust both",
          "trust new",
          "otlp",
          "lost data",
          "clock drift",
          "slow network");

  /// The benchmarks and the testbed read the output of the programs that they run.
  private static final Pattern OBSERVERS = Pattern.compile("(bench|testbed)\\..*");

  /// These classes parse the text of other programs, which offer nothing else to branch on.
  private static final Set<String> READ_FOREIGN_TEXT =
      Set.of(
          "adapters.etcd.EtcdCalls", // etcd's errors
          "adapters.etcd.EtcdStore",
          "adapters.etcd.Failures",
          "adapters.etcd.Outcome",
          "adapters.zookeeper.ZooKeeperServer", // ZooKeeper's status
          "cli.queue.JobInput", // Jackson's errors
          "node.internal.coordination.configuration.SettingValues",
          "postgres.server.Postmaster", // PostgreSQL's log
          "sim.campaign.jupiter.SuiteExecution", // Testcontainers' errors
          "sim.campaign.jupiter.TestNode", // JUnit's unique ids
          "sim.costs.Heading", // the user's spreadsheet
          "sim.loading.BenignRaces", // the names of generated fields
          "sim.machines.Incarnation", // a simulated process's output
          "sim.threads.agent.Agent", // the JVM's diagnostic command
          "io.internal.net.Encryption", // the names of TLS alerts
          "io.internal.platform.OpenFiles"); // /proc/self/limits

  @Test
  void noCodeBranchesOnWording() throws IOException {
    Set<String> found = new TreeSet<>();
    for (ClassModel each : mainClasses()) {
      if (!READ_FOREIGN_TEXT.contains(ClassFacts.outermost(name(each)))
          && !OBSERVERS.matcher(name(each)).matches()) {
        phrases(each).forEach(phrase -> found.add(name(each) + " looks for \"" + phrase + "\""));
      }
    }
    assertEquals("", String.join("\n", found), "branch on an error code or a type");
  }

  @Test
  void noFieldUsesAnEmptyStringForAbsence() throws IOException {
    Set<String> found = new TreeSet<>();
    for (ClassModel each : mainClasses()) {
      emptyFields(each).forEach(field -> found.add(name(each) + "." + field));
    }
    assertEquals("", String.join("\n", found), "make the field @Nullable");
  }

  @Test
  void plantedOffencesAreFound() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("TypedFailuresTest$Planted.class")) {
      ClassModel planted = ClassFile.of().parse(in.readAllBytes());
      assertEquals(Set.of("damaged", "writes wait: "), phrases(planted));
      assertEquals(Set.of("failure", "refusal"), emptyFields(planted));
    }
  }

  static final class Planted {
    private static final String PREFIX = "writes wait: ";
    String failure = "";
    String refusal = "none yet";

    boolean check(String reason) {
      refusal = reason.isBlank() ? "" : reason;
      return reason.contains("damaged") || reason.startsWith(PREFIX) || reason.equals("leader");
    }
  }

  /// The constants that a class compares strings with: phrases, and words that it searches for.
  private static Set<String> phrases(ClassModel model) {
    Set<String> found = new TreeSet<>();
    for (MethodModel method : model.methods()) {
      List<CodeElement> code = code(method);
      for (int i = 0; i < code.size(); i++) {
        if (code.get(i) instanceof ConstantInstruction constant
            && constant.constantValue() instanceof String text
            && next(code, i) instanceof InvokeInstruction call
            && calls(call, COMPARISONS)
            && !IDENTIFIERS.contains(text)
            && (PHRASE.matcher(text).find()
                || (call.name().equalsString("contains") && WORD.matcher(text).matches()))) {
          found.add(text);
        }
      }
    }
    return found;
  }

  /// The fields that a class sets to the empty string. A command's argument is exempt because the
  /// parser fills it, unless the command later tests whether it is still empty.
  private static Set<String> emptyFields(ClassModel model) {
    Set<String> found = new TreeSet<>();
    Set<String> tested = new TreeSet<>();
    for (MethodModel method : model.methods()) {
      List<CodeElement> code = code(method);
      for (int i = 0; i < code.size(); i++) {
        if (code.get(i) instanceof ConstantInstruction constant
            && "".equals(constant.constantValue())
            && next(code, i) instanceof FieldInstruction write
            && write.opcode() == Opcode.PUTFIELD) {
          found.add(write.name().stringValue());
        } else if (code.get(i) instanceof FieldInstruction read
            && next(code, i) instanceof InvokeInstruction call
            && calls(call, Set.of("isEmpty"))) {
          tested.add(read.name().stringValue());
        }
      }
    }
    model.fields().stream()
        .filter(TypedFailuresTest::isArgument)
        .map(field -> field.fieldName().stringValue())
        .filter(field -> !tested.contains(field))
        .forEach(found::remove);
    return found;
  }

  private static boolean isArgument(FieldModel field) {
    return field.findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
        .flatMap(all -> all.annotations().stream())
        .anyMatch(each -> each.className().stringValue().startsWith("Lpicocli/"));
  }

  private static boolean calls(InvokeInstruction call, Set<String> methodsOfString) {
    return call.owner().asInternalName().equals("java/lang/String")
        && methodsOfString.contains(call.name().stringValue());
  }

  /// The instruction that runs after the one at `index`, following a conditional expression's jump.
  private static CodeElement next(List<CodeElement> code, int index) {
    for (int i = index + 1; i < code.size(); i++) {
      if (code.get(i) instanceof BranchInstruction jump && jump.opcode() == Opcode.GOTO) {
        Label target = jump.target();
        while (i < code.size()
            && !(code.get(i) instanceof LabelTarget at && at.label().equals(target))) {
          i++;
        }
      } else if (code.get(i) instanceof Instruction instruction) {
        return instruction;
      }
    }
    return code.get(index);
  }

  private static List<CodeElement> code(MethodModel method) {
    return method.code().map(code -> code.elementList()).orElse(List.of());
  }

  private static String name(ClassModel model) {
    return model.thisClass().asInternalName().replace('/', '.').substring("dev.dcore.".length());
  }

  private static List<ClassModel> mainClasses() throws IOException {
    List<ClassModel> all = new ArrayList<>();
    for (String module : Project.MODULES) {
      for (Path file : Project.classFiles(module)) {
        all.add(ClassFile.of().parse(file));
      }
    }
    // protoc generates this package.
    all.removeIf(each -> name(each).startsWith("etcd.wire."));
    return all;
  }
}
