package dev.dcore.sim.loading;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_Throwable;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.HandleCall.Role;
import dev.dcore.sim.threads.agent.ClassFiles;
import dev.dcore.sim.threads.install.Installation;
import dev.dcore.sim.threads.patching.Bridge;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.attribute.StackMapFrameInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.ObjectVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Makes dcore's handles report their calls to the hooks of `machines.HandleCalls`. It rewrites
/// each copy of them: a simulated process's own, and the one that a `LocalCluster` runs. So the
/// product needs no hooks, and members and clients are seen alike. It adds no preemption point.
final class HandleProbes implements ClassFileTransformer {
  /// The abstract classes of the API whose calls reach the store.
  private static final Pattern HANDLE =
      Pattern.compile(
          "dev/dcore/(node/(TextKeyValues|KeyValues|TextTransaction|JobQueue|Job|KeptTopic"
              + "|Records|ReplicatedMachine)|io/coordinators/(Lock|FencedLock|Grant|Counter|Barrier))");

  private static final Pattern WRITES =
      Pattern.compile(
          "(put|delete|retry)\\w*|add|compareAndSet|transact|publish|submit|ack|release|giveBack");

  private static final ClassDesc FUTURE = ClassFiles.describe(CompletableFuture.class);

  private static final ClassDesc OPTIONAL = ClassFiles.describe(Optional.class);

  private HandleProbes() {}

  static void install(List<Class<?>> hooks) {
    Installation.add(
        hooks,
        new HandleProbes(),
        type ->
            OwnFrames.isOfProduct(type.getName())
                && (isHandle(type) || isHandle(type.getSuperclass())));
  }

  private static boolean isHandle(@Nullable Class<?> type) {
    return type != null && HANDLE.matcher(type.getName().replace('.', '/')).matches();
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> redefined,
      @Nullable ProtectionDomain domain,
      byte[] original) {
    return name != null
            && name.startsWith("dev/dcore/")
            && OwnFrames.isOfProduct(name.replace('/', '.'))
        ? Carrier.outside(() -> change(original))
        : null;
  }

  private static byte @Nullable [] change(byte[] file) {
    ClassModel type = Preemptible.FILES.parse(file);
    String own = type.thisClass().asInternalName();
    String parent = type.superclass().orElseThrow().asInternalName();
    String handle = HANDLE.matcher(own).matches() ? own : parent;
    if (!HANDLE.matcher(handle).matches()) {
      return null;
    }
    String api = handle.substring(handle.lastIndexOf('/') + 1);
    return Preemptible.FILES.transformClass(
        type,
        (out, element) -> {
          Role role = element instanceof MethodModel it ? roleOf(api, it) : null;
          if (role != null
              && element instanceof MethodModel method
              && method.code().orElse(null) instanceof CodeAttribute code) {
            out.transformMethod(
                method,
                (parts, part) -> {
                  if (part instanceof CodeAttribute) {
                    parts.withCode(body -> wrap(body, role, api, method, code));
                  } else {
                    parts.with(part);
                  }
                });
          } else {
            out.with(element);
          }
        });
  }

  /// Returns null for a method that neither reaches the store nor belongs to a transaction.
  private static @Nullable Role roleOf(String api, MethodModel method) {
    String name = method.methodName().stringValue();
    if (method.flags().has(AccessFlag.STATIC)) {
      return null;
    }
    return switch (api + "." + name) {
      case "TextKeyValues.transact" -> Role.TRANSACTION;
      case "TextTransaction.get", "TextTransaction.getAll", "Job.body" -> Role.LOCAL_READ;
      case "TextTransaction.list", "Records.getIn", "Records.getAllIn", "Records.listIn" ->
          Role.LOCAL_READ;
      case "TextTransaction.put", "TextTransaction.delete" -> Role.BUFFERED_WRITE;
      case "TextTransaction.awaitNextAttempt" -> Role.CONFLICT;
      case "JobQueue.handle" -> Role.ATTEMPT;
      case "Lock.acquire",
          "FencedLock.lock",
          "FencedLock.lockInterruptibly",
          "FencedLock.tryLock" ->
          Role.ACQUIRE;
      case "Grant.close", "FencedLock.unlock" -> Role.RELEASE;
      default -> {
        if (!method.flags().has(AccessFlag.PUBLIC)) {
          yield null;
        } else if (method.methodTypeSymbol().parameterList().stream()
            .anyMatch(each -> each.displayName().equals("TextTransaction"))) {
          yield Role.BUFFERED_WRITE;
        }
        yield !mayWait(method) ? null : WRITES.matcher(name).matches() ? Role.WRITE : Role.READ;
      }
    };
  }

