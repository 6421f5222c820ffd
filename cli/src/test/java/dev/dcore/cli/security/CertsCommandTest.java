package dev.dcore.cli.security;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.internal.security.SecurityApi.Certificate;
import dev.dcore.node.internal.security.SecurityApi.CertificateList;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertsCommandTest {
  @ParameterizedTest
  @CsvSource({
    "2200, false, false, good",
    "2200, false, true, CA expired",
    "2020, false, false, expired",
    "2020, true, true, revoked"
  })
  void onlyAValidCertificateOfAValidAuthorityIsGood(
      int year, boolean revoked, boolean authorityExpired, String state) {
    Instant ends = Instant.parse(year + "-01-01T00:00:00Z");
    var certificate = new Certificate("a", "1f", ends, false, revoked, false);

    String table =
        CertsCommand.Show.text(new CertificateList(List.of(certificate), null, authorityExpired));

    assertTrue(table.matches("(?s).*Z +" + state + " +no .*"), table);
  }
}
