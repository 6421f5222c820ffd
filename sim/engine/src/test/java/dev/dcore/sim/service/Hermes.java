package dev.dcore.sim.service;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.DurableRecord;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Hermes (Katsarakis et al., ASPLOS 2020) for one key and a fixed group, with the copy on disk. A
/// write invalidates every replica, and then validates them. A valid replica reads locally. A
/// replica that stays invalid replays the write.
final class Hermes implements Service {
  enum Bug {
    NONE,
    VALIDATION_IGNORES_TIMESTAMP,
    VALIDATION_IGNORES_TIE_BREAKER,
    RESTARTS_VALID
  }

  static final long LOSS = Duration.ofMillis(500).toNanos();

  sealed interface Request extends Question<Long> {}

  record Read() implements Request {}

  record Write(long value) implements Request {}

  record Copy(long version, String writer, long value) {
    boolean newerThan(Copy other) {
      return version != other.version
          ? version > other.version
          : writer.compareTo(other.writer) > 0;
    }
  }

  sealed interface Message {}

  record Inv(Copy copy) implements Message {}

  record Ack(Copy copy) implements Message {}

  record Val(Copy copy) implements Message {}

  record Waiting(Request request, Consumer<Long> answer) {}

  final Host host;
  final int nodes;
  final Bug bug;
  final Channel<Message> channel;
  final Timers<String> timers;
  final DurableRecord<Copy> disk;
  final Deque<Waiting> stalled = new ArrayDeque<>();
  final Set<NodeId> acks = new TreeSet<>();
  Copy own = new Copy(0, "", 0);
  @Nullable Copy driving;
  @Nullable Consumer<Long> writer;
  boolean valid;

  Hermes(Host host, int nodes, Bug bug) {
    this.bug = bug;
    this.host = host;
    this.nodes = nodes;
    channel = host.channel(Message.class, Carrier.DATAGRAM, this::onMessage);
    timers = host.timers(_ -> onTimeout());
    disk = host.value("copy", own);
    host.answer(Read.class, this::ask);
    host.answer(Write.class, this::ask);
  }

  @Override
  public void start(NodeIdentity self) {
    own = disk.get();
    valid = own.version() == 0 || bug == Bug.RESTARTS_VALID;
    if (!valid) {
      timers.set("loss", LOSS);
    }
  }

  void ask(Request request, Consumer<Long> answer) {
    stalled.add(new Waiting(request, answer));
    serve();
  }

  void serve() {
    while (valid && driving == null && !stalled.isEmpty()) {
      Waiting next = stalled.remove();
      if (next.request() instanceof Write(long value)) {
        writer = next.answer();
        own = new Copy(own.version() + 1, host.name(), value);
        valid = false;
        drive();
      } else {
        next.answer().accept(own.value());
      }
    }
  }

  void drive() {
    Copy copy = own;
    driving = copy;
    acks.clear();
    disk.save(copy, () -> invalidate(copy));
  }

  void invalidate(Copy copy) {
    host.members().forEach(member -> channel.send(member.id(), new Inv(copy)));
    timers.set("loss", LOSS);
  }

  void onTimeout() {
    if (driving != null) {
      Copy copy = driving;
      disk.save(own, () -> invalidate(copy));
    } else if (!valid) {
      drive();
    }
  }

  void onMessage(NodeId sender, Message message) {
    switch (message) {
      case Inv(Copy copy) -> {
        if (copy.newerThan(own)) {
          own = copy;
          valid = false;
          timers.set("loss", LOSS);
        }
        disk.save(own, () -> channel.send(sender, new Ack(copy)));
      }
      case Ack(Copy copy) -> {
        if (!copy.equals(driving)) {
          return;
        }
        acks.add(sender);
        if (acks.size() < nodes) {
          return;
        }
        driving = null;
        acks.clear();
        if (writer != null) {
          writer.accept(copy.value());
        }
        writer = null;
        host.trace("commits " + copy);
        host.members().forEach(member -> channel.send(member.id(), new Val(copy)));
      }
      case Val(Copy copy) -> {
        valid |=
            copy.equals(own)
                || bug == Bug.VALIDATION_IGNORES_TIMESTAMP
                || (bug == Bug.VALIDATION_IGNORES_TIE_BREAKER && copy.version() == own.version());
        if (valid && driving == null) {
          timers.cancel("loss");
        }
        serve();
      }
    }
  }
}
