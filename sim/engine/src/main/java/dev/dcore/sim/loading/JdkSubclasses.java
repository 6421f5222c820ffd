package dev.dcore.sim.loading;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Recognizes a program's subclasses of the JDK's collections and formats, such as the usual LRU
/// cache. All class names are in the JVM's internal form.
final class JdkSubclasses {
  private JdkSubclasses() {}

  /// Whether the class extends such a JDK class, and overrides none of its public methods. Those
  /// methods are then exactly as thread-safe as the JDK's.
  static boolean isPlain(String type, Outlines outlines) {
    Set<String> inherited = publicMethodsOf(outlines.base(type));
    return !inherited.isEmpty() && outlines.methodsOf(type).stream().noneMatch(inherited::contains);
  }

  /// Whether the type is such a subclass, and the JDK class has a public method of this name.
  static boolean inherits(String type, String method, Outlines outlines) {
    return !type.startsWith("java") && publicMethodsOf(outlines.base(type)).contains(method);
  }

  /// Omits what any class may override, and is empty for a class that the detector does not check.
  private static Set<String> publicMethodsOf(String jdkClass) {
    Set<String> names = new TreeSet<>();
    try {
      if (AccessProbes.isReceiver(jdkClass)) {
        for (Method each : Class.forName(jdkClass.replace('/', '.'), false, null).getMethods()) {
          if (!Modifier.isStatic(each.getModifiers())) {
            names.add(each.getName());
          }
        }
      }
    } catch (ClassNotFoundException _) {
      // The JVM reports the missing superclass.
    }
    names.removeAll(List.of("equals", "hashCode", "toString", "clone"));
    return names;
  }
}
