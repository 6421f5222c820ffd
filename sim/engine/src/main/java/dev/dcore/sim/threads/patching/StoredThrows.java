package dev.dcore.sim.threads.patching;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.dcore.sim.threads.agent.ClassFiles;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.MethodTypeDesc;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Makes a JUnit test's own classes call the hook `errorRaised` before they throw an exception that
/// may have been stored, for example in a field. A `throw` needs no hook if it constructs its
/// exception or rethrows a caught one, so most classes stay unchanged.
///
/// The transform adds no branches, so the stack maps stay valid.
public final class StoredThrows implements CodeTransform {
  private static final String SIMULATOR = locationOf(StoredThrows.class.getProtectionDomain());

  private static final List<String> PRODUCT =
      List.of("dev/dcore/kernel/", "dev/dcore/io/", "dev/dcore/node/");

  private final CodeModel original;
  private final List<Label> handlers = new ArrayList<>();
  private final BitSet slotsOfCaught = new BitSet();
  private boolean atHandler;

  /// Whether the top of the operand stack is a new or a caught exception.
  private boolean seenOnTop;

  private StoredThrows(CodeModel original) {
    this.original = original;
  }

  /// Preloads and links everything that [#apply] needs, because it later runs during class loading.
  public static void prepare() {
    byte[] _ = apply(Objects.requireNonNull(ClassFiles.read(Optional.class)));
  }

  /// Returns whether a class is the test's own: it comes from a directory, not from a jar.
  public static boolean concerns(String name, @Nullable ProtectionDomain domain) {
    String location = locationOf(domain);
    return location.endsWith("/") && !location.equals(SIMULATOR) && !Prefixes.match(PRODUCT, name);
  }

  private static String locationOf(@Nullable ProtectionDomain domain) {
    CodeSource source = domain == null ? null : domain.getCodeSource();
    return String.valueOf(source == null ? null : source.getLocation());
  }

  /// Rewrites a class file. Returns the same array if the class needs no change.
  public static byte[] apply(byte[] bytes) {
    try {
      ClassModel model = JdkAccesses.FILE.parse(bytes);
      return model.methods().stream().anyMatch(StoredThrows::needsHook) ? rewrite(model) : bytes;
    } catch (IllegalArgumentException _) {
      return bytes; // A method would exceed the JVM's size limit.
    }
  }

  private static byte[] rewrite(ClassModel model) {
    return JdkAccesses.FILE.transformClass(
        model,
        (type, element) -> {
          if (element instanceof MethodModel method && needsHook(method)) {
            var hooks = new StoredThrows(method.code().orElseThrow());
            type.transformMethod(method, MethodTransform.transformingCode(hooks));
          } else {
            type.with(element);
          }
        });
  }

  private static boolean needsHook(MethodModel method) {
    CodeModel code = method.code().orElse(null);
    return code != null && code.elementStream().anyMatch(new StoredThrows(code)::advance);
  }

  /// Follows the method's next element, and returns whether it needs the hook.
  private boolean advance(CodeElement element) {
    if (element instanceof ExceptionCatch range) {
      handlers.add(range.handler());
    } else if (element instanceof LabelTarget target) {
      atHandler = handlers.contains(target.label());
      seenOnTop = false; // A jump may bring another exception.
    } else if (element instanceof Instruction instruction) {
      boolean needsHook = instruction.opcode() == Opcode.ATHROW && !seenOnTop;
      if (instruction instanceof StoreInstruction store) {
        slotsOfCaught.set(store.slot(), atHandler);
      }
      atHandler = false;
      seenOnTop =
          instruction.opcode() == Opcode.INVOKESPECIAL
              || (instruction instanceof LoadInstruction load && slotsOfCaught.get(load.slot()));
      return needsHook;
    }
    return false;
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    if (advance(element)) {
      code.dup().invokestatic(Bridge.TYPE, "errorRaised", MethodTypeDesc.of(CD_void, CD_Object));
    }
    code.with(element);
  }

  @Override
  public void atEnd(CodeBuilder code) {
    original
        .findAttribute(Attributes.stackMapTable())
        .ifPresent(table -> code.with(StackMapTableAttribute.of(table.entries())));
  }
}
