package dev.dcore.io.coordinators;

import dev.dcore.io.retry.Backoff;
import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvWatch;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A registry in a store: each participant has a key that goes with its session.
///
/// ```text
/// PREFIX NAME                     a line KEY=VALUE for each tag
/// ```
final class StoreRegistry implements Registry {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRegistry.class);

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(100);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);
  private static final Duration ANSWER = Duration.ofSeconds(10);

  private final SessionLoop loop;
  private final String prefix;
  private final String name;
  private final Map<String, StoreRegistry> announcers;
  private final AtomicBoolean takesPart = new AtomicBoolean();
  private volatile Map<String, String> announced = Map.of();

  /// @param announcers by their prefixes, those that speak for this program: of two for one group,
  ///   each would repeat its own words in a new session
  StoreRegistry(
      SessionLoop loop, String prefix, String name, Map<String, StoreRegistry> announcers) {
    this.announcers = announcers;
    this.loop = loop;
    this.prefix = prefix;
    this.name = name;
  }

  @Override
  public void announce(Map<String, String> tags) throws KvStoreFailed, InterruptedException {
    announcers.computeIfAbsent(prefix, _ -> this).say(tags);
  }

  private void say(Map<String, String> tags) throws KvStoreFailed, InterruptedException {
    Map<String, String> before = announced;
    announced = Metadata.of(tags).asMap();
    SessionLoop.Open session;
    try {
      session = put();
    } catch (KvStoreFailed e) {
      if (!e.indeterminate()) {
        announced = before; // The next session must not announce what was refused.
      }
      throw e;
    }
    if (takesPart.compareAndSet(false, true)) {
      keep(session);
    }
  }

  private SessionLoop.Open put() throws KvStoreFailed, InterruptedException {
    SessionLoop.Open session = StoreCalls.await(loop.open());
    long lease = StoreCalls.await(session.holder.held, ANSWER, () -> session.holder.trouble);
    StringBuilder text = new StringBuilder();
    announced.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
    KvOp.Put put = new KvOp.Put(key(), Bytes.utf8(text.toString()), lease);
    KvAnswer _ = StoreCalls.await(loop.store().execute(put), KvAnswer.Stored.class);
    return session;
  }

  /// Announces it again in the next session, when one was lost.
  private void keep(SessionLoop.Open session) {
    var _ =
        session.holder.ended.thenAccept(
            reason -> {
              if (!reason.isEmpty()) {
                Thread.ofVirtual().name("dcore-registry").start(this::putAgain);
              }
            });
  }

  private void putAgain() {
    Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
    try {
      while (!loop.isClosed()) {
        try {
          keep(put());
          return;
        } catch (KvStoreFailed _) {
          Thread.sleep(backoff.next());
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public List<Participant> participants() throws KvStoreFailed, InterruptedException {
    return items().stream().map(this::participant).toList();
  }

  @Override
  public Optional<Participant> leaderHint() throws KvStoreFailed, InterruptedException {
    return items().stream()
        .min(Comparator.comparingLong(KvItem::createRevision))
        .map(this::participant);
  }

  private List<KvItem> items() throws KvStoreFailed, InterruptedException {
    return StoreCalls.list(loop.store(), Bytes.utf8(prefix));
  }

  private Participant participant(KvItem item) {
    Map<String, String> tags = new LinkedHashMap<>();
    Names.text(item.value())
        .lines()
        .forEach(
            line -> {
              int end = line.indexOf('=');
              tags.put(line.substring(0, Math.max(0, end)), line.substring(end + 1));
            });
    return new Participant(Names.unescape(Names.text(item.key()).substring(prefix.length())), tags);
  }

  @Override
  public Runnable subscribe(Consumer<List<Participant>> listener) {
    // The listener may catch the interrupt.
    AtomicBoolean wanted = new AtomicBoolean(true);
    Thread watcher = Thread.ofVirtual().name("dcore-registry").start(() -> pump(listener, wanted));
    return () -> {
      wanted.set(false);
      watcher.interrupt();
    };
  }

  private void pump(Consumer<List<Participant>> listener, AtomicBoolean wanted) {
    KvWatch watch = new KvWatch(KeyRange.ofPrefix(Bytes.utf8(prefix)), 0);
    Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
    try {
      while (!loop.isClosed()) {
        try {
          KvStore.Notices notices = StoreCalls.await(loop.store().watch(watch));
          try {
            while (!loop.isClosed()) {
              tell(listener, participants());
              if (!wanted.get()) {
                return;
              }
              CompletableFuture<?> next = notices.next();
              boolean _ = loop.awaitDone(next, Long.MAX_VALUE);
              if (next.isCompletedExceptionally()) {
                break;
              }
              backoff.reset();
            }
          } finally {
            notices.end();
          }
        } catch (KvStoreFailed | IllegalStateException _) {
          // Retried below.
        }
        Thread.sleep(backoff.next());
      }
    } catch (InterruptedException _) {
      // It was ended.
    }
  }

  private static void tell(Consumer<List<Participant>> listener, List<Participant> participants) {
    try {
      listener.accept(participants);
    } catch (Throwable e) {
      LOG.warn("a listener failed on {}", participants, e);
    }
  }

  private byte[] key() {
    return Bytes.utf8(prefix + Names.escape(name));
  }
}
