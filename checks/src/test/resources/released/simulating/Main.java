package simulating;

import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.consensus.RaftScenario;
import dev.dcore.sim.picture.Recording;
import dev.dcore.sim.picture.RunText;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Uses the engine, a tool that reads this module's records, a scenario and a node.
public final class Main implements Service {
  record Hello(String greeting) {}

  private final Host host;
  private final Channel<Hello> channel;

  Main(Host host) {
    this.host = host;
    this.channel = host.channel(Hello.class, Carrier.DATAGRAM, (_, _) -> {});
  }

  @Override
  public void start(NodeIdentity self) {
    host.every(
        Duration.ofSeconds(1),
        () -> host.members().forEach(each -> channel.send(each.id(), new Hello("ahoy"))));
  }

  public static void main(String[] arguments) {
    List<Recording> recordings = new ArrayList<>();
    new Trial(1, 2, FaultChoice.DRAWN, simulation -> recordings.add(Recording.of(simulation)))
        .start(Main::new)
        .runFor(Duration.ofSeconds(3));
    IO.println("drawn: " + RunText.messages(recordings.getFirst(), 100).toString().contains("ahoy"));

    IO.println("raft: " + RaftScenario.run(RaftScenario.Settings.of(1, 3)).passed());

    Simulated.run(
        1,
        1,
        _ -> {},
        cluster -> {
          cluster.heal();
          cluster.node(1).keyValues().put("greeting", "hello");
        });
    IO.println("stored");
  }
}
