package dev.dcore.sim.mutants;

import java.util.List;

/// Classic bugs in checkpoints and stores, as one-line mutations of our code.
final class StoreMutants {
  private static final String KERNEL = "kernel/src/main/java/dev/dcore/kernel/";
  private static final String CHECKPOINTS = KERNEL + "internal/storage/checkpoint/Checkpoints.java";
  private static final String WRITING =
      KERNEL + "internal/storage/checkpoint/CheckpointWriter.java";
  private static final String MEMORY = KERNEL + "persistence/state/MemoryBytes.java";
  private static final String DEADLINES = KERNEL + "internal/store/LeaseDeadlines.java";
  private static final String LOG = KERNEL + "internal/replica/GroupLog.java";

  static final List<Mutant> ALL =
      List.of(
          new Mutant(
              "checkpoint-gets-its-name-before-it-is-synced",
              WRITING,
              "case DRAFT -> submit(Stage.SYNC_DRAFT, new DiskOperation.Sync(draft.path()));",
              "case DRAFT -> submit(Stage.SYNC_NAMES, new"
                  + " DiskOperation.SyncDirectory(CheckpointName.DIRECTORY));",
              2),
          new Mutant(
              "chunks-of-a-checkpoint-are-not-synced",
              WRITING,
              "if (syncedOffset < offset) {",
              "if (syncedOffset > offset) {",
              3),
          new Mutant(
              "name-of-a-checkpoint-is-not-synced",
              WRITING,
              "case SYNC_ROOT -> submit(Stage.RENAME, new DiskOperation.Rename(draft.path(),"
                  + " name.path()));",
              "case SYNC_ROOT -> submit(Stage.SYNC_DIRECTORY, new DiskOperation.Rename(draft.path(),"
                  + " name.path()));",
              1),
          new Mutant(
              "log-goes-as-far-as-the-newest-checkpoint",
              CHECKPOINTS,
              "retained.size() < CheckpointConfig.KEPT_MIN ? 0 : retained.getLast().manifest().index(),",
              "manifest.index(),",
              1),
          new Mutant(
              "checkpoint-shares-chunks-with-the-one-before",
              CHECKPOINTS,
              "DirtyChunks base = retained.size() < 2 ? null : retained.get(1);",
              "DirtyChunks base = retained.isEmpty() ? null : retained.getFirst();",
              59),
          new Mutant(
              "checkpoint-forgets-what-changed-since-its-base",
              CHECKPOINTS,
              "retained.get(i).mark(key);",
              "retained.getFirst().mark(key);",
              38),
          new Mutant(
              "what-changes-during-a-checkpoint-is-forgotten",
              CHECKPOINTS,
              "dirty.mark(key);",
              "Invariant.check(key.length > 0, \"a key\");",
              2),
          new Mutant(
              "snapshot-sees-later-writes",
              MEMORY,
              "Arrays.setAll(roots, at -> trees[at].freeze());",
              "Arrays.setAll(roots, at -> trees[at].root());",
              4),
          new Mutant(
              "time-to-live-is-over-too-early",
              DEADLINES,
              "return nanos >= Companion.NEVER - nowNanos ? Companion.NEVER : nowNanos + nanos;",
              "return nowNanos + nanos / 2;",
              2),
          new Mutant(
              "write-is-answered-before-the-log-has-it",
              LOG,
              "while (!unsyncedEntries.isEmpty() && unsyncedEntries.getFirst().sequence() <="
                  + " through) {",
              "while (!unsyncedEntries.isEmpty()) {",
              1));

  private StoreMutants() {}
}
