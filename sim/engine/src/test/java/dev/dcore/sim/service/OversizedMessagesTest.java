package dev.dcore.sim.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // It reads stderr.
final class OversizedMessagesTest {
  record Archive(byte[] bytes) {}

  record Send() implements Question<Boolean> {}

  private static Service sender(Host host) {
    var channel = host.channel(Archive.class, Carrier.STREAM, (_, _) -> {});
    host.answer(
        Send.class,
        (_, answer) -> {
          channel.send(host.members().getLast().id(), new Archive(new byte[17 << 20]));
          answer.accept(true);
        });
    return new Service() {};
  }

  @Test
  void aRunThatPassesStillWarns() {
    SimulatedCluster cluster = SimulatedCluster.start(1, 2, OversizedMessagesTest::sender);
    PrintStream original = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      var _ = cluster.ask(cluster.nodes().getFirst(), new Send());
    } finally {
      System.setErr(original);
    }

    assertTrue(printed.toString(UTF_8).contains("Archive is never sent"), printed::toString);
  }
}
