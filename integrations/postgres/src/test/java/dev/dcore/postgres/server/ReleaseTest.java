package dev.dcore.postgres.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReleaseTest {
  @ParameterizedTest
  @CsvSource({
    "postgres:15.4-alpine3.18, same",
    "mirror.example:5000/library/postgres:15-alpine@sha256:0a, same",
    "postgres:15, differs",
    "postgres:16-alpine, differs",
    "postgres:alpine, differs",
    "postgres:latest, differs",
    "pgvector/pgvector:0.8.0-pg16, differs",
    "postgres:13, refused",
    "postgres:9.6.12, refused",
    "example/seeded-postgres:16, refused"
  })
  void anImageRunsOnlyIfTheServerCannotAcceptMoreOrTheUserChoseIt(String image, String expected) {
    Release found = new Release(15, false);

    String verdict = found.difference(image).isPresent() ? "differs" : "same";

    assertEquals(expected, found.objection(image).isPresent() ? "refused" : verdict);
    assertEquals(Optional.empty(), new Release(15, true).objection(image));
  }
}
