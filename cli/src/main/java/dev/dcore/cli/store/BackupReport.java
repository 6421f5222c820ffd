package dev.dcore.cli.store;

import dev.dcore.cli.command.Output;
import dev.dcore.io.backup.BackupContents;
import dev.dcore.io.backup.BackupExtras;
import dev.dcore.node.admin.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// What `backup` and `restore` say about the parts of a backup besides the store.
record BackupReport(BackupContents contents) {
  /// Adds the fields to a command's answer.
  JsonObject addTo(JsonObject answer) {
    return answer
        .with("format", contents.version())
        .with("taken", contents.taken().map(Instant::toString).orElse(null))
        .with("replicatedObjects", contents.dataTypes().objects())
        .with("replicatedEntries", contents.dataTypes().entries())
        .with("grants", contents.grants())
        .with("revocations", contents.revocations())
        .with("lacks", contents.lacks());
  }

  /// Returns the parts that are not empty, such as "2 grants".
  List<String> parts() {
    List<String> parts = new ArrayList<>();
    add(parts, contents.dataTypes().objects(), "replicated object");
    add(parts, contents.grants(), "grant");
    add(parts, contents.revocations(), "revocation");
    return parts;
  }

  private static void add(List<String> parts, long number, String what) {
    if (number > 0) {
      parts.add(Output.count(number, what));
    }
  }

  /// Returns further lines for the output of `restore`, each after a line break.
  String restored(List<String> notes) {
    StringBuilder lines =
        new StringBuilder(
            parts().isEmpty() ? "" : "\nalso restored: " + String.join(", ", parts()));
    notes.forEach(note -> lines.append('\n').append(Output.shown(note)));
    return lines.toString();
  }

  /// Says on standard error what the backup lacks.
  void warn() {
    contents.lacks().forEach(each -> System.err.println("dcore: " + BackupExtras.note(each)));
  }
}
