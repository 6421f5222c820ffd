import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.jackson.JacksonCodec;
import dev.dcore.kernel.errors.Coded;
import dev.dcore.node.*;
import java.io.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;

/// Runs on the jars of one version, and records each result under the key `WRITER STEP SUBJECT`. It
/// writes values and makes calls, and then continues on a copy of what each version has stored.
///
/// Arguments: a directory, the seed, the number of calls, and all versions up to this one.
public final class Program {
  static final Duration LONG = Duration.ofMinutes(5);
  private static final Codec JACKSON = JacksonCodec.create();
  private static final Properties RESULTS = new Properties();

  public static void main(String[] arguments) {
    System.setErr(System.out); // A failure shows the log.
    try {
      run(Path.of(arguments[0]), Long.parseLong(arguments[1]), Integer.parseInt(arguments[2]),
          List.of(arguments).subList(3, arguments.length));
      System.exit(0);
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private static void run(Path directory, long seed, int calls, List<String> versions) throws Exception {
    String self = versions.getLast();
    for (boolean jackson : List.of(false, true)) {
      List<Sample> samples = Samples.all().stream().filter(each -> each.jackson() == jackson).toList();
      Path home = directory.resolve(jackson ? "jackson" : "records");
      try (Node node = start(home.resolve(self), jackson)) {
        samples.forEach(each -> write(node, self, each));
        RandomCalls.make(node, seed, calls, self + " call " + home.getFileName());
      }
      for (String writer : versions) {
        Path copy = copy(home.resolve(writer), home.resolve(writer + "-in-" + self));
        try (Node node = start(copy, jackson)) {
          samples.forEach(each -> read(node, writer, each));
          RandomCalls.make(node, ~seed, calls, writer + " resume " + home.getFileName());
        }
      }
    }
    try (Writer out = Files.newBufferedWriter(directory.resolve(self + ".properties"))) {
      RESULTS.store(out, null);
    }
  }

  private static void write(Node node, String writer, Sample sample) {
    String name = sample.name();
    Class<Object> type = erased(sample.written());
    record(writer + " show " + name, () -> Sample.show(sample.value().get()));
    record(writer + " put " + name, () -> {
      node.crdts().map("values", type).put(name, sample.value().get());
      return stored(node, name);
    });
    record(writer + " enqueue " + name, () -> {
      node.queue(name, type).put(sample.value().get()).get();
      Job<Object> job = node.queue(name, type).take(1, LONG, LONG).get().getFirst();
      job.giveBack().get();
      return new String(job.bytes(), UTF_8);
    });
  }

  private static void read(Node node, String writer, Sample sample) {
    String name = sample.name();
    Class<Object> type = erased(sample.read());
    CrdtMap<Object> values = node.crdts().map("values", type);
    record(writer + " get " + name, () -> values.get(name).map(Sample::show).orElse("absent"));
    record(writer + " rewrite " + name, () -> {
      Optional<Object> value = values.get(name);
      if (value.isPresent()) {
        values.put(name, value.get());
      }
      return stored(node, name);
    });
    record(writer + " take " + name, () -> {
      var jobs = node.queue(name, type).take(1, LONG, Duration.ZERO).get();
      return jobs.isEmpty() ? "absent" : Sample.show(jobs.getFirst().body());
    });
  }

  private static String stored(Node node, String name) throws Exception {
    return node.crdts().map("values", byte[].class).get(name).map(json -> new String(json, UTF_8)).orElse("absent");
  }

  /// Records a failure by its class and code, because its wording may change.
  static void record(String key, Callable<?> call) {
    try {
      RESULTS.put(key, String.valueOf(call.call()));
    } catch (Exception e) {
      Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
      RESULTS.put(key, "refused: " + cause.getClass().getSimpleName() + (cause instanceof Coded coded ? " " + coded.code() : ""));
    }
  }

  private static Node start(Path data, boolean jackson) throws Exception {
    NodeBuilder builder = Node.builder().name("n").bind("127.0.0.1:0").dataDirectory(data).expect(1);
    return builder.codec(jackson ? JACKSON : Codec.JSON_RECORDS).start().awaitUp(LONG);
  }

  private static Path copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    return to;
  }

  @SuppressWarnings("unchecked")
  private static Class<Object> erased(Class<?> type) {
    return (Class<Object>) type;
  }
}
