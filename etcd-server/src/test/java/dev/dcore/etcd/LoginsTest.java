package dev.dcore.etcd;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.security.PasswordKey;
import dev.dcore.kernel.internal.store.access.AccountChange;
import dev.dcore.kernel.internal.store.access.Accounts;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class LoginsTest {
  @Test
  void aTokenNeedsItsSignatureAndExpiresUnlessItIsUsed() throws Exception {
    byte[] hash = PasswordKey.hash("word");
    Accounts accounts = AccountChange.addUser("app", hash).apply(Accounts.NONE);
    PasswordKey key = PasswordKey.open(hash, "word").orElseThrow();
    String token = Tokens.issue("app", key, accounts, 0);
    String later = Tokens.issue("app", key, accounts, 1);
    long idle = Tokens.IDLE_MAX.toMillis();
    Tokens tokens = new Tokens();

    String mixed = later.substring(0, later.indexOf('.')) + token.substring(token.indexOf('.'));
    for (String each : new String[] {mixed, ".", "no token", token + "A"}) {
      assertNull(tokens.user(each, accounts, 0, false), each);
    }
    assertNotNull(tokens.user(token, accounts, idle, false));
    assertNotNull(tokens.user(token, accounts, 2 * idle, false));
    assertNull(new Tokens().user(token, accounts, 2 * idle, false));
    assertNull(tokens.user(token, accounts, 4 * idle, false));
    assertNotNull(tokens.user(token, accounts, 4 * idle, true));
  }

  @Test
  void failuresHoldBackOnlyTheirAddressAndAreForgiven() {
    InetAddress one = InetAddress.ofLiteral("127.0.0.1");
    LoginLimiter attempts = new LoginLimiter();
    for (int i = 0; i < LoginLimiter.FAILURES_PER_NAME; i++) {
      assertTrue(attempts.allows(one, "app", 0));
      attempts.onFailure(one, "app", 0);
    }

    assertFalse(attempts.allows(one, "app", 0));
    assertTrue(attempts.allows(one, "other", 0));
    assertTrue(attempts.allows(InetAddress.ofLiteral("127.0.0.2"), "app", 0));
    for (int i = 0; i < 50; i++) {
      attempts.onFailure(one, "user" + i, 0);
    }
    assertFalse(attempts.allows(one, "other", 0));
    assertTrue(attempts.allows(one, "app", LoginLimiter.PERIOD.toNanos()));
  }
}
