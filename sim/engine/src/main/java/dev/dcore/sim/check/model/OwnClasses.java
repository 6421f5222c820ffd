package dev.dcore.sim.check.model;

import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.threads.agent.ClassFiles;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.net.URL;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Finds the classes that make up a user's code, by following the names in class files.
public final class OwnClasses {
  private OwnClasses() {}

  /// Returns the classes whose static fields may hold the state of `type`. The search starts at the
  /// top-level class that contains `type`, and follows references transitively within that class's
  /// package and its subpackages. Libraries are left out, because other threads may be using their
  /// static fields.
  public static List<Class<?>> around(Class<?> type) {
    Class<?> outermost = type.getNestHost();
    return follow(
        outermost,
        name -> isInPackageTreeOf(name, outermost),
        referenced -> sharesPackageTreeAndOrigin(referenced, outermost));
  }

  /// Like [#around], but also follows references into other packages, unless the class comes from a
  /// jar. Starting from a test, this finds the code under test but still no libraries.
  static List<Class<?>> reachedFrom(Class<?> type) {
    Class<?> outermost = type.getNestHost();
    return follow(
        outermost,
        name -> isInPackageTreeOf(name, outermost) || !name.startsWith("java."),
        referenced ->
            sharesPackageTreeAndOrigin(referenced, outermost) || isUserCodeOutsideJar(referenced));
  }

  private static boolean isInPackageTreeOf(String name, Class<?> outermost) {
    return outermost.getPackageName().isEmpty()
        || name.startsWith(outermost.getPackageName() + ".");
  }

  private static boolean sharesPackageTreeAndOrigin(Class<?> referenced, Class<?> outermost) {
    return isInPackageTreeOf(referenced.getName(), outermost)
        && referenced.getProtectionDomain().equals(outermost.getProtectionDomain());
  }

  /// Whether a class is user code outside a jar. dcore's own modules always count as libraries.
  private static boolean isUserCodeOutsideJar(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    URL location = source == null ? null : source.getLocation();
    return !Shape.isJdk(type)
        && !type.getName().startsWith("dev.dcore.")
        && (location == null
            || (location.getProtocol().equals("file") && location.getPath().endsWith("/")));
  }

  /// Collects the classes that `outermost` refers to, transitively.
  ///
  /// @param nameFilter a filter that is applied to a class's name before the class is loaded
  /// @param classFilter a filter that is applied to the loaded class
  private static List<Class<?>> follow(
      Class<?> outermost, Predicate<String> nameFilter, Predicate<Class<?>> classFilter) {
    List<Class<?>> found = new ArrayList<>(List.of(outermost.getNestMembers()));
    Set<String> seen = new TreeSet<>(found.stream().map(Class::getName).toList());
    for (int i = 0; i < found.size(); i++) {
      for (String name : file(found.get(i)).map(OwnClasses::namesIn).orElse(List.of())) {
        if (nameFilter.test(name) && seen.add(name)) {
          try {
            Class<?> referenced = Class.forName(name, false, outermost.getClassLoader());
            if (classFilter.test(referenced)) {
              found.add(referenced);
            }
          } catch (ClassNotFoundException | LinkageError _) {
            // A class that cannot be loaded has no state, and never runs.
          }
        }
      }
    }
    return found;
  }

  private static List<String> namesIn(ClassModel file) {
    List<String> names = new ArrayList<>();
    for (PoolEntry entry : file.constantPool()) {
      if (entry instanceof ClassEntry referenced && !referenced.asSymbol().isArray()) {
        names.add(referenced.asInternalName().replace('/', '.'));
      }
    }
    return names;
  }

  /// Parses the class file of a class. Returns empty for a generated class, which has no file.
  static Optional<ClassModel> file(Class<?> type) {
    try {
      return Optional.ofNullable(ClassFiles.read(type)).map(ClassFile.of()::parse);
    } catch (UncheckedIOException e) {
      throw new NotCheckable(type.getName() + " cannot be read: " + e.getCause());
    }
  }
}
