package dev.dcore.node.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.Security;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CertificatesTest {
  @Test
  void formerMembersAboveTheLimitAreDroppedByExpiry() {
    List<Security.Certificate> all = new ArrayList<>();
    all.add(new Security.Certificate("member", "", "", Instant.EPOCH, false, false));
    all.add(new Security.Certificate("issuer", "", "", Instant.EPOCH, true, false));
    all.add(new Security.Certificate("revoked", "", "", Instant.EPOCH, false, true));
    for (int i = 1; i <= 1_002; i++) {
      all.add(new Security.Certificate("p" + i, "", "", Instant.ofEpochSecond(i), false, false));
    }

    assertEquals(List.of("p2", "p1"), Certificates.surplus(all, Set.of("member")));
    Set<String> stillListed = Set.copyOf(all.stream().map(each -> each.member()).toList());
    assertEquals(List.of("p2", "p1"), Certificates.surplus(all, stillListed, Set.of("member")));
  }

  @Test
  void formerHoldersOfTheCaKeyHaveALimitToo() {
    List<Security.Certificate> all = new ArrayList<>();
    for (int i = 1; i <= 1_102; i++) {
      all.add(new Security.Certificate("p" + i, "", "", Instant.ofEpochSecond(i), true, false));
    }

    assertEquals(List.of("p2", "p1"), Certificates.surplus(all, Set.of()));
  }
}
