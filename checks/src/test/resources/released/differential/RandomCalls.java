import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.node.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;

/// A seeded sequence of calls on a few names. No result depends on a clock or on a log position.
final class RandomCalls {
  record Note(String text, int number) {}

  private static final List<String> NAMES = List.of("a", "a", "a", "b", "b", "a/b", "é ü", "");
  private static final List<String> TEXTS = List.of("", "x", "\"é\"\n");

  static void make(Node node, long seed, int count, String prefix) throws Exception {
    Random random = new Random(seed);
    for (int i = 0; i < count; i++) {
      String name = NAMES.get(random.nextInt(NAMES.size()));
      Note note = new Note(TEXTS.get(random.nextInt(TEXTS.size())), random.nextInt(3));
      Map<String, Callable<?>> calls = new LinkedHashMap<>();
      keys(calls, node.keyValues(), name, note);
      jobsAndMessages(calls, node, name, note);
      coordination(calls, node, name, note);
      crdts(calls, node.crdts(), name, note);
      String call = List.copyOf(calls.keySet()).get(random.nextInt(calls.size()));
      Program.record("%s-%05d-%s(%s)".formatted(prefix, i, call, name), calls.get(call));
    }
  }

  private static void keys(Map<String, Callable<?>> calls, TextKeyValues keys, String key, Note note) {
    calls.put("put", () -> { keys.put(key, note.text()); return keys.get(key); });
    calls.put("delete", () -> keys.delete(key));
    calls.put("list", () -> keys.list("a"));
    calls.put("putIfAbsent", () -> keys.putIfAbsent(key, note.text()));
    calls.put("compareAndSet", () -> keys.compareAndSet(key, note.text(), TEXTS.get(note.number())));
    calls.put("transact", () -> keys.transact(transaction -> {
      transaction.put("a", transaction.get(key).orElse(note.text()));
      return transaction.get("a");
    }));
  }

  private static void jobsAndMessages(Map<String, Callable<?>> calls, Node node, String name, Note note) {
    calls.put("enqueue", () -> node.queue(name, Note.class).put(note).get() > 0);
    calls.put("enqueueOnce", () -> node.queue(name, Note.class).put(note, JobOptions.DEFAULT.withId("id" + note.number())).get() > 0);
    calls.put("take", () -> {
      List<String> seen = new ArrayList<>();
      for (Job<Note> job : node.queue(name, Note.class).take(100, Program.LONG, Duration.ZERO).get()) {
        boolean settled = (note.number() == 0 ? job.giveBack() : job.ack()).get();
        seen.add(List.of(job.body(), job.attempt(), settled, job.extend(Program.LONG).get()).toString());
      }
      return seen.stream().sorted().toList();
    });
    calls.put("deleteJobs", () -> node.queue(name, Note.class).deleteAll().get());
    calls.put("publish", () -> node.durableTopic(name, Note.class).publish(note).get() > 0);
    calls.put("readTopic", () -> node.durableTopic(name, Note.class).read(0, Duration.ZERO).get().messages().stream()
        .map(each -> new String(each.bytes(), UTF_8)).toList());
    calls.put("request", () -> {
      try (Subscription _ = node.messages().on(Note.class, (asked, _) -> asked.text() + 6 / asked.number())) {
        return node.messages().request("n", note, String.class, Program.LONG).get();
      }
    });
  }

  private static void coordination(Map<String, Callable<?>> calls, Node node, String name, Note note) {
    calls.put("count", () -> node.locks().counter(name).add(note.number() - 1));
    calls.put("lock", () -> {
      try (var grant = node.locks().lock(name).acquire(Program.LONG)) {
        return grant.held();
      }
    });
    calls.put("configure", () -> {
      var before = node.configuration().get(name).map(each -> new String(each.value(), UTF_8));
      node.configuration().setting(name, Note.class, new Note("", 0)).set(note);
      return before;
    });
  }

  private static void crdts(Map<String, Callable<?>> calls, Crdts crdts, String name, Note note) {
    calls.put("increment", () -> crdts.counter(name).add(note.number()));
    calls.put("add", () -> { crdts.set("set").add(name); return crdts.set("set").elements(); });
    calls.put("remove", () -> { crdts.set("set").remove(name); return crdts.set("set").size(); });
    calls.put("putEntry", () -> {
      crdts.map("map", Note.class).put(name, note);
      return crdts.map("map", Note.class).entries();
    });
    calls.put("readAsNumber", () -> crdts.map("map", Integer.class).get(name));
  }
}
