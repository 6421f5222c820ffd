package dev.dcore.node.internal.messaging;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.channels.Courier;
import dev.dcore.kernel.internal.protocols.channels.Item;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.service.DurableKeys.Edit;
import dev.dcore.kernel.service.Question;
import dev.dcore.node.NotReady;
import dev.dcore.node.Received;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.internal.base.evolution.UnknownFields;
import dev.dcore.node.internal.context.OrderlyStop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers one batch of incoming reliable messages to their handlers, in order. Handlers can read
/// and write key-value state that belongs to the channel. This class periodically saves those
/// writes and its own progress in one atomic step. Confined to its virtual thread, except for
/// [Values], which a handler may pass to other threads.
final class ArrivalWork implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ArrivalWork.class);

  /// How often progress is saved. After a crash, messages handled since then are redelivered.
  private static final long SAVE_NANOS = Duration.ofMillis(20).toNanos();

  /// The backoff while the event loop's queue is full.
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(5);

  private static final Duration BACKOFF_MAX = Duration.ofMillis(130);

  /// Maximum attempts to tell the event loop that a batch has failed. With backoff they span about
  /// a minute, to outlast an overload.
  private static final int ABORT_ATTEMPTS_MAX = 600;

  /// Pending writes are saved once they exceed this size. The threshold leaves room for one more
  /// handler's writes in the same disk write.
  private static final int WRITTEN_BYTES_MAX = 128 << 10;

  /// Estimated overhead per stored key, in bytes.
  private static final int KEY_BYTES = 32;

  private final MessageBus bus;
  private final Channel channel;
  private final Courier.Arrival arrival;

  /// The values written since the last save; null for a deleted key.
  private final TreeMap<String, byte @Nullable []> unsavedWrites = new TreeMap<>();

  private int unsavedBytes;
  private boolean holdsStateLock;
  private long lastHandledNumber;
  private long savedNanos;

  ArrivalWork(MessageBus bus, Channel channel, Courier.Arrival arrival) {
    this.bus = bus;
    this.channel = channel;
    this.arrival = arrival;
    this.savedNanos = bus.scheduler().nanoTime();
  }

  @Override
  public void run() {
    String failure = "";
    try (OrderlyStop.Work work = bus.context().orderlyStop().track()) {
      handleAll(work);
    } catch (Throwable e) {
      // If the node is stopping or its disk has failed, the remaining messages are redelivered
      // after a restart.
      LOG.debug("Failed to handle messages on \"{}\"", arrival.channel(), e);
      failure = "the receiving node failed: " + e;
    } finally {
      releaseStateLock();
    }
    if (!failure.isEmpty()) {
      abortBatch(failure);
    }
  }

  /// Ends the batch, so that the sender redelivers the remaining messages instead of waiting
  /// forever.
  private void abortBatch(String reason) {
    Backoff backoff = bus.scheduler().backoff(BACKOFF_FIRST, BACKOFF_MAX);
    for (int i = 0; i < ABORT_ATTEMPTS_MAX && !bus.isDown(); i++) {
      try {
        bus.context()
            .ask(new Courier.Handled(arrival.ticket(), 0, List.of(), true, 0, reason))
            .join();
        return;
      } catch (RuntimeException _) {
        bus.scheduler().pause(backoff.next());
      }
    }
  }

  private void handleAll(OrderlyStop.Work work) {
    for (Item item : arrival.items()) {
      if (bus.context().orderlyStop().hasBegun()) {
        save(true, 0, MessageBus.STOPPING);
        return;
      }
      Channel.Registration<?> registration = channel.handlers.get(item.name());
      if (registration == null || !registration.run.enter()) {
        save(true, 0, noHandler(item));
        return;
      }
      try {
        handle(registration, item);
      } catch (NotReady e) {
        save(true, 0, String.valueOf(e.getMessage()));
        return;
      } catch (Throwable e) {
        if (work.isCutShort()) {
          save(true, 0, MessageBus.STOPPING);
          return;
        }
        LOG.warn("The handler for \"{}\" failed", item.name(), e);
        save(true, item.number(), "the handler for \"" + item.name() + "\" failed: " + e);
        return;
      } finally {
        registration.run.exit();
      }
      lastHandledNumber = item.number();
      boolean saveDue = bus.scheduler().nanoTime() - savedNanos > SAVE_NANOS;
      if (saveDue || unsavedBytes > WRITTEN_BYTES_MAX) {
        save(false, 0, "");
      }
    }
    save(true, 0, "");
  }

  private <M> void handle(Channel.Registration<M> registration, Item item) throws Exception {
    Values values = new Values(item);
    M message = bus.payloads().decode(item.body(), registration.type);
    if (!registration.equals(channel.handlers.get(item.name()))) {
      throw new NotReady(noHandler(item)); // The handler was closed during decoding.
    }
    try {
      registration.handler.handle(message, values);
    } finally {
      values.end();
    }
    values.commit();
  }

  private static String noHandler(Item item) {
    return "it has no handler for \"" + item.name() + "\"";
  }

  /// Saves the progress and the pending writes.
  ///
  /// @param ended whether this also finishes the batch
  /// @param failedNumber the number of the message whose handler threw, or 0 if none did
  /// @param reason why the batch ends early, or an empty string if it does not
  private void save(boolean ended, long failedNumber, String reason) {
    List<Edit> edits = new ArrayList<>();
    unsavedWrites.forEach((key, value) -> edits.add(new Edit(Bytes.utf8(key), value)));
    String failure =
        ask(
            new Courier.Handled(
                arrival.ticket(), lastHandledNumber, edits, ended, failedNumber, reason));
    if (!failure.isEmpty()) {
      throw new IllegalStateException(failure);
    }
    unsavedWrites.clear();
    unsavedBytes = 0;
    savedNanos = bus.scheduler().nanoTime();
    releaseStateLock();
  }

  private void releaseStateLock() {
    if (holdsStateLock) {
      holdsStateLock = false;
      channel.stateLock.release();
    }
  }

  /// Calls the event loop, and retries while its queue is full.
  private <A> A ask(Question<A> question) {
    Backoff backoff = bus.scheduler().backoff(BACKOFF_FIRST, BACKOFF_MAX);
    while (true) {
      try {
        return bus.context().ask(question).join();
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof TooManyRequests)) {
          throw e;
        }
        bus.scheduler().pause(backoff.next());
      }
    }
  }

  private static String text(byte[] key) {
    return new String(key, StandardCharsets.UTF_8);
  }

  /// The value that a handler last read for a key. It is kept so that a later write can preserve
  /// fields that the handler's type does not know.
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Read(byte[] value, Class<?> type) {}

  /// One handler call's access to the channel's state. Writes are buffered, and discarded if the
  /// handler throws.
  private final class Values implements Received {
    private final Item item;
    private final TreeMap<String, byte @Nullable []> handlerWrites = new TreeMap<>();
    private final Map<String, Read> lastReads = new TreeMap<>();
    private boolean ended;

    Values(Item item) {
      this.item = item;
    }

    synchronized void end() {
      ended = true;
    }

    /// Adds the handler's writes to the next save, after it has returned normally.
    void commit() {
      if (handlerWrites.isEmpty()) {
        return;
      }
      int bytes = 0;
      int channelBytes = Bytes.utf8(arrival.channel()).length;
      for (Map.Entry<String, byte @Nullable []> each : handlerWrites.entrySet()) {
        byte[] value = each.getValue();
        bytes += KEY_BYTES + channelBytes + Bytes.utf8(each.getKey()).length;
        bytes += value == null ? 0 : value.length;
      }
      if (bytes > Courier.BODY_BYTES_MAX) {
        throw new IllegalStateException(
            "the handler wrote " + bytes + " bytes; the limit is " + Courier.BODY_BYTES_MAX);
      }
      unsavedWrites.putAll(handlerWrites);
      unsavedBytes += bytes;
    }

    @Override
    public Member from() {
      return arrival.from();
    }

    @Override
    public long number() {
      return item.number();
    }

    @Override
    public int failures() {
      return item.equals(arrival.items().getFirst()) ? arrival.failures() : 0;
    }

    @Override
    public synchronized <V> @Nullable V get(String key, Class<V> type) {
      lock();
      byte[] value =
          handlerWrites.containsKey(key)
              ? handlerWrites.get(key)
              : unsavedWrites.containsKey(key) ? unsavedWrites.get(key) : readSaved(key);
      if (value == null) {
        return null;
      }
      try {
        V decoded = bus.payloads().decode(value, type);
        lastReads.put(key, new Read(value, type));
        return decoded;
      } catch (IOException e) {
        throw new UncheckedIOException(
            "the key \"%s\" cannot be read as %s%s"
                .formatted(key, type.getSimpleName(), Payloads.detailText(e)),
            e);
      }
    }

    private byte @Nullable [] readSaved(String key) {
      List<Entry> found = ask(Courier.Read.ofKey(arrival.channel(), Bytes.utf8(key)));
      return found.isEmpty() ? null : found.getFirst().value();
    }

    @Override
    public synchronized List<String> keys(String prefix) {
      lock();
      TreeMap<String, Boolean> keys = new TreeMap<>();
      KeyRange range = KeyRange.ofPrefix(Bytes.utf8(prefix));
      for (Entry entry : ask(new Courier.Read(arrival.channel(), range, Integer.MAX_VALUE))) {
        keys.put(text(entry.key()), true);
      }
      for (TreeMap<String, byte @Nullable []> changes : List.of(unsavedWrites, handlerWrites)) {
        changes.forEach((key, value) -> keys.put(key, value != null));
      }
      return keys.entrySet().stream()
          .filter(each -> each.getValue() && each.getKey().startsWith(prefix))
          .map(Map.Entry::getKey)
          .toList();
    }

    @Override
    public synchronized void put(String key, Object value) {
      lock();
      try {
        byte[] bytes = bus.payloads().encode(value, Courier.BODY_BYTES_MAX);
        Read lastRead = lastReads.get(key);
        if (lastRead != null && lastRead.type.isInstance(value)) {
          bytes =
              UnknownFields.carry(
                  List.of(lastRead.value), bytes, bus.payloads().reencoding(lastRead.type));
        }
        handlerWrites.put(key, bytes);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (UnknownFields.WouldBeLost e) {
        throw new IllegalStateException(
            "the key \"%s\" cannot be written, because %s: upgrade this program, or delete the key first"
                .formatted(key, e.getMessage()),
            e);
      }
    }

    @Override
    public synchronized void delete(String key) {
      lock();
      lastReads.remove(key);
      handlerWrites.put(key, null);
    }

    private void lock() {
      if (ended) {
        throw new IllegalStateException(
            "the handler of this message has returned: use its values only while it runs");
      }
      if (!holdsStateLock) {
        channel.stateLock.acquireUninterruptibly();
        holdsStateLock = true;
      }
    }
  }
}
