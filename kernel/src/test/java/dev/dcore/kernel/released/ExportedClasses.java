package dev.dcore.kernel.released;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the classes in a module's unqualified exports. A jar without a module descriptor, such as
/// `adapters`, exports all its packages.
public final class ExportedClasses {
  private static final String SUFFIX = ".class";

  private ExportedClasses() {}

  /// @param module a jar, or a directory of classes
  public static List<Class<?>> of(Path module, ClassLoader loader)
      throws IOException, ClassNotFoundException {
    if (!Files.isDirectory(module)) {
      try (FileSystem jar = FileSystems.newFileSystem(module)) {
        return of(jar.getPath("/"), loader);
      }
    }
    Predicate<String> isExported = exports(module.resolve("module-info.class"));
    List<Class<?>> classes = new ArrayList<>();
    try (Stream<Path> files = Files.walk(module)) {
      for (String file : files.map(each -> module.relativize(each).toString()).toList()) {
        // The hyphen check excludes module-info, package-info and META-INF.
        if (file.endsWith(SUFFIX) && !file.contains("-")) {
          String name =
              file.substring(0, file.length() - SUFFIX.length())
                  .replace(module.getFileSystem().getSeparator(), ".");
          if (isExported.test(name.substring(0, name.lastIndexOf('.')))) {
            classes.add(Class.forName(name, false, loader));
          }
        }
      }
    }
    return classes;
  }

  private static Predicate<String> exports(Path descriptor) throws IOException {
    if (!Files.exists(descriptor)) {
      return _ -> true;
    }
    List<String> packages =
        ModuleDescriptor.read(ByteBuffer.wrap(Files.readAllBytes(descriptor))).exports().stream()
            .filter(each -> !each.isQualified())
            .map(ModuleDescriptor.Exports::source)
            .toList();
    return packages::contains;
  }
}
