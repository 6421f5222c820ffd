package dev.dcore.sim.service;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/// Greets each member until it has greeted back.
final class Greetings implements Service {
  record Hello(boolean back) {}

  /// Asks how many members have greeted this node.
  record HowMany() implements Question<Integer> {}

  private static final MessageTable<Hello> MESSAGES =
      new MessageTable.Builder<Hello>()
          .add(
              128,
              Hello.class,
              RecordCodec.<Hello>of("Hello")
                  .flag(1, Hello::back)
                  .build(values -> new Hello(values.flag(1))))
          .build();

  private static final long PERIOD_NANOS = Duration.ofSeconds(1).toNanos();

  private final Host host;
  private final Channel<Hello> channel;
  private final Timers<String> timers;
  private final Set<String> greeted = new TreeSet<>();

  Greetings(Host host) {
    this.host = host;
    this.channel = host.channel(MESSAGES, Carrier.DATAGRAM, this::onHello);
    this.timers = host.timers(_ -> greet());
    host.answer(HowMany.class, (_, answer) -> answer.accept(greeted.size()));
  }

  @Override
  public void start(NodeIdentity self) {
    greet();
  }

  private void greet() {
    for (Member member : host.members()) {
      if (!greeted.contains(member.id().toString())) {
        channel.send(member.id(), new Hello(false));
      }
    }
    timers.set("round", PERIOD_NANOS);
  }

  private void onHello(NodeId sender, Hello hello) {
    greeted.add(sender.toString());
    if (!hello.back()) {
      channel.send(sender, new Hello(true));
    }
  }
}
