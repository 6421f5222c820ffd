package dev.dcore.io.internal.loop;

import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.kernel.internal.membership.SeedList;
import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Polls files and DNS for a node's *seeds*, the addresses through which it joins a cluster. It has
/// its own thread, so a slow source never blocks the node.
final class SeedWatch implements AutoCloseable {
  /// The polling interval. The JVM caches a successful DNS lookup for 30 s, and a failed one for 10
  /// s.
  static final Duration PERIOD = Duration.ofSeconds(2);

  /// Maximum size of a seed file. A larger file is reported as an error.
  private static final int FILE_BYTES_MAX = 256 << 10;

  /// Resolves names.
  @FunctionalInterface
  interface Resolver {
    InetAddress[] find(String host) throws UnknownHostException;
  }

  /// The result of one poll.
  ///
  /// @param seeds the seeds of all sources, without duplicates
  /// @param trouble the message of the first error, or an empty string if no source failed
  record Found(List<Address> seeds, String trouble) {}

  private final SeedSources sources;
  private final Resolver resolver;
  private final Consumer<Found> sink;
  private final ScheduledExecutorService thread;
  private @Nullable Found lastResult;

  private SeedWatch(String node, SeedSources sources, Resolver resolver, Consumer<Found> sink) {
    this.sources = sources;
    this.resolver = resolver;
    this.sink = sink;
    this.thread =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("dcore-seeds-" + node).factory());
  }

  /// Starts polling. The sink is called on the polling thread, with the first result and each
  /// change.
  ///
  /// @return null if there is nothing to poll, so that no thread is needed
  static @Nullable SeedWatch start(
      String node, SeedSources sources, Resolver resolver, Consumer<Found> sink) {
    if (!sources.isDynamic()) {
      return null;
    }
    SeedWatch watch = new SeedWatch(node, sources, resolver, sink);
    var _ =
        watch.thread.scheduleWithFixedDelay(
            watch::poll, 0, PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    return watch;
  }

  /// Returns at once, and lets a stalled lookup time out in the background.
  @Override
  public void close() {
    thread.shutdownNow();
  }

  private void poll() {
    Found result = poll(sources, resolver);
    if (!result.equals(lastResult)) {
      lastResult = result;
      sink.accept(result);
    }
  }

  /// Polls every source once. Blocks.
  static Found poll(SeedSources sources, Resolver resolver) {
    SequencedSet<Address> seeds = new LinkedHashSet<>();
    List<String> errors = new ArrayList<>();
    List<Address> toResolve = new ArrayList<>(sources.toResolve());
    sources.names().stream().filter(SeedSources::isLiteral).forEach(seeds::add);
    for (Path file : sources.files()) {
      for (Address each : read(file, errors)) {
        if (SeedSources.isLiteral(each)) {
          seeds.add(each);
        } else {
          toResolve.add(each);
        }
      }
    }
    for (Address each : toResolve) {
      try {
        seeds.addAll(SeedSources.resolve(each, resolver));
      } catch (UnknownHostException _) {
        errors.add("the host name " + each.host() + " cannot be resolved");
      }
    }
    return new Found(
        seeds.stream().limit(SeedList.SEEDS_MAX).toList(),
        errors.isEmpty() ? "" : errors.getFirst());
  }

  private static List<Address> read(Path file, List<String> errors) {
    List<Address> seeds = new ArrayList<>();
    try {
      if (Files.size(file) > FILE_BYTES_MAX) {
        errors.add("the seed file " + file + " is too large");
        return seeds;
      }
      int number = 0;
      for (String line : TypedText.decode(Files.readAllBytes(file)).lines().toList()) {
        number++;
        String text = TypedText.word(line.replaceFirst("#.*", ""));
        if (!text.isEmpty()) {
          parse(file, number, text, seeds, errors);
        }
      }
    } catch (NoSuchFileException _) {
      errors.add("the seed file " + file + " does not exist");
    } catch (IOException e) {
      errors.add("the seed file " + file + " cannot be read: " + e.getMessage());
    }
    return seeds;
  }

  private static void parse(
      Path file, int line, String text, List<Address> seeds, List<String> errors) {
    try {
      seeds.add(Address.parse(text));
    } catch (IllegalArgumentException e) {
      errors.add("line " + line + " of the seed file " + file + ": " + e.getMessage());
    }
  }
}
