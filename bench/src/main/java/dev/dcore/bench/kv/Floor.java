package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Contender;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs `bench/src/main/c/floor.c`, a program that only replicates and syncs. It is compiled and
/// started on first use, so that a missing compiler costs only its own rows.
final class Floor implements Contender, AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Dcore dcore;
  private final int inFlight;
  private @Nullable Child client;

  Floor(Dcore dcore, int inFlight) {
    this.dcore = dcore;
    this.inFlight = inFlight;
  }

  @Override
  public String title() {
    return "floor";
  }

  @Override
  public String version() {
    return "the floor, compiled with gcc -O2, with fdatasync on preallocated files";
  }

  @Override
  public void resume() throws TestbedFailed, InterruptedException {
    // Its servers exist once it has answered.
    var _ = run(Duration.ZERO);
  }

  @Override
  public List<Long> pids() throws TestbedFailed {
    return ProcessHandle.of(client().pid()).stream()
        .flatMap(process -> Stream.concat(Stream.of(process), process.children()))
        .map(ProcessHandle::pid)
        .toList();
  }

  @Override
  public KvMeasured run(Duration time) throws TestbedFailed, InterruptedException {
    return KvMeasured.parse(client().ask(inFlight + " " + time.toMillis(), time.plus(TIMEOUT)));
  }

  private Child client() throws TestbedFailed {
    if (client == null) {
      Path home = dcore.scratch();
      String source = dcore.root().resolve("bench/src/main/c/floor.c").toString();
      String program = home.resolve("floor").toString();
      var _ = Child.run(TIMEOUT, List.of(KvServers.program("gcc"), "-O2", "-o", program, source));
      client =
          Child.start("the floor", List.of(program, home.toString()), home.resolve("floor.out"));
    }
    return client;
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}
