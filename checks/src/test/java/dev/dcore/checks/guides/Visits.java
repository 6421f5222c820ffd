package dev.dcore.checks.guides;

import dev.dcore.io.coordinators.FencedLock;
import dev.dcore.io.coordinators.FencedResource;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.node.Dcore;
import java.time.Duration;
import java.util.concurrent.locks.ReadWriteLock;

/// A holder reads a key, works, and writes it. No increment is lost, neither in the store, where
/// the program passes no token, nor in an outside storage that checks the token.
final class Visits implements Guide {
  @FunctionalInterface
  private interface Guard {
    void visit(Visits visits, LinearizableStore locks, Dcore dcore) throws Exception;
  }

  private final Model model;
  private final String key;
  private final Guard guard;
  private final Ledger increments;
  private final Ledger outside;
  private final FencedResource storage = new FencedResource();
  private String stored = "";

  private Visits(Model model, String key, Guard guard) {
    this.model = model;
    this.key = key;
    this.guard = guard;
    increments = model.ledger("increment");
    outside = model.ledger("fenced write");
  }

  static Visits underLock(Model model) {
    return new Visits(
        model,
        "visits",
        (visits, locks, dcore) -> {
          try (Grant grant = locks.lock("visits").acquire(Duration.ofSeconds(10))) {
            visits.visit(dcore, grant.fencingToken());
          }
        });
  }

  static Visits asLeader(Model model) {
    return new Visits(
        model,
        "mailer",
        (visits, locks, dcore) -> {
          try (Grant grant = locks.election("mailer").lead(Duration.ofSeconds(30))) {
            visits.visit(dcore, grant.fencingToken());
          }
        });
  }

  static Visits underJavaLock(Model model) {
    return new Visits(
        model,
        "report",
        (visits, locks, dcore) -> {
          FencedLock lock = locks.lock("report").asJavaLock();
          lock.lock();
          try {
            visits.visit(dcore, lock.fencingToken());
          } finally {
            lock.unlock();
          }
          ReadWriteLock elsewhere = locks.readWriteLock("report");
          if (elsewhere.readLock().tryLock()) {
            elsewhere.readLock().unlock();
          }
        });
  }

  @Override
  public Program start(Reader reader) {
    Dcore dcore = reader.dcore();
    return new Program(
        () -> guard.visit(this, dcore.locks(), dcore),
        () -> {
          var _ = read(dcore);
          var _ = outside.read(() -> Ledger.ids(stored));
        });
  }

  private void visit(Dcore dcore, long token) throws Exception {
    String before = storage.run(token, () -> stored);
    String visits = read(dcore);
    model.work();
    increments.record(id -> dcore.keyValues().put(key, visits + id + " "));
    outside.record(id -> storage.run(token, () -> stored = before + id + " "));
  }

  private String read(Dcore dcore) throws Exception {
    return increments.readText(() -> dcore.keyValues().get(key).orElse(""));
  }
}
