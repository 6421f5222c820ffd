package dev.dcore.kernel.internal.recipes.catalogue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.catalogue.Health;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.wire.Golden;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Pins the encoding, because registrations stay in stores for years.
class CatalogueBytesTest {
  @Test
  void bytesArePinned() throws Exception {
    Registration registration =
        new Registration(
            "web",
            new Address("10.0.0.7", 8080),
            List.of("v1", "eu"),
            "n1",
            "http:/health",
            5_000_000_000L);
    Golden.check("registration", CatalogueKeys.REGISTRATIONS.encode(registration));
    assertEquals(registration, CatalogueKeys.REGISTRATIONS.decode(Golden.read("registration")));

    Health health = new Health(300, true, "HTTP status 503");
    Golden.check("health", CatalogueKeys.HEALTHS.encode(health));
    assertEquals(health, CatalogueKeys.HEALTHS.decode(Golden.read("health")));
  }
}
