package dev.dcore.sim.service;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableValue;
import dev.dcore.kernel.service.Handler;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Receiver;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.sim.runtime.Simulation;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Wraps the `Host` on which a service runs, and forwards every call unchanged. When the service
/// opens a channel, the wrapper also tells the simulation's observer about the channel's message
/// types, so that reports can decode the messages.
record WatchedHost(Host host, Simulation simulation) implements Host {
  static Service.Factory around(Service.Factory service, Simulation simulation) {
    return host -> service.create(new WatchedHost(host, simulation));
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
