package dev.dcore.sim.files;

import java.io.File;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

/// Converts between the host's paths and the keys of a [FileTree]. A key is an absolute path
/// without its leading slash, and uses forward slashes on every operating system.
///
/// Windows has one root per drive. The tree's root corresponds to the drive of the working
/// directory, because Windows resolves a path such as `/data` against that drive. The key of a real
/// file on another drive includes the drive: `D:/data`.
///
/// This class is initialized eagerly, together with the hooks that intercept file access. Loading
/// it lazily would recurse: reading its class file runs those hooks, which need this class.
public final class Keys {
  static final boolean ON_WINDOWS = File.separatorChar != '/';
  private static final Path ROOT = Path.of("/");
  private static final Path WORKING_ROOT = ROOT.toAbsolutePath();

  /// Matches the start of a key on another Windows drive or on a network share.
  private static final Pattern OTHER_ROOT = Pattern.compile("[A-Z]:|/");

  private Keys() {}

  /// Returns the key of a real file. A relative path is resolved against the real working
  /// directory.
  static String ofReal(Path path) {
    Path absolute = path.toAbsolutePath();
    String key = withoutDrive(absolute);
    if (absolute.startsWith(WORKING_ROOT)) {
      return key;
    }
    String root = withForwardSlashes(String.valueOf(absolute.getRoot())).toUpperCase(Locale.ROOT);
    return key.isEmpty() ? root.substring(0, root.length() - 1) : root.concat(key);
  }

  /// Returns the path's key, ignoring any drive letter. A relative path is resolved against the
  /// tree's root.
  static String withoutDrive(Path path) {
    return withForwardSlashes(ROOT.resolve(withUnixRoot(path)).normalize().toString()).substring(1);
  }

  /// Replaces the path's root, if it has one, with `/`.
  static Path withUnixRoot(Path path) {
    Path root = path.getRoot();
    return root == null || root.equals(ROOT)
        ? path
        : ROOT.resolve(path.toString().substring(root.toString().length()));
  }

  /// Converts a key back to an absolute path.
  static String name(String key) {
    if (ON_WINDOWS && OTHER_ROOT.matcher(key).lookingAt()) {
      return key.endsWith(":") ? key.concat("/") : key;
    }
    return "/".concat(key);
  }

  /// Replaces the host's separator with slashes.
  static String withForwardSlashes(String path) {
    return path.replace(File.separatorChar, '/');
  }
}
