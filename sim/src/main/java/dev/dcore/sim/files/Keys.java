package dev.dcore.sim.files;

import java.io.File;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

/// Converts between this system's paths and the keys of a [FileTree], which have slashes on every
/// system.
///
/// Windows has several roots. That of the working directory is the tree's root, since `/data` means
/// a directory there. The key of a real file below another root begins with that root: `D:/data`.
///
/// Class loaders come here, so it is initialized with the hooks.
public final class Keys {
  static final boolean ON_WINDOWS = File.separatorChar != '/';
  private static final Path ROOT = Path.of("/");
  private static final Path WORKING_ROOT = ROOT.toAbsolutePath();
  private static final Pattern OTHER_ROOT = Pattern.compile("[A-Z]:|/");

  private Keys() {}

  /// Of a real file; a relative path begins at the real working directory.
  static String ofReal(Path path) {
    Path absolute = path.toAbsolutePath();
    String key = withoutDrive(absolute);
    if (absolute.startsWith(WORKING_ROOT)) {
      return key;
    }
    String root = text(String.valueOf(absolute.getRoot())).toUpperCase(Locale.ROOT);
    return key.isEmpty() ? root.substring(0, root.length() - 1) : root.concat(key);
  }

  /// In a tree that has only one root, which is also its working directory.
  static String withoutDrive(Path path) {
    return text(ROOT.resolve(onOneRoot(path)).normalize().toString()).substring(1);
  }

  /// The same names below `/`, if the path has any root.
  static Path onOneRoot(Path path) {
    Path root = path.getRoot();
    return root == null || root.equals(ROOT)
        ? path
        : ROOT.resolve(path.toString().substring(root.toString().length()));
  }

  /// The absolute name of a key's file.
  static String name(String key) {
    if (ON_WINDOWS && OTHER_ROOT.matcher(key).lookingAt()) {
      return key.endsWith(":") ? key.concat("/") : key;
    }
    return "/".concat(key);
  }

  /// With slashes for this system's separator.
  static String text(String path) {
    return path.replace(File.separatorChar, '/');
  }
}
