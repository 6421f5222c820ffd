package dev.dcore.node.internal.coordination.limiter;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.store.limiter.LimiterMachine;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Status;
import dev.dcore.kernel.internal.store.limiter.Rate;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.internal.audit.AuditEntry;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.coordination.limiter.LimiterApi.Acquired;
import dev.dcore.node.internal.coordination.limiter.LimiterApi.Shown;
import dev.dcore.node.internal.coordination.limiter.LimiterApi.WasReset;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.StoreFeature;

/// The feature that provides a node's rate limiters, and serves [LimiterApi].
public final class LimiterFeature implements Feature, Served {
  private final StoreFeature store;
  private final Limiters limiters;

  public LimiterFeature(NodeContext context, StoreFeature store) {
    this.store = store;
    this.limiters = new Limiters(store.port(), context.orderlyStop(), context.scheduler());
    store.port().guard(LimiterMachine.NAME, _ -> unsharedRefusal());
  }

  /// In standalone stores, each member would grant the whole rate.
  private Refusal unsharedRefusal() {
    Refusal refusal = store.unsharedRefusal();
    return refusal.isEmpty()
        ? refusal
        : new Refusal(
            refusal.code(),
            "rate limiters need a replicated store, which this member lacks: use the coordinator"
                + " raft, or start all agents with --expect beside etcd or ZooKeeper");
  }

  public Limiters limiters() {
    return limiters;
  }

  @Override
  public void serve(Server server) {
    server.serve(LimiterApi.ACQUIRE, this::acquire);
    server.serve(LimiterApi.SHOW, this::show);
    server.serve(LimiterApi.SET, this::set);
    server.serve(LimiterApi.RESET, this::reset);
  }

  private static Limiters.Key key(String name) {
    return new Limiters.Key(name, Pass.current().name());
  }

  private StoredLimiter limiter(String name, Rate declared) {
    return new StoredLimiter(limiters, key(name), declared);
  }

  private Acquired acquire(LimiterApi.Acquire request)
      throws RequestRefused, GroupFailed, InterruptedException {
    String name = request.name();
    Double rate = request.rate();
    Integer burst = request.burst();
    if ((rate == null) != (burst == null)) {
      throw new RequestRefused(400, "give both rate and burst, or neither");
    }
    Rate declared = rate == null || burst == null ? Rate.NONE : StoredLimiter.rate(rate, burst);
    StoredLimiter limiter = limiter(name, declared);
    if (limiter.tryAcquire()) {
      return new Acquired(store.origin(), name, true, 0);
    }
    AuditEntry.CURRENT.get().unchanged();
    long waitNanos = limiters.gate(key(name)).waitNanos();
    // Only a limiter without a rate refuses without a time to wait, so ask only then.
    if (waitNanos == 0 && rate == null && !peek(name).isSet()) {
      throw new RequestRefused(
          404, "the rate limiter has no rate: set one, or give rate and burst");
    }
    return new Acquired(store.origin(), name, false, Math.ceilDiv(waitNanos, 1_000_000));
  }

  private Status peek(String name) throws RequestRefused {
    return Routes.await(limiters.peek(new LimiterMessages.Peek(name, Rate.NONE)));
  }

  private Shown show(LimiterApi.Named request) throws RequestRefused {
    Status status = peek(StoredLimiter.name(request.name()));
    if (status.rate().equals(Rate.NONE)) {
      throw new RequestRefused(404, "the rate limiter is idle, and no rate is set for it");
    }
    return shown(request.name(), status);
  }

  private Shown set(LimiterApi.SetRate request) throws GroupFailed, InterruptedException {
    String name = request.name();
    Rate rate = StoredLimiter.rate(request.rate(), request.burst());
    AuditEntry.CURRENT.get().detail("rate", request.rate()).detail("burst", request.burst());
    return shown(name, limiter(name, rate).change(new LimiterMessages.SetRate(name, rate)));
  }

  private WasReset reset(LimiterApi.Named request) throws GroupFailed, InterruptedException {
    String name = request.name();
    Status status = limiter(name, Rate.NONE).change(new LimiterMessages.Reset(name));
    return new WasReset(store.origin(), name, !status.rate().equals(Rate.NONE));
  }

  private Shown shown(String name, Status status) {
    Rate rate = status.rate();
    return new Shown(
        store.origin(),
        name,
        rate.permitsPerSecond(),
        rate.burst(),
        status.isSet(),
        status.available());
  }
}
