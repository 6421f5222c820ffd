package dev.dcore.sim.loading;

import dev.dcore.sim.threads.races.Detector;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Recognizes a program's subclasses of the JDK's collections and formats, such as the usual LRU
/// cache.
final class JdkSubclasses {
  private JdkSubclasses() {}

  /// If the class extends such a JDK class, tells the detector whether it overrides any of its
  /// public methods. If not, those are exactly as thread-safe as the JDK's.
  static void register(String className, Outlines outlines) {
    String type = className.replace('.', '/');
    Set<String> inherited = publicMethodsOf(outlines.base(type));
    if (!inherited.isEmpty()) {
      Detector.addSubclass(
          className, outlines.methodsOf(type).stream().noneMatch(inherited::contains));
    }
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
