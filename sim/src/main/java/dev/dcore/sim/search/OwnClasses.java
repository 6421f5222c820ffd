package dev.dcore.sim.search;

import dev.dcore.sim.check.NotCheckable;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Finds the classes that make up a protocol, whose static fields may hold its state. No object
/// refers to those fields, so they are found by following the names in class files.
final class OwnClasses {
  private OwnClasses() {}

  /// Returns the outermost class around this one, and the classes that it uses, directly or not, in
  /// its package or below. Libraries are left out: other threads may be using their static fields.
  static List<Class<?>> around(Class<?> type) {
    Class<?> outermost = type.getNestHost();
    List<Class<?>> found = new ArrayList<>(List.of(outermost.getNestMembers()));
    Set<String> seen = new TreeSet<>(found.stream().map(Class::getName).toList());
    String prefix = outermost.getPackageName().isEmpty() ? "" : outermost.getPackageName() + ".";
    for (int i = 0; i < found.size(); i++) {
      for (String name : namesIn(found.get(i))) {
        if (name.startsWith(prefix) && seen.add(name)) {
          try {
            Class<?> used = Class.forName(name, false, outermost.getClassLoader());
            if (used.getProtectionDomain().equals(outermost.getProtectionDomain())) {
              found.add(used);
            }
          } catch (ClassNotFoundException | LinkageError _) {
            // A class that cannot be loaded has no state.
          }
        }
      }
    }
    return found;
  }

  private static List<String> namesIn(Class<?> type) {
    List<String> names = new ArrayList<>();
    String file = "/" + type.getName().replace('.', '/') + ".class";
    try (InputStream in = type.getResourceAsStream(file)) {
      if (in != null) {
        for (PoolEntry entry : ClassFile.of().parse(in.readAllBytes()).constantPool()) {
          if (entry instanceof ClassEntry used && !used.asSymbol().isArray()) {
            names.add(used.asInternalName().replace('/', '.'));
          }
        }
      }
    } catch (IOException e) {
      throw new NotCheckable(type.getName() + " cannot be read: " + e);
    }
    return names;
  }
}
