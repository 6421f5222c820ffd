package dev.dcore.postgres.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.postgres.server.Image;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class EntrypointTest {
  private final List<String> refused = new ArrayList<>();

  @Test
  void theLastValueOfASettingWinsHoweverItIsSpelled() {
    Image image =
        Entrypoint.read(
            Map.of("POSTGRES_PASSWORD", "p", "TZ", "CET", "POSTGRES_INITDB_ARGS", "-E utf-8"),
            List.of("-c", "TimeZone=UTC", "-cwork_mem=1MB", "--work-mem=2MB", "-c", "a.b=c=d"),
            refused::add);

    var settings =
        Map.of(
            "timezone", "UTC", "work_mem", "2MB", "a.b", "c=d", "max_prepared_transactions", "0");
    assertEquals(new Image("postgres", "p", "postgres", settings, null), image);
    assertEquals(List.of(), refused);
  }

  @Test
  void everythingElseIsRefusedByName() {
    var _ =
        Entrypoint.read(
            Map.of("POSTGRES_INITDB_ARGS", "--encoding=LATIN1", "NEW", "1"),
            List.of("postgres", "-N", "5"),
            refused::add);

    assertEquals(
        List.of(
            "an empty POSTGRES_PASSWORD",
            "NEW",
            "POSTGRES_INITDB_ARGS",
            "the command from '-N' on"),
        refused);
  }
}
