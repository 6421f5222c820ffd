package dev.dcore.cli.store;

import dev.dcore.cli.command.Output;
import dev.dcore.kernel.internal.storage.log.Inspection;
import dev.dcore.kernel.internal.storage.log.Inspection.SegmentFacts;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.persistence.log.Recovered.Truncated;
import dev.dcore.node.admin.JsonObject;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// Formats the result of inspecting a write-ahead log, as text or JSON, for `dcore wal`.
record LogText(Path directory, Inspection inspection) {
  /// Whether the directory holds no log, not even a damaged one.
  boolean isLogMissing() {
    return inspection.identity() == null && inspection.damage() == null;
  }

  boolean damaged() {
    return inspection.damage() != null;
  }

  String table() {
    StringBuilder text = new StringBuilder();
    LogIdentity identity = inspection.identity();
    text.append(
        identity == null
            ? "a log without an identity in " + directory + "\n"
            : "log " + id(identity) + cluster(identity) + " in " + directory + "\n");
    text.append(
        String.format(
            Locale.ROOT,
            "%-22s %20s %20s %12s %12s\n",
            "segment",
            "first",
            "last",
            "used",
            "bytes"));
    for (SegmentFacts segment : inspection.segments()) {
      if (followsDamage(segment)) {
        text.append(
            String.format(
                Locale.ROOT,
                "%-22s %20d %20s %12s %12d  not read, since it follows the damage\n",
                segment.file(),
                segment.firstSequence(),
                "-",
                "-",
                segment.bytes()));
        continue;
      }
      text.append(
          String.format(
              Locale.ROOT,
              "%-22s %20d %20d %12d %12d%s\n",
              segment.file(),
              segment.firstSequence(),
              segment.lastSequence(),
              segment.usedBytes(),
              segment.bytes(),
              segment.rewrittenThrough() < segment.firstSequence()
                  ? ""
                  : "  rewritten through " + segment.rewrittenThrough()));
    }
    for (String other : inspection.others()) {
      text.append(String.format(Locale.ROOT, "%-22s not part of the log\n", other));
    }
    if (!(inspection.damage() instanceof LogEffect.Corrupt)) {
      text.append("records ")
          .append(inspection.firstSequence())
          .append(" to ")
          .append(inspection.lastSequence())
          .append(", known to be synced through ")
          .append(inspection.durableThrough())
          .append('\n');
    }
    return text.append(verdict()).toString();
  }

  /// Returns whether the segment follows the damage. Such a segment was not read, so its last
  /// record is unknown.
  private boolean followsDamage(SegmentFacts segment) {
    return inspection.damage() instanceof LogEffect.Corrupt damage
        && segment.firstSequence() > damage.sequence();
  }

  /// Describes any damage and torn writes, or states that the log is intact.
  String verdict() {
    StringBuilder text = new StringBuilder();
    switch (inspection.damage()) {
      case null -> {}
      case LogEffect.Corrupt(String file, long offset, long sequence, String reason) ->
          text.append(formatLocation(file, offset))
              .append("damaged, from record ")
              .append(sequence)
              .append(" on: ")
              .append(reason)
              .append('\n');
      case LogEffect.Refused(String reason) -> text.append(reason).append('\n');
      case LogEffect other -> text.append(other).append('\n');
    }
    for (Truncated torn : inspection.truncated()) {
      text.append(formatLocation(torn.file(), torn.offset()))
          .append("torn end of ")
          .append(torn.bytes())
          .append(" bytes, from record ")
          .append(torn.sequence())
          .append(" on, never known to be synced: ")
          .append(torn.reason())
          .append('\n');
    }
    return text.isEmpty() ? describeIntact() : text.toString();
  }

  /// Returns the highest sequence number known to have been written. Damage may hide later records.
  long knownThrough() {
    return Math.max(inspection.lastSequence(), inspection.durableThrough());
  }

  /// Describes the result of `wal salvage`.
  ///
  /// @param copyInspection the inspection of the salvaged copy
  String salvaged(Path copy, Inspection copyInspection) {
    String summary =
        copy
            + " holds records "
            + copyInspection.firstSequence()
            + " to "
            + copyInspection.lastSequence();
    if (!damaged()) {
      return summary + "; the log was not damaged";
    }
    long next = copyInspection.lastSequence() + 1;
    boolean headLost =
        inspection.damage() instanceof LogEffect.Corrupt damage
            && damage.sequence() < copyInspection.firstSequence();
    return verdict()
        + summary
        + (headLost ? "; the earlier ones are lost" : "")
        + (knownThrough() >= next
            ? "; records " + next + " to " + knownThrough() + " and any later ones are lost"
            : "; any later ones are lost");
  }

  /// Describes an intact log. The unused space after the records is not checked.
  private String describeIntact() {
    long records = inspection.lastSequence() - inspection.firstSequence() + 1;
    return Output.count(records, "record")
        + " in "
        + Output.count(inspection.segments().size(), "segment")
        + ", all intact; unused space was not checked\n";
  }

  JsonObject json() {
    LogIdentity identity = inspection.identity();
    long last =
        inspection.damage() instanceof LogEffect.Corrupt damage
            ? damage.sequence() - 1
            : inspection.lastSequence();
    return new JsonObject()
        .with("log", identity == null ? null : id(identity))
        .with("cluster", identity == null ? null : identity.cluster())
        .with("firstSequence", inspection.firstSequence())
        .with("lastSequence", last)
        .with("durableThrough", inspection.durableThrough())
        .with("segments", inspection.segments().stream().map(this::json).toList())
        .with("others", inspection.others())
        .with(
            "torn",
            inspection.truncated().stream()
                .map(end -> problem(end.file(), end.offset(), end.sequence(), end.reason()))
                .toList())
        .with(
            "damage",
            switch (inspection.damage()) {
              case null -> null;
              case LogEffect.Corrupt(String file, long offset, long sequence, String reason) ->
                  problem(file, offset, sequence, reason);
              case LogEffect.Refused(String reason) -> Map.of("reason", reason);
              case LogEffect other -> Map.of("reason", other.toString());
            })
        .with("intact", inspection.intact());
  }

  private JsonObject json(SegmentFacts segment) {
    return new JsonObject()
        .with("file", segment.file())
        .with("firstSequence", segment.firstSequence())
        .with("lastSequence", followsDamage(segment) ? null : segment.lastSequence())
        .with("usedBytes", followsDamage(segment) ? null : segment.usedBytes())
        .with("bytes", segment.bytes())
        .with("rewrittenThrough", segment.rewrittenThrough());
  }

  private static Map<String, Object> problem(
      String file, long offset, long sequence, String reason) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("file", file);
    fields.put("offset", offset);
    fields.put("sequence", sequence);
    fields.put("reason", reason);
    return fields;
  }

  private String formatLocation(String file, long offset) {
    return directory.resolve(file) + ", offset " + offset + ": ";
  }

  private static String id(LogIdentity identity) {
    return String.format(Locale.ROOT, "%016x%016x", identity.high(), identity.low());
  }

  private static String cluster(LogIdentity identity) {
    return identity.cluster().isEmpty() ? "" : " of cluster " + identity.cluster();
  }
}
