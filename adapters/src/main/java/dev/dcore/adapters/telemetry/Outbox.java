package dev.dcore.adapters.telemetry;

import static java.time.format.DateTimeFormatter.RFC_1123_DATE_TIME;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.io.internal.retry.Uninterruptibly;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsPartialSuccess;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// The send queue of [Telemetry]. A background thread posts the messages to the collector in order,
/// and retries while it is unavailable. When the queue is full, the oldest messages are dropped.
/// Thread-safe.
final class Outbox implements AutoCloseable {
  /// The default capacity of the queue, enough for several hours of an agent's compressed metrics.
  static final int BYTES_MAX = 8 << 20;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

  /// Caps the delay that a collector requests with `Retry-After`.
  private static final Duration RETRY_AFTER_MAX = Duration.ofHours(1);

  /// The minimum interval between warnings that a destination rejects data. Each warning is
  /// exported as a log record, which may itself be rejected. Without this limit, every warning
  /// could cause another.
  private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

  /// A collector's response is truncated to this many bytes. It should contain only a count and an
  /// error message.
  private static final int ANSWER_BYTES_MAX = 4 << 10;

  /// How long [#close] waits for queued messages to be sent.
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

  /// The HTTP statuses that OTLP defines as retryable. Any other error drops the message.
  private static final Set<Integer> RETRYABLE = Set.of(429, 502, 503, 504);

  private record Message(Destination to, byte[] body) {}

  /// A failed attempt that should be retried.
  ///
  /// @param after the delay that the collector requested, or zero
  private record Retry(String reason, Duration after) {}

  /// Waits between two attempts.
  interface Pause {
    void sleep(Duration time) throws InterruptedException;
  }

  private final int bytesMax;
  private final Duration shortestPause;
  private final Pause pause;
  private final Consumer<String> warnings;
  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(CONNECT_TIMEOUT)
          .build();

  /// When the last warning was logged for each destination. Confined to the sender thread.
  private final Map<Destination, Long> warnedNanos = new HashMap<>();

  private final Thread sender;
  // Guarded by this.
  private final Deque<Message> queue = new ArrayDeque<>();
  private long bytes;
  private long dropped;
  private boolean closed;

  /// @param shortestPause the initial backoff, which doubles with each retry
  Outbox(int bytesMax, Duration shortestPause, Pause pause, Consumer<String> warnings) {
    this.bytesMax = bytesMax;
    this.shortestPause = shortestPause;
    this.pause = pause;
    this.warnings = warnings;
    this.sender = Thread.ofVirtual().name("dcore-telemetry").start(this::run);
  }

  void add(Destination to, byte[] body) {
    Message message = new Message(to, to.gzip() ? compress(body) : body);
    synchronized (this) {
      queue.addLast(message);
      bytes += message.body().length;
      while (bytes > bytesMax && queue.size() > 1) {
        bytes -= queue.removeFirst().body().length;
        if (dropped++ == 0) {
          warnings.accept(
              "The buffer for metrics, logs and spans is full, so the oldest are dropped");
        }
      }
      notifyAll();
    }
  }

  private static byte[] compress(byte[] body) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private void run() {
    Backoff backoff = new Backoff(shortestPause, LONGEST_PAUSE);
    boolean failing = false;
    try {
      for (Message next = awaitOldest(); next != null; next = awaitOldest()) {
        Retry retry = send(next);
        if (retry == null) {
          dequeue(next);
          if (failing) {
            warnings.accept(
                "The collector " + next.to() + " is available again; " + describeAndResetLoss());
          }
          failing = false;
          backoff.reset();
        } else {
          if (!failing) {
            warnings.accept(
                "The collector "
                    + next.to()
                    + " is unavailable, so data is buffered: "
                    + retry.reason());
          }
          failing = true;
          pause.sleep(retry.after().plus(backoff.next()));
        }
      }
    } catch (InterruptedException _) {
      // Only close() interrupts this thread, when it gives up waiting for the queue to drain.
    }
  }

  private synchronized String describeAndResetLoss() {
    String description = dropped == 0 ? "nothing was lost" : dropped + " messages were dropped";
    dropped = 0;
    return description;
  }

