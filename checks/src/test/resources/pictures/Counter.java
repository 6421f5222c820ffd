import dev.dcore.kernel.identity.*;
import dev.dcore.kernel.service.*;
import dev.dcore.sim.service.*;
import java.time.Duration;
import java.util.*;

/// Each node sends bursts to its successor, which ignores every third message.
class Counter implements Service {
  record Add(int number, String note) {}

  final Host host;
  final Channel<Add> channel;
  final List<String> early = new ArrayList<>(Collections.nCopies(30, "a long entry of a log"));
  final List<String> log = new ArrayList<>(early);
  int last;

  Counter(Host host) {
    this.host = host;
    channel = host.channel(Add.class, Carrier.STREAM, (_, add) -> {
      if (add.number() % 3 != 0) {
        last = add.number();
      }
    });
  }

  public void start(NodeIdentity self) {
    int next = Integer.parseInt(host.name().substring(1)) % 60 + 1;
    host.every(Duration.ofSeconds(3), () -> {
      log.add("sent\t" + log.size());
      host.members().stream().filter(each -> each.name().equals("n" + next)).forEach(each -> {
        for (int i = 1; i <= 6; i++) {
          channel.send(each.id(), new Add(6 * log.size() + i, "a\nb"));
        }
      });
    });
  }

  static void simulate(Trial trial) {
    trial.start(Counter::new).runFor(Duration.ofSeconds(7));
    throw new IllegalStateException("the end");
  }
}
