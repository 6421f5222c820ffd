package dev.dcore.sim.loading;

import dev.dcore.sim.loading.OrderProbes.Detail;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.races.Offsets;
import dev.dcore.sim.threads.races.RaceOptions;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.reflect.AccessFlag;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Inserts the race detector's *probes*, which are calls of `RaceHooks`. Every class gets
/// [OrderProbes], and the user's own also get [AccessProbes]. This is the last rewriting of a
/// class, so it moves no preemption point, and no point separates a probe from its instruction.
public final class RaceProbes {
  /// A method of this size fits the class file limits even with a probe at every instruction.
  private static final int SAFE_CODE_BYTES = 2_000;

  private interface Pass {
    /// Returns the transform for a method, or null to leave it unchanged.
    @Nullable Probes of(ClassBuilder out, MethodModel method, CodeAttribute code);
  }

  private RaceProbes() {}

  /// Adds the probes to a class that belongs to a run.
  ///
  /// @param isOwn whether the class is the user's own code, to which [Preemptible] has already
  ///   applied [#withoutReferences]
  /// @param isChecked whether the class's own accesses are checked
  public static Resettable.Code add(
      String name, Resettable.Code code, Outlines outlines, boolean isOwn, boolean isChecked) {
    byte[] file = forOrder(code.bytes(), outlines, isChecked ? Detail.FIELDS : Detail.OBJECTS);
    if (isChecked && RaceOptions.ofJvm().isOn()) {
      JdkSubclasses.register(name, outlines);
      file = forAccesses(isOwn ? file : withoutReferences(file), outlines);
    }
    return new Resettable.Code(code.original(), file, code.plan(), code.isReusable());
  }

  /// Lets the calling thread's run name the packages of these checked classes, when it ends.
  public static void reportChecked(Supplier<Collection<String>> classNames) {
    Carrier carrier = Carrier.current();
    if (carrier != null && RaceOptions.ofJvm().isOn()) {
      carrier.checkedPackages.add(
          () -> classNames.get().stream().map(RaceProbes::packageOf).distinct().toList());
    }
  }

  /// Returns the first two names of the class's package, such as `com.example`.
  private static String packageOf(String type) {
    List<String> names = List.of(type.split("\\.", -1));
    return names.size() == 1
        ? "the default package"
        : String.join(".", names.subList(0, Math.min(2, names.size() - 1)));
  }

  static byte[] forOrder(byte[] file, Outlines outlines) {
    return forOrder(file, outlines, Detail.OBJECTS);
  }

  static byte[] forOrder(byte[] file, Outlines outlines, Detail detail) {
    ClassModel type = RaceOptions.ofJvm().isOn() ? parse(file) : null;
    if (type == null) {
      return file;
    }
    boolean usesFences = MemoryCalls.usesFences(type);
    BitSet members = OrderProbes.membersOf(type, outlines, detail);
    return !OrderProbes.mayBeNeeded(type, members)
        ? file
        : apply(
            file,
            type,
            (_, method, code) ->
                OrderProbes.mayBeNeeded(method, members)
                    ? new OrderProbes(method, code, outlines, members, detail, usesFences)
                    : null);
  }

  /// Whether [#forOrder] may change the class.
  static boolean synchronizes(byte[] file, Outlines outlines, Detail detail) {
    ClassModel type = parse(file);
    return type != null
        && OrderProbes.mayBeNeeded(type, OrderProbes.membersOf(type, outlines, detail));
  }

  static byte[] forAccesses(byte[] file, Outlines outlines) {
    ClassModel type = parse(file);
    if (type == null) {
      return file;
    }
    List<Offsets.Field> fields =
        type.fields().stream()
            .filter(field -> !field.flags().has(AccessFlag.FINAL))
            .map(
                field ->
                    new Offsets.Field(
                        field.fieldName().stringValue(),
                        field.flags().has(AccessFlag.STATIC),
                        field.flags().has(AccessFlag.VOLATILE)))
            .toList();
    if (!fields.isEmpty()) {
      Offsets.declare(type.thisClass().asInternalName().replace('/', '.'), fields);
    }
    boolean usesFences = MemoryCalls.usesFences(type);
    return apply(
        file, type, (_, method, code) -> new AccessProbes(method, code, outlines, usesFences));
  }

  /// Applies [MethodReferences] to a class.
  static byte[] withoutReferences(byte[] file) {
    ClassModel type = parse(file);
    return type != null
            && StreamSupport.stream(type.constantPool().spliterator(), false)
                .anyMatch(MethodReferences::isAccess)
        ? apply(file, type, MethodReferences::new)
        : file;
  }

  private static @Nullable ClassModel parse(byte[] file) {
    try {
      return Preemptible.FILES.parse(file);
    } catch (IllegalArgumentException _) {
      return null; // The JVM reports the malformed class.
    }
  }

  private static byte[] apply(byte[] file, ClassModel type, Pass pass) {
    for (int codeBytesMax : List.of(Integer.MAX_VALUE, SAFE_CODE_BYTES)) {
      try {
        return Preemptible.FILES.transformClass(
            type,
            (out, element) -> {
              Probes probes =
                  element instanceof MethodModel method
                          && method.code().orElse(null) instanceof CodeAttribute code
                          && code.codeLength() <= codeBytesMax
                      ? pass.of(out, method, code)
                      : null;
              if (probes != null) {
                out.transformMethod(probes.method, MethodTransform.transformingCode(probes));
              } else {
                out.with(element);
              }
            });
      } catch (IllegalArgumentException _) {
        // A method has become too long, so retry without the large methods.
      }
    }
    return file;
  }
}
