package dev.dcore.sim.threads.patching;

import dev.dcore.sim.threads.agent.ClassFiles;
import java.lang.classfile.ClassFile;
import java.util.Optional;

/// Looks up classes and methods in the running JDK, by the names that a [Patch] uses.
public final class JdkMethods {
  private JdkMethods() {}

  static String classOf(String member) {
    return member.substring(0, member.indexOf('.'));
  }

  /// Loads the class, if it exists, without initializing it.
  static Optional<Class<?>> load(String name) {
    try {
      return Optional.of(
          Class.forName(name.replace('/', '.'), false, ClassLoader.getPlatformClassLoader()));
    } catch (ClassNotFoundException _) {
      return Optional.empty();
    }
  }

  /// Whether a method has this prefix. It reads the class file, because reflection would cache the
  /// methods before a hook can sort them.
  public static boolean exists(String prefix) {
    String type = classOf(prefix);
    return load(type).flatMap(each -> Optional.ofNullable(ClassFiles.read(each))).stream()
        .flatMap(file -> ClassFile.of().parse(file).methods().stream())
        .anyMatch(
            each ->
                PatchedMethod.key(type, each.methodName(), each.methodType()).startsWith(prefix));
  }

  /// Returns the first of the target's alternatives that exists, or else the last.
  static String choose(String target) {
    String[] alternatives = target.split(Patch.OR, -1);
    int chosen = 0;
    while (chosen < alternatives.length - 1 && !exists(alternatives[chosen])) {
      chosen++;
    }
    return alternatives[chosen];
  }
}
