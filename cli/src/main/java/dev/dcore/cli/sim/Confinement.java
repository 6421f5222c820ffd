package dev.dcore.cli.sim;

import dev.dcore.sim.check.NotCheckable;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.regex.Pattern;

/// Makes a user's code refuse to bypass its host during a search. A real clock, a random generator
/// or a thread gives a step outcomes that the search never tries, so it would pass wrongly.
public final class Confinement implements CodeTransform {
  private static final ClassDesc SELF = ClassDesc.of(Confinement.class.getName());
  private static final MethodTypeDesc REFUSE =
      MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_String);

  /// Matches the JDK's methods as `Class.method(descriptors of parameters)result`.
  private static final Pattern BYPASSES =
      Pattern.compile(
          "(System\\.(nanoTime|currentTimeMillis|exit)|Runtime\\.(exit|halt)|\\w+\\.now"
              + "|(Clock|InstantSource)\\.system\\w*|(Strict)?Math\\.random|UUID\\.randomUUID"
              + "|(ThreadLocal|Secure)Random\\.[^(]+|RandomGenerator\\.(of|getDefault)"
              + "|Thread\\.(<init>|start\\w*|of\\w+|sleep)|(Executors|ForkJoinPool|Timer)\\.[^(]+"
              + "|CompletableFuture\\.\\w+Async)\\(.*"
              + "|((Splittable)?Random|Date)\\.<init>\\(\\)V"
              + "|Collections\\.shuffle\\(Ljava/util/List;\\)V");

  Confinement() {}

  /// Called by the confined code, in place of what it must not do.
  @SuppressWarnings("DoNotCallSuggester") // Only generated code calls it.
  public static void refuse(String what) {
    throw new NotCheckable(
        "the search cannot follow "
            + what
            + ": take time, timers and randomness only from the host, and fail with an exception");
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    if (element instanceof InvokeInstruction call) {
      guard(code, call.owner().asSymbol(), call.name().stringValue(), call.type().stringValue());
    } else if (element instanceof InvokeDynamicInstruction site) {
      for (ConstantDesc argument : site.bootstrapArgs()) {
        if (argument instanceof DirectMethodHandleDesc method) {
          guard(code, method.owner(), method.methodName(), method.lookupDescriptor());
        }
      }
    }
    code.with(element);
  }

  private static void guard(CodeBuilder code, ClassDesc owner, String name, String descriptor) {
    String type = owner.displayName();
    if (owner.descriptorString().startsWith("Ljava/")
        && BYPASSES.matcher(type + "." + name + descriptor).matches()) {
      String what = name.equals(ConstantDescs.INIT_NAME) ? "new " + type : type + "." + name;
      code.ldc(what).invokestatic(SELF, "refuse", REFUSE);
    }
  }
}
