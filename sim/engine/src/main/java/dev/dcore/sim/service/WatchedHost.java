package dev.dcore.sim.service;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.FailureDetector;
import dev.dcore.kernel.cluster.GossipPolicy;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Handler;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Receiver;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.sim.runtime.Simulation;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Wraps the `Host` on which a service runs, and forwards every call. It also lists the node's
/// services, and tells the simulation's observer about message types, so that reports can decode
/// the messages.
///
/// @param started receives each service of the node when it starts
record WatchedHost(Host host, Simulation simulation, List<Service> started) implements Host {
  /// A service that lists itself when it starts.
  private record Listed<S extends Service>(S service, List<Service> started) implements Service {
    @Override
    public void start(NodeIdentity self) {
      started.add(service);
      service.start(self);
    }

    @Override
    public void onMember(MemberEvent event) {
      service.onMember(event);
    }

    @Override
    public void onStableView(StableView view) {
      service.onStableView(view);
    }
  }

  static Service.Factory around(
      Service.Factory factory, Simulation simulation, List<Service> started) {
    return host -> {
      started.clear(); // A node creates all its services before it starts any.
      return new WatchedHost(host, simulation, started).create(factory::create);
    };
  }

  private <S extends Service> Listed<S> create(Function<Host, S> factory) {
    return new Listed<>(
        Objects.requireNonNull(factory.apply(this), "its factory returned null"), started);
  }

  @Override
  public <S extends Service> S use(Function<Host, S> factory) {
    return host.use(inner -> new WatchedHost(inner, simulation, started).create(factory)).service;
  }

  @Override
  public String name() {
    return host.name();
  }

  @Override
  public void failureDetector(FailureDetector detector) {
    host.failureDetector(detector);
  }

  @Override
  public void gossipPolicy(GossipPolicy policy) {
    host.gossipPolicy(policy);
  }

  @Override
  public <M> Channel<M> channel(MessageTable<M> messages, Carrier carrier, Receiver<M> receiver) {
    simulation.observer().speaks(messages);
    return host.channel(messages, carrier, receiver);
  }

  @Override
  public long nowNanos() {
    return host.nowNanos();
  }

  @Override
  public long wallMillis() {
    return host.wallMillis();
  }

  @Override
  public List<Member> members() {
    return host.members();
  }

  @Override
  public @Nullable Member member(NodeId id) {
    return host.member(id);
  }

  @Override
  public Optional<StableView> stableView() {
    return host.stableView();
  }

  @Override
  public boolean isWrittenOff(NodeId id) {
    return host.isWrittenOff(id);
  }

  @Override
  public Choices choices() {
    return host.choices();
  }

  @Override
  public <K> Timers<K> timers(Consumer<K> onExpiry) {
    return host.timers(onExpiry);
  }

  @Override
  public DurableValue value(String name) {
    return host.value(name);
  }

  @Override
  public DurableKeys keys(String name) {
    return host.keys(name);
  }

  @Override
  public void serve(String subject, Handler handler) {
    host.serve(subject, handler);
  }

  @Override
  public void call(
      NodeId to, String subject, byte[] body, long timeoutNanos, Consumer<Outcome> done) {
    host.call(to, subject, body, timeoutNanos, done);
  }

  @Override
  public String tell(NodeId to, String subject, byte[] body) {
    return host.tell(to, subject, body);
  }

  @Override
  public <A, Q extends Question<A>> void answer(
      Class<Q> question, BiConsumer<Q, Consumer<A>> handler) {
    host.answer(question, handler);
  }

  @Override
  public void trace(TraceEvent event) {
    host.trace(event);
  }
}
