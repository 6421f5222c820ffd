package dev.dcore.sim.mutants;

import java.util.List;

/// Classic bugs in write-ahead logs, as one-line mutations of our code.
final class LogMutants {
  private static final String HOME = "kernel/src/main/java/dev/dcore/kernel/internal/storage/log/";
  private static final String LOG = HOME + "Log.java";
  private static final String COMMIT = HOME + "GroupCommit.java";
  private static final String HEADER = HOME + "BatchHeader.java";
  private static final String REWRITE = HOME + "TailRewrite.java";
  private static final String RECOVERY = HOME + "LogRecovery.java";
  private static final String PREALLOCATOR = HOME + "SegmentPreallocator.java";

  static final Mutant ACKNOWLEDGED_BEFORE_THE_SYNC =
      new Mutant(
          "acknowledged-before-the-sync",
          LOG,
          "long through = config.policy().acknowledgesSynced() ? batches.synced() :"
              + " batches.written();",
          "long through = batches.written();",
          3);

  static final List<Mutant> ALL =
      List.of(
          ACKNOWLEDGED_BEFORE_THE_SYNC,
          new Mutant(
              "sync-counts-for-later-writes",
              COMMIT,
              "synced = syncCovers;",
              "synced = submitted;",
              4),
          new Mutant(
              "failed-sync-is-tried-again",
              LOG,
              "poison(reason);",
              """
              if (part == Operations.Part.SYNC) {
                operations.submit(part, new DiskOperation.Sync(batches.tail().file()));
              } else {
                poison(reason);
              }\
              """,
              5),
          new Mutant(
              "failed-operation-counts-as-done",
              LOG,
              "if (event instanceof DiskEvent.Failed(long _, String reason, boolean _)) {",
              "if (event instanceof DiskEvent.Failed(long _, String reason, boolean _) &&"
                  + " reason.isEmpty()) {",
              3),
          new Mutant(
              "name-of-new-segment-is-not-synced",
              PREALLOCATOR,
              "submit(new DiskOperation.SyncDirectory(config.directory()));",
              "submit(new DiskOperation.Sync(file()));",
              3),
          new Mutant(
              "directory-of-log-is-not-synced",
              REWRITE,
              "submit(new DiskOperation.SyncDirectory(\"\"));",
              "submit(new DiskOperation.Sync(file));",
              3),
          new Mutant(
              "segment-begins-before-its-header-is-synced",
              LOG,
              "operations.submit(Operations.Part.ROTATION, new DiskOperation.Sync(segment.file()));",
              "onHeader();",
              30),
          new Mutant(
              "segment-has-no-seal",
              COMMIT,
              "submitForSync(Seal.of(tail, segment.ordinal(), allocator));",
              "",
              4),
          new Mutant(
              "seal-counts-as-the-sync-of-what-follows",
              COMMIT,
              "if (syncOperationsPending > 0 || !syncing) {",
              "if (!syncing) {",
              3),
          new Mutant(
              "unwritten-segment-grows-with-its-batches",
              PREALLOCATOR,
              "submit(new DiskOperation.Allocate(file(), reserved));",
              "submit(new DiskOperation.Allocate(file(), SegmentHeader.BYTES));",
              3),
          new Mutant(
              "zeros-begin-at-a-sector-boundary",
              HOME + "ZeroFill.java",
              "return new DiskOperation.Write(tail.file(), tail.end(), zeros.slice(0, length));",
              "return new DiskOperation.Write(tail.file(), tail.end() & -512, zeros.slice(0, length));",
              50),
          new Mutant(
              "damaged-middle-is-cut-as-if-a-tail",
              RECOVERY,
              "if (last() < durable || scan().fileWasTruncated()) {",
              "if (scan().fileWasTruncated()) {",
              1),
          new Mutant(
              "checksum-misses-the-header",
              HEADER,
              "crc.update(from.slice(at + COVERED_OFFSET, BYTES - COVERED_OFFSET));",
              "crc.update(from.slice(at + COVERED_OFFSET, 8));",
              1),
          new Mutant(
              "checksum-misses-the-records",
              HEADER,
              "boolean matches = (int) crc.getValue() == bodyChecksum;",
              "boolean matches = true;",
              1),
          new Mutant(
              "damage-counts-as-a-write-that-was-cut-off",
              HEADER,
              "if (from.getLong(at + end - 8) == 0) {",
              "if (end > 0) {",
              1),
          new Mutant(
              "mark-promises-what-is-not-synced", COMMIT, "synced,", "batch.lastSequence(),", 1),
          new Mutant(
              "recovery-does-not-repeat-what-may-be-unsynced",
              REWRITE,
              "return recovery.last() > recovery.durable();",
              "return false;",
              1),
          new Mutant(
              "recovery-counts-before-it-is-synced",
              REWRITE,
              "stage = Stage.SYNCING;",
              "stage = Stage.ENDED; if (ended()) { return; }",
              14),
          new Mutant(
              "recovery-forgets-truncated-suffixes",
              RECOVERY,
              "streams.truncateSuffix(stream, runs.first(run));",
              "streams.knows(stream);",
              5),
          new Mutant(
              "corruption-is-reported-in-the-wrong-file",
              HOME + "SegmentScan.java",
              "return new LogEffect.Corrupt(file(), position, nextSequence, reason());",
              "return new LogEffect.Corrupt(\"wal/another.log\", position, nextSequence, reason());",
              53));

  private LogMutants() {}
}
