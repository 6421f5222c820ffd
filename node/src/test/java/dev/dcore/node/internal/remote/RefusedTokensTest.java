package dev.dcore.node.internal.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminClient.Refused;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RefusedTokensTest {
  private static final AdminClient REVOKED = client("revoked");

  private long nanos;
  private int sent;
  private final RefusedTokens tokens = new RefusedTokens(() -> nanos);

  private static AdminClient client(String token) {
    return new AdminClient("n1", Address.parse("127.0.0.1:1"), token);
  }

  private String refuse(AdminClient agent) throws Refused {
    sent++;
    throw new Refused(Failover.UNAUTHORIZED, agent.name() + " does not know the token");
  }

  private void callEverySecond(int times) {
    for (int i = 0; i < times; i++) {
      Refused e = assertThrows(Refused.class, () -> tokens.unlessRefused(REVOKED, this::refuse));
      assertEquals(ErrorCode.UNAUTHENTICATED, e.code());
      assertEquals("n1 does not know the token", e.getMessage());
      nanos += Duration.ofSeconds(1).toNanos();
    }
  }

  @Test
  void aRefusedTokenBacksOffToOneAttemptAMinute() {
    callEverySecond(65);
    assertEquals(8, sent);

    callEverySecond(600);
    assertEquals(18, sent);
  }

  @Test
  void anotherTokenIsSentAtOnce() throws IOException {
    callEverySecond(10);

    assertEquals("new", tokens.unlessRefused(client("new"), AdminClient::token));
  }
}
