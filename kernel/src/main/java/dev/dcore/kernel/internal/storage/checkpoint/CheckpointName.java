package dev.dcore.kernel.internal.storage.checkpoint;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The name of a checkpoint file, `checkpoint/ORDINAL.KIND`. A checkpoint exists exactly when its
/// `.manifest` file does.
///
/// @param ordinal the number of the checkpoint that wrote the file
record CheckpointName(long ordinal, Kind kind) {
  static final String DIRECTORY = "checkpoint";

  enum Kind {
    /// Keys and values, in chunks.
    DATA(".data"),
    /// The list of the chunks that make up the state.
    MANIFEST(".manifest"),
    /// A manifest before its atomic rename. Recovery ignores it.
    DRAFT(".draft");

    final String suffix;

    Kind(String suffix) {
      this.suffix = suffix;
    }
  }

  String path() {
    return String.format(Locale.ROOT, "%s/%010d%s", DIRECTORY, ordinal, kind.suffix);
  }

  /// Parses a file name. Returns null if it is not the name of a checkpoint file.
  static @Nullable CheckpointName parse(String name) {
    for (Kind kind : Kind.values()) {
      if (name.endsWith(kind.suffix)) {
        String number = name.substring(0, name.length() - kind.suffix.length());
        return number.matches("[0-9]{1,18}")
            ? new CheckpointName(Long.parseLong(number), kind)
            : null;
      }
    }
    return null;
  }
}
