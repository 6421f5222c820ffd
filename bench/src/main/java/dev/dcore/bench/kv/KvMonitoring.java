package dev.dcore.bench.kv;

import com.sun.net.httpserver.HttpServer;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Rounds;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/// Measures the CPU overhead of monitoring per write. It compares plain agents with monitored ones,
/// which export metrics and logs and trace 1 % of the writes. The load uses HTTP, because an agent
/// traces only requests that it receives directly.
final class KvMonitoring {
  private static final int ROUNDS = 61;
  private static final int OUTSTANDING = 64;
  private static final Duration LOAD_DURATION = Duration.ofSeconds(2);

  /// The number of warm-up rounds. A long warm-up is needed, because JIT compilation takes at least
  /// a tenth of the agents' time during the first minute.
  ///
  /// The two clusters also alternate during the warm-up. Warming them up one after the other would
  /// be unfair to the first: the client's code would still be uncompiled during its warm-up, and
  /// its heap would shrink while it waited for the second.
  private static final int WARM_UPS = 30;

  /// The CPU time per write with monitoring, divided by the time without it.
  private static final Figure COST =
      Figure.atMost("processor time a write, monitored ÷ not", "ratio", 1.05);

  /// The number of traces received per 100 writes. It confirms that 1 % were really traced.
  private static final Figure TRACED =
      Figure.atLeast("traces that the collector got, of 100 writes", "traces", 0.95);

  /// Matches an attribute that occurs once per trace, so the number of matches is the number of
  /// traces.
  private static final Pattern TRACE = Pattern.compile("dcore.revision", Pattern.LITERAL);

  /// How long to wait for the last traces to be exported.
  private static final Duration EXPORT_WAIT = Duration.ofSeconds(6);

  private KvMonitoring() {}

  static List<Row> rows(Dcore dcore) throws InterruptedException {
    HttpServer collector;
    try {
      collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      return List.of(Row.of(COST, Samples.failed(e)));
    }
    LongAdder traces = new LongAdder();
    collector.createContext(
        "/",
        call -> {
          try (call;
              InputStream body = new GZIPInputStream(call.getRequestBody())) {
            String text = new String(body.readAllBytes(), StandardCharsets.ISO_8859_1);
            traces.add(TRACE.matcher(text).results().count());
            call.sendResponseHeaders(200, -1);
          }
        });
    collector.start();
    String address = "http://" + KvPlace.HOST + ":" + collector.getAddress().getPort();
    try (Cluster monitored =
            Cluster.start(dcore, "monitored", List.of("--otlp", address, "--trace-share", "0.01"));
        Cluster plain = Cluster.start(dcore, "plain", List.of())) {
      List<Double> ratios = new ArrayList<>();
      for (int round = -WARM_UPS; round < ROUNDS; round++) {
        for (Cluster each : Rounds.order(List.of(monitored, plain), Math.abs(round))) {
          each.runLoad(LOAD_DURATION);
        }
        if (round >= 0) {
          ratios.add(monitored.cpuPerWrite / plain.cpuPerWrite);
        }
      }
      Thread.sleep(EXPORT_WAIT);
      return List.of(
          Row.of(COST, new Samples(ratios)).with("plainMicros", plain.cpuPerWrite * 1e6),
          Row.of(TRACED, Samples.of(100.0 * traces.sum() / monitored.writes)));
    } catch (TestbedFailed e) {
      return List.of(Row.of(COST, Samples.failed(e)));
    } finally {
      collector.stop(0);
    }
  }

  /// A cluster and the client that writes to it.
  private static final class Cluster implements AutoCloseable {
    private final KvSystem system;
    private final KvClient client;
    private final KvRecords records = new KvRecords();
    private long writes;

    /// The CPU seconds per write in the most recent round.
    private double cpuPerWrite;

    private Cluster(KvSystem system, KvClient client) {
      this.system = system;
      this.client = client;
    }

    static Cluster start(Dcore dcore, String name, List<String> options)
        throws TestbedFailed, InterruptedException {
      Dcore withOwnDirectory =
          new Dcore(dcore.root(), dcore.java(), dcore.classPath(), dcore.scratch().resolve(name));
      KvSystem system = new KvSystem(new KvPlace(withOwnDirectory, KvKind.DCORE), options);
      boolean started = false;
      try {
        system.start();
        Cluster cluster = new Cluster(system, new HttpKeys(system.home(system.leader())));
        started = true;
        return cluster;
      } finally {
        if (!started) {
          system.close();
        }
      }
    }

    void runLoad(Duration duration) throws TestbedFailed, InterruptedException {
      double cpuSecondsAtStart = system.cpuSeconds();
      KvMeasured measured =
          KvLoad.run(client, records, KvLoad.Kind.WRITE, OUTSTANDING, duration.toNanos());
      measured.requireAll();
      writes += measured.operations();
      cpuPerWrite = (system.cpuSeconds() - cpuSecondsAtStart) / measured.operations();
    }

    @Override
    public void close() {
      client.close();
      system.close();
    }
  }
}
