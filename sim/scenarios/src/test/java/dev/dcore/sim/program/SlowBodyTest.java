package dev.dcore.sim.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.http.HttpLimits;
import dev.dcore.node.admin.AdminClient;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class SlowBodyTest {
  @Test
  void aBodyTimesOutOnlyAfterItsLastPart() {
    Duration stall = HttpLimits.DEFAULT.stallWait();
    Runs.calmly(
        () -> {
          SecuredAgents agents = new SecuredAgents();
          agents.start();
          AdminClient agent = agents.owner("n1");
          String head =
              "GET /v1/members HTTP/1.0\r\nAuthorization: Bearer %s\r\nContent-Length: 9\r\n\r\n"
                  .formatted(agent.token());
          try (Socket socket = new Socket(agent.address().host(), agent.address().port())) {
            socket.getOutputStream().write(head.getBytes(UTF_8));
            for (int i = 0; i < 2; i++) {
              Thread.sleep(stall.multipliedBy(3).dividedBy(4));
              socket.getOutputStream().write('a');
            }
            long lastNanos = System.nanoTime();
            String answer = new String(socket.getInputStream().readAllBytes(), UTF_8);

            assertTrue(answer.startsWith("HTTP/1.1 408"), answer);
            assertEquals((double) stall.toSeconds(), (System.nanoTime() - lastNanos) / 1e9, 1);
          }
        });
  }
}
