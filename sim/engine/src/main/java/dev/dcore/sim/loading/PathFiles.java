package dev.dcore.sim.loading;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.jar.JarFile;

/// Detects changes to the files of a class path, including the jars that its manifests add. A build
/// may replace them while the JVM runs, as under `sim run --watch`.
final class PathFiles {
  static final PathFiles NONE = new PathFiles();

  /// Maps each file's URL to its version (modification time and size) when it was last opened.
  private static final Map<String, String> OPENED = new ConcurrentSkipListMap<>();

  private final Map<File, String> versions = new LinkedHashMap<>();

  private PathFiles() {}

  /// Records the current versions of the loader's files, and opens all jars right away. If a
  /// simulated process were the first to open a jar, the jar would keep a reference to that
  /// process's `jar:` URL handler.
  static PathFiles open(URLClassLoader finder) {
    PathFiles files = new PathFiles();
    List.of(finder.getURLs()).forEach(files::add);
    try {
      for (URL each : Collections.list(finder.findResources(JarFile.MANIFEST_NAME))) {
        if (each.openConnection() instanceof JarURLConnection jar) {
          files.add(jar.getJarFileURL());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }

  /// Records the file's current version. The URL is decoded by hand, because a URL from a manifest
  /// may not be a valid URI.
  private void add(URL url) {
    File file =
        new File(URLDecoder.decode(url.getFile().replace("+", "%2B"), StandardCharsets.UTF_8));
    String version = versionOf(file);
    versions.put(file, version);
    String previousVersion = OPENED.put(url.toString(), version);
    if (previousVersion != null && !previousVersion.equals(version)) {
      evict(url);
    }
  }

  /// Closes the JDK's cached `JarFile`. Otherwise `jar:` URLs would keep serving the old content.
  @SuppressWarnings("deprecation") // The replacement takes only valid URIs.
  private static void evict(URL file) {
    try {
      if (new URL("jar:" + file + "!/").openConnection() instanceof JarURLConnection jar) {
        jar.getJarFile().close();
      }
    } catch (IOException _) {
      // The file is not a jar, so the JDK has nothing cached for it.
    }
  }

  private static String versionOf(File file) {
    return file.lastModified() + " " + file.length();
  }

  boolean haveChanged() {
    return versions.entrySet().stream()
        .anyMatch(each -> !versionOf(each.getKey()).equals(each.getValue()));
  }

  List<Path> paths() {
    return versions.keySet().stream().map(File::toPath).toList();
  }
}
