package dev.dcore.cli.sim.source;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.AccessFlag;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/// Scans a protocol's bytecode for likely sources of nondeterminism.
final class Suspects {
  /// Any use of one of these classes is reported.
  private static final Set<String> TYPES =
      Set.of("HashMap", "HashSet", "IdentityHashMap", "ThreadLocalRandom", "Random", "Thread");

  private static final Set<String> METHODS =
      Set.of(
          "System.nanoTime",
          "System.currentTimeMillis",
          "System.identityHashCode",
          "Instant.now",
          "Math.random",
          "UUID.randomUUID",
          "Object.hashCode",
          "Set.of",
          "Set.copyOf",
          "Map.of",
          "Map.copyOf",
          "Map.ofEntries",
          "Collectors.toSet",
          "Collectors.toMap",
          "Collectors.groupingBy");

  private Suspects() {}

  /// Returns a message for the user. It lists the likely sources of nondeterminism in these class
  /// files, if there are any, and then the usual causes.
  static String describe(Collection<byte[]> classes) {
    Set<String> found = find(classes);
    String commonCauses =
        "Usual causes are clocks, random numbers and threads that bypass the Host API; static"
            + " fields; and the iteration order of HashMap, HashSet, Map.of and Set.of.";
    return found.isEmpty()
        ? commonCauses
        : "The file uses " + String.join(", ", found) + ". " + commonCauses;
  }

  /// Returns the suspicious classes, methods and mutable static fields that these class files use.
  static Set<String> find(Collection<byte[]> classes) {
    Set<String> found = new TreeSet<>();
    for (byte[] each : classes) {
      ClassModel type = ClassFile.of().parse(each);
      for (PoolEntry entry : type.constantPool()) {
        if (entry instanceof MemberRefEntry member) {
          String owner = member.owner().asInternalName().replaceFirst(".*/", "");
          String method = owner + "." + member.name().stringValue();
          if (TYPES.contains(owner)) {
            found.add(owner);
          } else if (METHODS.contains(method)) {
            found.add(method);
          }
        }
      }
      for (FieldModel field : type.fields()) {
        if (field.flags().has(AccessFlag.STATIC)
            && !field.flags().has(AccessFlag.FINAL)
            && !field.flags().has(AccessFlag.SYNTHETIC)) {
          found.add("the static field " + field.fieldName().stringValue());
        }
      }
    }
    return found;
  }
}
