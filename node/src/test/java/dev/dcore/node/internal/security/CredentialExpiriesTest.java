package dev.dcore.node.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CredentialExpiriesTest {
  private final CredentialExpiries expiries = new CredentialExpiries(Stream::empty);

  @Test
  void aRenewalCountsOnceTheOldCertificateIsOutOfUse() {
    expiries.onCertificate("a", day(0), day(90), day(85));
    expiries.onCertificate("a", day(85), day(175), day(85).plusSeconds(60));
    assertEquals(List.of(day(90)), ends(86));

    expiries.onCertificate("a", day(85), day(175), day(86));
    assertEquals(List.of(day(175)), ends(86));
  }

  @Test
  void shortLivedLongExpiredAndUnusedCertificatesAreOmitted() {
    expiries.onCertificate("build", day(10), day(11), day(10));
    expiries.onCertificate("expires", day(0), day(12), day(10));
    expiries.onCertificate("retired", day(0), day(90), day(10));

    assertEquals(List.of(day(12), day(90)), ends(10));
    assertEquals(List.of(day(90)), ends(14));
    assertEquals(List.of(), ends(19));
  }

  @Test
  void manyHoldersDoNotDisplaceAnUrgentOne() {
    expiries.onCertificate("urgent", day(0), day(11), day(10));
    for (int i = 0; i < 1_000; i++) {
      expiries.onCertificate("client" + i, day(0), day(90), day(10));
    }
    assertEquals(CredentialExpiries.HOLDERS_MAX, ends(10).size());
    assertEquals(day(11), ends(10).getFirst());
  }

  private List<Instant> ends(int today) {
    return expiries.mostUrgent(day(today)).stream().map(CredentialExpiries.Expiry::ends).toList();
  }

  private static Instant day(int number) {
    return Instant.EPOCH.plus(Duration.ofDays(number));
  }
}