  private static boolean mayWait(MethodModel method) {
    return method.methodTypeSymbol().returnType().equals(FUTURE)
        || method.findAttribute(Attributes.exceptions()).stream()
            .flatMap(thrown -> thrown.exceptions().stream())
            .anyMatch(each -> each.name().equalsString("java/lang/InterruptedException"));
  }

  /// The new code has no branches, so the method's stack map frames stay valid.
  private static void wrap(
      CodeBuilder code, Role role, String api, MethodModel method, CodeAttribute original) {
    code.aconst_null().astore(original.maxLocals()); // The frames may list unused variables.
    code.ldc(role.name()).ldc(api + "." + method.methodName()).aload(0);
    loadArguments(code, method.methodTypeSymbol().parameterList());
    hook(code, "handleCalled", CD_void, CD_String, CD_String, CD_Object, CD_Object.arrayType());
    var start = code.newBoundLabel();
    for (var element : original) {
      if (element instanceof ReturnInstruction) {
        report(code, method.methodTypeSymbol().returnType());
      }
      code.with(element);
    }
    var handler = code.newBoundLabel();
    hook(
        code.exceptionCatchAll(start, handler, handler).dup(),
        "handleThrew",
        CD_void,
        CD_Throwable);
    code.athrow();
    List<StackMapFrameInfo> frames = new ArrayList<>();
    original.findAttribute(Attributes.stackMapTable()).ifPresent(it -> frames.addAll(it.entries()));
    frames.add(
        StackMapFrameInfo.of(
            handler, List.of(), List.of(ObjectVerificationTypeInfo.of(CD_Throwable))));
    code.with(StackMapTableAttribute.of(frames));
  }

  private static void loadArguments(CodeBuilder code, List<ClassDesc> types) {
    code.loadConstant(types.size()).anewarray(CD_Object);
    for (int i = 0; i < types.size(); i++) {
      code.dup().loadConstant(i).loadLocal(TypeKind.from(types.get(i)), code.parameterSlot(i));
      box(code, types.get(i)).aastore();
    }
  }

  /// Passes the result to the hook, which may replace only a future.
  private static void report(CodeBuilder code, ClassDesc result) {
    if (result.equals(FUTURE)) {
      // Outside a simulation, a hook returns null.
      hook(code.dup(), "handleReturned", CD_Object, CD_Object)
          .invokestatic(OPTIONAL, "ofNullable", MethodTypeDesc.of(OPTIONAL, CD_Object))
          .swap()
          .invokevirtual(OPTIONAL, "orElse", MethodTypeDesc.of(CD_Object, CD_Object))
          .checkcast(FUTURE);
      return;
    }
    switch (TypeKind.from(result).slotSize()) {
      case 0 -> code.aconst_null();
      case 1 -> box(code.dup(), result);
      default -> box(code.dup2(), result);
    }
    hook(code, "handleReturned", CD_Object, CD_Object).pop();
  }

  private static CodeBuilder box(CodeBuilder code, ClassDesc type) {
    if (!type.isPrimitive()) {
      return code;
    }
    Class<?> primitive = Class.forPrimitiveName(type.displayName());
    ClassDesc boxed = ClassFiles.describe(MethodType.methodType(primitive).wrap().returnType());
    return code.invokestatic(boxed, "valueOf", MethodTypeDesc.of(boxed, type));
  }

  private static CodeBuilder hook(
      CodeBuilder code, String name, ClassDesc result, ClassDesc... parameters) {
    return code.invokestatic(Bridge.TYPE, name, MethodTypeDesc.of(result, parameters));
  }
}
