package dev.dcore.sim.loading;

import dev.dcore.sim.threads.agent.ClassFiles;
import dev.dcore.sim.threads.classes.InitializationHooks;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.constantpool.InterfaceMethodRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc.Kind;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandleInfo;
import java.lang.reflect.AccessFlag;

/// Turns a method reference such as `list::add` into a lambda, whose body can take preemption
/// points and [AccessProbes]. Reflection does not list the added method.
final class MethodReferences extends Probes {
  private static final String PREFIX = InitializationHooks.HIDDEN_PREFIX;

  private final ClassBuilder out;
  private int count;

  MethodReferences(ClassBuilder out, MethodModel method, CodeAttribute original) {
    super(method, original);
    this.out = out;
  }

  static boolean isAccess(PoolEntry entry) {
    return entry instanceof MethodHandleEntry handle
        && (handle.kind() == MethodHandleInfo.REF_invokeVirtual
            || handle.kind() == MethodHandleInfo.REF_invokeInterface)
        && AccessProbes.isAccess(handle.reference());
  }

  /// Returns the method's name or, for an added method, that of the one with the reference.
  static String sourceName(MethodModel method) {
    String name = method.methodName().stringValue();
    return name.startsWith(PREFIX) ? name.substring(PREFIX.length(), name.lastIndexOf('$')) : name;
  }

  @Override
  void probe(CodeBuilder code, CodeElement element) {
    // A serializable reference has another bootstrap method, and must keep its target.
    if (element instanceof InvokeDynamicInstruction site
        && site.bootstrapMethod().owner().equals(InitializationChecks.LAMBDAS)
        && site.bootstrapMethod().methodName().equals("metafactory")
        && site.invokedynamic().bootstrap().arguments().get(1) instanceof MethodHandleEntry target
        && isAccess(target)) {
      DynamicCallSiteDesc reference = site.invokedynamic().asSymbol();
      MethodTypeDesc signature = target.asSymbol().invocationType();
      if (site.typeSymbol().parameterCount() > 0) {
        // A captured argument must have exactly the parameter's type.
        signature = signature.changeParameterType(0, site.typeSymbol().parameterType(0));
      }
      ConstantDesc[] arguments = reference.bootstrapArgs();
      arguments[1] = addLambda(target.reference(), signature);
      code.invokedynamic(reference.withArgs(arguments));
    } else {
      code.with(element);
    }
  }

  private MethodHandleDesc addLambda(MemberRefEntry target, MethodTypeDesc signature) {
    String source = method.methodName().stringValue().replaceAll("[<>]", "");
    String name = PREFIX + source + "$" + type.methods().indexOf(method) + "_" + count++;
    Opcode call =
        target instanceof InterfaceMethodRefEntry ? Opcode.INVOKEINTERFACE : Opcode.INVOKEVIRTUAL;
    out.withMethodBody(
        name,
        signature,
        ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC,
        body -> {
          ClassFiles.load(body.lineNumber(line), signature, 0);
          body.invoke(call, target).return_(TypeKind.from(signature.returnType()));
        });
    Kind kind = type.flags().has(AccessFlag.INTERFACE) ? Kind.INTERFACE_STATIC : Kind.STATIC;
    return MethodHandleDesc.ofMethod(kind, type.thisClass().asSymbol(), name, signature);
  }
}
