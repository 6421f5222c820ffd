package dev.dcore.sim.mutants;

import java.util.List;

/// Mutants of watches and the etcd API. The `etcd` scenario must detect each one.
class EtcdMutantsTest extends ScenarioMutantsTest {
  private static final String STORE = "kernel/src/main/java/dev/dcore/kernel/";
  private static final String ETCD = "node/src/main/java/dev/dcore/node/internal/etcd/";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "resumes-a-watch-one-revision-late",
              STORE + "internal/store/watch/Watches.java",
              "? pages.after(ranges.groupOf(watcher), watcher.from() - 1)",
              "? pages.after(ranges.groupOf(watcher), watcher.from())",
              1),
          new Mutant(
              "reports-the-new-value-as-the-previous-one",
              STORE + "internal/store/watch/AppliedChanges.java",
              "Entry previous = state.entry(entry.key(), entry.position() - 1);",
              "Entry previous = state.entry(entry.key(), entry.position());",
              1),
          new Mutant(
              "starts-a-watch-before-an-acknowledged-write",
              STORE + "internal/store/watch/WatchFeeds.java",
              "long position = Math.max(revision(feed), join.notBefore());",
              "long position = revision(feed);",
              2),
          new Mutant(
              "reports-progress-before-the-start-of-a-watch",
              ETCD + "StreamWatches.java",
              "minRevision = Math.max(minRevision, watch.start);",
              "",
              2),
          new Mutant(
              "reports-progress-beyond-the-replica",
              ETCD + "StreamWatches.java",
              "out.accept(WatchResponse.progress(reached.revision(), watch.id));",
              "out.accept(WatchResponse.progress(reached.revision() + 1, watch.id));",
              1),
          new Mutant(
              "advances-the-revision-without-a-change",
              STORE + "store/StateHistory.java",
              "return view.lastChange();",
              "return view.position();",
              1),
          new Mutant(
              "answers-a-linearizable-read-from-the-local-replica",
              ETCD + "EtcdCalls.java",
              "ReadLevel level = range.serializable() ? ReadLevel.LOCAL : ReadLevel.FOLLOWER;",
              "ReadLevel level = ReadLevel.LOCAL;",
              1));

  EtcdMutantsTest() {
    super(MUTANTS, EtcdRun.class);
  }
}
