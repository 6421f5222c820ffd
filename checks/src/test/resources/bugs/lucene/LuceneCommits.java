// release: org.apache.lucene:lucene-core:10.6.1
// options: --faults disk-failures
//
// finding: lucene-1
// seed:    67
// fails:   CorruptIndexException: codec header mismatch: actual header=0
// real:    RealFailedSync.java
// prints:  after commit, the index is corrupt.*after rollback, the index opens

import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.TieredMergePolicy;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.NIOFSDirectory;
import org.apache.lucene.util.BytesRef;

/// A commit has exactly the changes up to its sequence number, and survives every fault. No reader
/// sees a document twice, and every call returns, even if the writer is closed meanwhile.
class LuceneCommits {
  public static void main(String[] arguments) throws Exception {
    Simulated.share("commits", new TreeMap<Long, Map<String, Long>>());
    SimulatedMachine app = Simulated.machine("app").start(App.class, "2");
    Simulated.faults(Duration.ofSeconds(6));
    Thread.sleep(6_000);
    Simulated.heal();
    app.awaitExit();
    app.losePower();
    app.start(App.class, "0").awaitExit();
  }

  static class App {
    /// The content of each acknowledged commit, by generation.
    @SuppressWarnings("unchecked") // The test shares a map of this type.
    static final NavigableMap<Long, Map<String, Long>> COMMITS =
        Simulated.shared("commits", NavigableMap.class);

    final NavigableMap<Long, Consumer<Map<String, Long>>> changes = new ConcurrentSkipListMap<>();
    final Map<Long, Map<String, Long>> committedBySequence = new TreeMap<>();
    /// The IDs of failed changes, which may or may not have taken effect.
    final Set<String> uncertain = ConcurrentHashMap.newKeySet();
    final Directory directory;
    final IndexWriter writer;
    volatile boolean closed;

    interface Step {
      void run() throws IOException;
    }

    App(Directory directory) throws IOException {
      this.directory = directory;
      IndexWriterConfig settings =
          new IndexWriterConfig()
              .setMaxBufferedDocs(2 + below(6))
              .setUseCompoundFile(below(4) == 0)
              .setMergePolicy(new TieredMergePolicy().setSegmentsPerTier(2 + below(3)));
      writer = new IndexWriter(directory, settings);
    }

    public static void main(String[] arguments) throws Exception {
      try (Directory directory = new NIOFSDirectory(Path.of("/data/index"))) {
        Map<String, Long> content = lastCommit(directory);
        for (int i = Integer.parseInt(arguments[0]); i > 0; i--) {
          new App(directory).run(content);
          content = lastCommit(directory);
        }
      }
    }

    void run(Map<String, Long> initial) throws Exception {
      List<Thread> threads = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        threads.add(repeat("indexer-" + i, 3, this::change));
      }
      threads.add(repeat("committer", 8, this::commit));
      threads.add(repeat("searcher", 8, this::refreshOrMerge));
      Thread.sleep(100 * (10 + below(20)));
      attempt(below(2) == 0 ? writer::close : writer::rollback);
      closed = true;
      for (Thread thread : threads) {
        thread.join();
      }
      attempt(writer::rollback);
      committedBySequence.forEach(
          (sequence, content) -> {
            Map<String, Long> expected = new TreeMap<>(initial);
            changes.headMap(sequence, true).values().forEach(change -> change.accept(expected));
            expected.keySet().removeAll(uncertain);
            content.keySet().removeAll(uncertain);
            IO.println("commit " + sequence + " has " + content + ", expected " + expected);
            assert content.equals(expected) : "a commit differs from the changes before it";
          });
    }

    Thread repeat(String name, int pauseTenths, Step step) {
      Runnable loop =
          () -> {
            try {
              for (int i = 0; i < 20 && !closed; i++) {
                attempt(step);
                Thread.sleep(100 * below(pauseTenths + 1));
              }
            } catch (InterruptedException e) {
              throw new AssertionError(e);
            }
          };
      return Thread.ofPlatform().name(name).start(loop);
    }

    void change() throws IOException {
      String id = "d" + below(10);
      Term term = new Term("id", id);
      long value = below(1_000_000);
      // A full disk still takes up to 64 KiB, which an index of tiny documents never needs.
      byte[] body = new byte[below(16_000)];
      new SplittableRandom(value).nextBytes(body);
      List<Field> document =
          List.of(
              new StringField("id", id, Field.Store.YES),
              new NumericDocValuesField("v", value),
              new BinaryDocValuesField("body", new BytesRef(body)));
      if (!writer.isOpen()) {
        return;
      }
      try {
        switch (below(10)) {
          case 0 -> changes.put(writer.deleteDocuments(term), it -> it.remove(id));
          case 1 -> changes.put(writer.deleteDocuments(new TermQuery(term)), it -> it.remove(id));
          case 2, 3, 4 ->
              changes.put(
                  writer.updateNumericDocValue(term, "v", value), it -> it.replace(id, value));
          default -> changes.put(writer.updateDocument(term, document), it -> it.put(id, value));
        }
      } catch (IOException | RuntimeException e) {
        uncertain.add(id);
        throw e;
      }
    }

    void commit() throws IOException {
      long sequence = writer.commit();
      Map<String, Long> content;
      long generation;
      try (DirectoryReader reader = DirectoryReader.open(directory)) {
        content = read(reader);
        generation = reader.getIndexCommit().getGeneration();
      }
      // Closing commits too, so the reader may otherwise have seen a later commit.
      if (writer.isOpen() && sequence >= 0) {
        COMMITS.put(generation, new TreeMap<>(content));
        committedBySequence.put(sequence, content);
      }
    }

    void refreshOrMerge() throws IOException {
      switch (below(6)) {
        case 0 -> writer.forceMerge(1);
        case 1 -> writer.forceMergeDeletes();
        default -> {
          try (DirectoryReader reader = DirectoryReader.open(writer)) {
            read(reader);
          }
        }
      }
    }

    static Map<String, Long> lastCommit(Directory directory) throws IOException {
      if (COMMITS.isEmpty() && !DirectoryReader.indexExists(directory)) {
        return new TreeMap<>();
      }
      try (DirectoryReader reader = DirectoryReader.open(directory)) {
        long generation = reader.getIndexCommit().getGeneration();
        Map<String, Long> content = read(reader);
        assert COMMITS.higherKey(generation) == null : "a commit is lost";
        assert COMMITS.getOrDefault(generation, content).equals(content) : "a commit has changed";
        for (LeafReaderContext leaf : reader.leaves()) {
          leaf.reader().checkIntegrity();
        }
        return content;
      }
    }

    static Map<String, Long> read(DirectoryReader reader) throws IOException {
      Map<String, Long> content = new TreeMap<>();
      for (LeafReaderContext context : reader.leaves()) {
        LeafReader leaf = context.reader();
        NumericDocValues values = leaf.getNumericDocValues("v");
        for (int doc = 0; doc < leaf.maxDoc(); doc++) {
          if (leaf.getLiveDocs() == null || leaf.getLiveDocs().get(doc)) {
            assert values.advanceExact(doc) : "a document has lost its value";
            String id = leaf.storedFields().document(doc).get("id");
            assert content.put(id, values.longValue()) == null : "a reader sees a document twice";
          }
        }
      }
      return content;
    }

    static void attempt(Step step) {
      try {
        step.run();
      } catch (IOException | RuntimeException e) {
        IO.println(Thread.currentThread().getName() + " fails: " + e);
      }
    }

    static int below(int bound) {
      return ThreadLocalRandom.current().nextInt(bound);
    }
  }
}
