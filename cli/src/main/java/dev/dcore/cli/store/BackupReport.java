package dev.dcore.cli.store;

import dev.dcore.cli.command.Output;
import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.io.internal.backup.BackupExtras;
import dev.dcore.kernel.internal.protocols.crdt.BackupCensus;
import dev.dcore.node.admin.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Describes the parts of a backup other than the store: CRDT data, access grants and revocations.
/// Used in the output of `backup` and `restore`.
record BackupReport(BackupContents contents) {
  /// Adds a summary of the backup to a command's JSON output.
  JsonObject addTo(JsonObject json) {
    return json.with("format", contents.version())
        .with("taken", contents.taken().map(Instant::toString).orElse(null))
        .with("replicatedObjects", contents.dataTypes().objects())
        .with("replicatedEntries", contents.dataTypes().entries())
        .with("sharedKeys", contents.dataTypes().sharedKeys())
        .with("grants", contents.grants())
        .with("revocations", contents.revocations())
        .with("lacks", contents.lacks());
  }

  /// Returns a description of each non-empty part of the backup, such as "2 grants".
  List<String> parts() {
    List<String> parts = describeCrdtData();
    add(parts, contents.grants(), "grant");
    add(parts, contents.revocations(), "revocation");
    return parts;
  }

  /// Describes the backup's CRDT data, which a restore merges into the existing data.
  private List<String> describeCrdtData() {
    BackupCensus data = contents.dataTypes();
    List<String> parts = new ArrayList<>();
    add(parts, data.sharedKeys(), "shared key");
    add(parts, data.services(), "service");
    add(parts, data.settings(), "setting");
    add(parts, data.userObjects(), "replicated object");
    return parts;
  }

  /// Returns the notes to print after a restore: `restoreNotes` and, if the backup has CRDT data,
  /// an explanation of how that data was merged.
  List<String> notes(List<String> restoreNotes) {
    List<String> notes = new ArrayList<>(restoreNotes);
    if (contents.dataTypes().isUsed()) {
      notes.addFirst(
          (describeCrdtData().isEmpty() ? "replicated data" : String.join(", ", describeCrdtData()))
              + ": merged, not rolled back, so later changes and deletions are preserved"
              + " if any member still has them");
      notes.add(
          "to return to the backup's values instead, stop all members, delete dcore-crdt-* from every member's data directory, restore again, and start the restored agent first");
    }
    return notes;
  }

  private static void add(List<String> parts, long number, String noun) {
    if (number > 0) {
      parts.add(Output.count(number, noun));
    }
  }

  /// Returns the text to append to the output of `restore`. Every line starts with a line break.
  String restoreSummary(List<String> notes) {
    List<String> restoredParts = parts();
    if (contents.hasOnlySharedKeys()) {
      restoredParts.removeAll(
          describeCrdtData()); // The note about the merge already lists these parts.
    }
    StringBuilder lines =
        new StringBuilder(
            restoredParts.isEmpty() ? "" : "\nalso restored: " + String.join(", ", restoredParts));
    notes(notes).forEach(note -> lines.append('\n').append(Output.shown(note)));
    return lines.toString();
  }

  /// Prints a warning to standard error for each part that is missing from the backup.
  void warn() {
    contents.lacks().forEach(each -> System.err.println("dcore: " + BackupExtras.note(each)));
  }
}
