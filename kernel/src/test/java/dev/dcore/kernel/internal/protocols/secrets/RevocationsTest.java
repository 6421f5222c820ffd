package dev.dcore.kernel.internal.protocols.secrets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RevocationsTest {
  private static final NodeId N1 = new NodeId(0, 1);
  private static final NodeId N2 = new NodeId(0, 2);
  private static final String EARLIER = "2030-01-01T00:00:00Z";
  private static final String NOW = "2030-01-02T00:00:00Z";
  private static final Secrets REVOKED = Secrets.NONE.with(Revocations.ofName("b", "1"), N2);

  @Test
  void revokedNameIsRefusedWithEveryCertificate() {
    assertTrue(refuses(REVOKED, "b", "5e1", EARLIER));
    assertTrue(refuses(REVOKED, "b", "5e2", NOW));
    assertFalse(refuses(REVOKED, "b1", "5e3", NOW));
  }

  @Test
  void admissionLetsInOnlyNewCertificatesAndTheOneThatItNames() {
    Secrets admitted = admit(REVOKED, "5e1");

    assertFalse(refuses(admitted, "b", "5e3", NOW));
    assertFalse(refuses(admitted, "b", "5e1", EARLIER));
    assertTrue(refuses(admitted, "b", "5e2", EARLIER));
  }

  @Test
  void admissionDoesNotLiftARevocationThatItsWriterDidNotKnow() {
    Secrets elsewhere = Secrets.NONE.with(Revocations.ofName("b", "2"), N1);

    Secrets merged = admit(REVOKED, "").merge(elsewhere);

    assertTrue(refuses(merged, "b", "5e3", NOW));
    assertFalse(refuses(admit(merged, ""), "b", "5e3", NOW));
  }

  @Test
  void memberWithARevokedNameIsShutOutUnderAnotherSubjectUnlessOthersShareIt() {
    Secrets disguised = announce(REVOKED, "b", N1, "other name");

    assertTrue(refuses(disguised, "other name", "5e1", NOW));
    assertEquals(Set.of(N1), disguised.keyring(Protection.COMPLETE).revoked());
    assertFalse(refuses(announce(disguised, "a", N2, "other name"), "other name", "5e1", NOW));
  }

  private static Secrets announce(Secrets before, String member, NodeId id, String subject) {
    Announced own = new Announced(member, "5e1", id.toString(), NOW, false, subject);
    return before.with(new TreeMap<>(Map.of(own.entry(), own.value())), id);
  }

  private static Secrets admit(Secrets before, String serial) {
    return before.with(new Revocations(before).admission("b", NOW, serial), N2);
  }

  private static boolean refuses(Secrets secrets, String subject, String serial, String issuedAt) {
    return !new Revocations(secrets).refusal(subject, serial, issuedAt).isEmpty();
  }
}
