package dev.dcore.io.coordinators;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.base.Bytes;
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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements a [Registry] on a key-value store, like ZooKeeper's group membership recipe. Each
/// participant writes a key that is bound to its session, so the key disappears when the program
/// dies. A program that loses its session but is still alive announces itself again.
///
/// The key is the group's prefix followed by the participant's name. The value has one line
/// `KEY=VALUE` for each tag.
final class StoreRegistry implements Registry {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRegistry.class);

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(100);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);
  private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

  private final SessionLoop loop;
  private final String prefix;
  private final String name;
  private final Map<String, StoreRegistry> announcers;
  private final AtomicBoolean republishArmed = new AtomicBoolean();
  private volatile Map<String, String> announcedTags = Map.of();

  /// Completes when this announcer is retired. A later announcement gets a new one.
  private final CompletableFuture<Boolean> withdrawn = new CompletableFuture<>();

  /// Announcements share this lock, so that none is in flight during a withdrawal.
  private final ReadWriteLock writes = new ReentrantReadWriteLock();

  /// Creates a registry for the group with this key prefix.
  ///
  /// @param announcers a map that all of this program's registries share. For each group prefix, it
  ///   holds one registry, the group's *announcer*. All announcements for the group go through that
  ///   registry. Otherwise, after a lost session, each registry would republish its own tags and
  ///   could overwrite newer ones
  StoreRegistry(
      SessionLoop loop, String prefix, String name, Map<String, StoreRegistry> announcers) {
    this.announcers = announcers;
    this.loop = loop;
    this.prefix = prefix;
    this.name = name;
  }

  @Override
  public void announce(Map<String, String> tags) throws KvStoreFailed, InterruptedException {
    StoreRegistry announcer =
        announcers.computeIfAbsent(prefix, _ -> new StoreRegistry(loop, prefix, name, announcers));
    announcer.writes.readLock().lockInterruptibly();
    try {
      if (announcer.withdrawn.isDone()) {
        announce(tags);
      } else {
        announcer.publish(tags);
      }
    } finally {
      announcer.writes.readLock().unlock();
    }
  }

  @Override
  public void withdraw() throws KvStoreFailed, InterruptedException {
    StoreRegistry announcer = announcers.get(prefix);
    if (announcer == null) {
      return;
    }
    announcer.writes.writeLock().lockInterruptibly();
    try {
      if (!announcer.withdrawn.isDone()) {
        var _ =
            StoreCalls.await(loop.store().execute(KvOp.Delete.of(key())), KvAnswer.Deleted.class);
        announcers.remove(prefix);
        announcer.withdrawn.complete(true);
      }
    } finally {
      announcer.writes.writeLock().unlock();
    }
  }

  private void publish(Map<String, String> tags) throws KvStoreFailed, InterruptedException {
    Map<String, String> previousTags = announcedTags;
    announcedTags = Metadata.of(tags).asMap();
    SessionLoop.ClientSession session;
    try {
      session = put();
    } catch (KvStoreFailed e) {
      if (!e.indeterminate()) {
        announcedTags = previousTags; // Do not republish rejected tags in the next session.
      }
      throw e;
    }
    if (republishArmed.compareAndSet(false, true)) {
      republishOnLoss(session);
    }
  }

  private SessionLoop.ClientSession put() throws KvStoreFailed, InterruptedException {
    SessionLoop.ClientSession session = StoreCalls.await(loop.open());
    // Wait until the session is open, which yields its lease ID.
    long lease =
        StoreCalls.await(
            session.runner.held,
            SESSION_TIMEOUT,
            () -> Objects.requireNonNullElse(session.runner.lastError, ""));
    StringBuilder text = new StringBuilder();
    announcedTags.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
    KvOp.Put put = new KvOp.Put(key(), Bytes.utf8(text.toString()), lease);
    KvAnswer _ = StoreCalls.await(loop.store().execute(put), KvAnswer.Stored.class);
    return session;
  }

  /// Announces the tags again if the session is lost.
  private void republishOnLoss(SessionLoop.ClientSession session) {
    var _ =
        CompletableFuture.anyOf(session.runner.ended, withdrawn)
            .thenRun(
                () -> {
                  if (!withdrawn.isDone() && session.runner.ended.join().isPresent()) {
                    Thread.ofVirtual().name("dcore-registry").start(this::republish);
                  }
                });
  }

  private void republish() {
    Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
    try {
      while (!loop.isClosed()) {
        writes.readLock().lockInterruptibly();
        try {
          if (!withdrawn.isDone()) {
            republishOnLoss(put());
          }
          return;
        } catch (KvStoreFailed _) {
          // Retried below.
        } finally {
          writes.readLock().unlock();
        }
        Thread.sleep(backoff.next());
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
    // An interrupt alone cannot cancel the subscription, because the listener may swallow it.
    AtomicBoolean subscribed = new AtomicBoolean(true);
    Thread watcher =
        Thread.ofVirtual().name("dcore-registry").start(() -> watchLoop(listener, subscribed));
    return () -> {
      subscribed.set(false);
      watcher.interrupt();
    };
  }

  /// Calls the listener with the current list, and again after each change or broken watch.
  private void watchLoop(Consumer<List<Participant>> listener, AtomicBoolean subscribed) {
    KvWatch watch = new KvWatch(KeyRange.ofPrefix(Bytes.utf8(prefix)), 0);
    Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
    try {
      while (!loop.isClosed()) {
        try {
          var opening = loop.store().watch(watch);
          try {
            KvStore.Notices notices = StoreCalls.await(opening);
            while (!loop.isClosed()) {
              List<Participant> participants = participants();
              if (subscribed.get()) {
                notifyListener(listener, participants);
              }
              if (!subscribed.get()) {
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
            // The subscription may be cancelled before the watch has opened.
            var _ = opening.thenAccept(KvStore.Notices::end);
          }
        } catch (KvStoreFailed | IllegalStateException _) {
          // Retried below.
        }
        Thread.sleep(backoff.next());
      }
    } catch (InterruptedException _) {
      // The subscription was cancelled.
    }
  }

  private static void notifyListener(
      Consumer<List<Participant>> listener, List<Participant> participants) {
    try {
      listener.accept(participants);
    } catch (Throwable e) {
      LOG.warn("a listener of a group failed", e);
    }
  }

  private byte[] key() {
    return Bytes.utf8(prefix + Names.escape(name));
  }
}