  /// Waits for a message, and returns the oldest without removing it.
  ///
  /// @return null if the queue is empty and closed
  private synchronized Message awaitOldest() throws InterruptedException {
    while (queue.isEmpty() && !closed) {
      wait();
    }
    return queue.peekFirst();
  }

  private synchronized void dequeue(Message message) {
    if (message.equals(queue.peekFirst())) { // Otherwise it has been dropped.
      queue.removeFirst();
      bytes -= message.body().length;
    }
  }

  /// Posts a message once.
  ///
  /// @return the reason and delay for a retry, or null if the collector accepted the message or
  ///   rejected it permanently
  private @Nullable Retry send(Message message) throws InterruptedException {
    Destination to = message.to();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(to.address())
            .timeout(to.timeout())
            .POST(HttpRequest.BodyPublishers.ofByteArray(message.body()));
    to.headers().forEach(request::header);
    request.setHeader("Content-Type", "application/x-protobuf");
    if (to.gzip()) {
      request.setHeader("Content-Encoding", "gzip");
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try {
      HttpResponse<Void> response =
          client.send(
              request.build(),
              HttpResponse.BodyHandlers.ofByteArrayConsumer(
                  part -> part.ifPresent(bytes -> appendUpToLimit(bytes, body))));
      int status = response.statusCode();
      if (RETRYABLE.contains(status)) {
        String after = response.headers().firstValue("Retry-After").orElse("");
        return new Retry("HTTP status " + status, retryAfter(after, Instant.now()));
      }
      warnIfRefused(
          to, status / 100 == 2 ? describeRejection(body.toByteArray()) : "status " + status);
      return null;
    } catch (IOException e) {
      return new Retry(e.toString(), Duration.ZERO);
    }
  }

  private static void appendUpToLimit(byte[] part, ByteArrayOutputStream body) {
    body.write(part, 0, Math.min(part.length, ANSWER_BYTES_MAX - body.size()));
  }

  /// Parses `Retry-After`, which is a number of seconds or a date. Returns zero if it is neither.
  static Duration retryAfter(String header, Instant now) {
    Duration requested;
    try {
      requested =
          header.matches("\\d{1,18}")
              ? Duration.ofSeconds(Long.parseLong(header))
              : Duration.between(now, RFC_1123_DATE_TIME.parse(header, Instant::from));
    } catch (DateTimeException _) {
      return Duration.ZERO;
    }
    return Duration.ofSeconds(Math.clamp(requested.toSeconds(), 0, RETRY_AFTER_MAX.toSeconds()));
  }

  /// Describes the items that the collector rejected despite a successful HTTP status. Returns an
  /// empty string if there are none. The responses for metrics, logs and spans have the same wire
  /// format, so all are parsed as a response for logs.
  private static String describeRejection(byte[] response) {
    try {
      ExportLogsPartialSuccess part =
          ExportLogsServiceResponse.parseFrom(response).getPartialSuccess();
      return part.getRejectedLogRecords() == 0
          ? ""
          : "%d of a message's items (%s)"
              .formatted(
                  part.getRejectedLogRecords(), part.getErrorMessage().replaceAll("\\p{Cc}", " "));
    } catch (InvalidProtocolBufferException _) {
      return ""; // The HTTP status reported success.
    }
  }

  private void warnIfRefused(Destination to, String refusal) {
    Long lastWarning = warnedNanos.get(to);
    if (!refusal.isEmpty()
        && (lastWarning == null || System.nanoTime() - lastWarning > WARNING_INTERVAL.toNanos())) {
      warnedNanos.put(to, System.nanoTime());
      warnings.accept(
          "The collector %s refused data, which is dropped: %s. Further refusals are logged once a day"
              .formatted(to, refusal));
    }
  }

  /// Waits briefly for queued messages to be sent, and then stops the sender.
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    if (!Uninterruptibly.await(() -> sender.join(FLUSH_TIMEOUT))) {
      sender.interrupt();
    }
    client.shutdownNow();
  }
}
