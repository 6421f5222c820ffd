package dev.dcore.cli;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine;

/// A build step that copies picocli's jar in a form that the [StartUpCaches] can hold.
///
/// picocli is compiled for Java 5. Such class files have no stack maps, so the JVM leaves them and
/// their subtypes out of its caches, and every command would load and verify 180 classes. The copy
/// has the same instructions, with stack maps and a later version number. Its checksum differs from
/// the original's, so its file name does too.
final class CacheablePicocli {
  private static final String NOTICE =
      "Modified for distributed-core: the class files were converted to the format of Java 8.";

  private static final ClassFile FILES =
      ClassFile.of(
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(CommandLine.class.getClassLoader())
                  .cached()));

  private CacheablePicocli() {}

  /// @param arguments the directory that receives the copy
  static void main(String[] arguments) throws IOException, URISyntaxException {
    Path jar =
        Path.of(CommandLine.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path directory = Files.createDirectories(Path.of(arguments[0]));
    String original = jar.getFileName().toString();
    Path copy = directory.resolve(original.replaceFirst("[.]jar$", "-stackmaps.jar"));
    try (ZipInputStream in = new ZipInputStream(Files.newInputStream(jar));
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(copy))) {
      out.setComment(NOTICE);
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        byte[] bytes = in.readAllBytes();
        ZipEntry written = new ZipEntry(entry.getName());
        written.setTimeLocal(entry.getTimeLocal());
        out.putNextEntry(written);
        out.write(entry.getName().endsWith(".class") ? withStackMaps(bytes) : bytes);
      }
    }
  }

  private static byte[] withStackMaps(byte[] bytes) {
    ClassModel original = FILES.parse(bytes);
    if (original.majorVersion() >= ClassFile.JAVA_6_VERSION) {
      return bytes;
    }
    ClassFileVersion version = ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0);
    ClassTransform raiseVersion =
        (builder, part) -> builder.with(part instanceof ClassFileVersion ? version : part);
    // Stack maps are generated only for code that passes through a transform.
    return FILES.transformClass(
        original,
        ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL).andThen(raiseVersion));
  }
}
