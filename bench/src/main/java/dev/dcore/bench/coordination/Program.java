package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.kv.KvMeasured;
import dev.dcore.bench.kv.KvSystem;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Controls one client process, which runs [ProgramMain], and collects the results of its timed
/// runs ("turns"). After a failure, further turns are skipped and the result rows report the error.
/// Not thread-safe.
final class Program implements AutoCloseable {
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xms512m",
          "-Xmx512m",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  /// Added to a turn's timeout, to allow for startup and for unanswered operations.
  private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(90);

  private final Access access;
  private final Map<Load, List<Double>> turns = new EnumMap<>(Load.class);
  private @Nullable KvSystem servers;
  private @Nullable Child process;
  private @Nullable String error;
  private @Nullable String version;

  Program(Access access) {
    this.access = access;
  }

  /// Returns which system and client library this process uses.
  Access access() {
    return access;
  }

  void start(Dcore dcore, KvSystem servers) throws TestbedFailed, InterruptedException {
    String client =
        access == Access.CURATOR ? ", Curator " + dcore.versionOf("curator-framework") : "";
    version = servers.version() + client;
    servers.start();
    this.servers = servers;
    List<String> arguments = new ArrayList<>(List.of(access.name()));
    arguments.addAll(access.leaderAddress(servers));
    // Our own client runs without the other systems' libraries on its class path. It may be started
    // from the checkout of an earlier release, where those libraries do not exist.
    String path = dcore.classPath() + (access == Access.CLIENT ? "" : ":" + dcore.peersClassPath());
    process =
        Child.start(
            access.title(),
            dcore.jvm(JVM_OPTIONS, path, ProgramMain.class.getName(), arguments),
            dcore.scratch().resolve(access.name() + ".out"));
  }

  /// Runs one turn, and records its result or failure.
  ///
  /// @param recorded false for a warm-up turn, whose result is discarded
  void runAndRecord(Load load, Duration time, boolean recorded) throws InterruptedException {
    if (process == null) {
      return;
    }
    try {
      KvMeasured measured = run(load, time, recorded);
      measured.requireAll();
      if (recorded) {
        turns.computeIfAbsent(load, _ -> new ArrayList<>()).add(load.value(measured));
      }
    } catch (TestbedFailed e) {
      fail(e);
    }
  }

  /// Runs one turn. Unlike [#runAndRecord], it returns the result or throws, and records neither.
  KvMeasured run(Load load, Duration time, boolean recorded)
      throws TestbedFailed, InterruptedException {
    String line = load + " " + time.toMillis() + " " + recorded;
    return KvMeasured.parse(requireProcess().ask(line, time.plus(TIMEOUT_MARGIN)));
  }

  long pid() throws TestbedFailed {
    return requireProcess().pid();
  }

  String version() {
    return version == null ? "" : version;
  }

  KvSystem servers() throws TestbedFailed {
    if (servers == null) {
      throw new TestbedFailed(access.title() + " has no servers");
    }
    return servers;
  }

  /// Makes the client process acquire a lock and hold it until the process is killed.
  void hold(String lock) throws TestbedFailed, InterruptedException {
    String _ = ask("hold " + lock);
  }

  void acquireInBackground(String lock) throws TestbedFailed, InterruptedException {
    String _ = ask("await " + lock);
  }

  /// Returns the `System.nanoTime` at which the client acquired the lock that was requested with
  /// [#acquireInBackground].
  long acquiredAtNanos(String lock) throws TestbedFailed, InterruptedException {
    return Long.parseLong(ask("awaited " + lock));
  }

  private String ask(String line) throws TestbedFailed, InterruptedException {
    return requireProcess().ask(line, TIMEOUT_MARGIN);
  }

  private Child requireProcess() throws TestbedFailed {
    if (process == null) {
      throw new TestbedFailed(access.title() + " is not running");
    }
    return process;
  }

  /// Records a failure and kills the process. Only the first error is kept, as the root cause.
  void fail(TestbedFailed failure) {
    error = error == null ? failure.sentence() : error;
    close();
  }

  /// Returns the results of all recorded turns under this load, oldest first.
  Samples samples(Load load) {
    return new Samples(turns.getOrDefault(load, List.of())).withErrors(error);
  }

  Row row(Load load) {
    Figure figure = Figure.atLeast(load.title() + ": " + access.title(), load.unit(), Figure.NONE);
    return row(figure, samples(load).taken());
  }

  Row row(Figure figure, List<Double> values) {
    return Row.ofTurns(figure, new Samples(values).withErrors(error)).with("version", version);
  }

  @Override
  public void close() {
    if (process != null) {
      process.close();
      process = null;
    }
  }
}
