package dev.dcore.testbed.maven;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;

/// A build step that copies the licences and notices of the archive's jars into a directory for
/// each jar. It runs from source, so it uses only the JDK.
final class JarLicenses {
  private JarLicenses() {}

  /// @param arguments the directory of the jars, and the directory that receives the texts
  public static void main(String[] arguments) throws IOException {
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(arguments[0]), "*.jar")) {
      for (Path jar : jars) {
        copy(jar, Path.of(arguments[1], jar.getFileName().toString().replace(".jar", "")));
      }
    }
  }

  private static void copy(Path jar, Path target) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(jar);
        DirectoryStream<Path> texts =
            Files.newDirectoryStream(zip.getPath("META-INF"), "*{LICENSE,NOTICE}*")) {
      for (Path text : texts) {
        Files.copy(text, Files.createDirectories(target).resolve(text.getFileName().toString()));
      }
    }
  }
}
