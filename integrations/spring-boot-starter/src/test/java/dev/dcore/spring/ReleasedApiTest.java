package dev.dcore.spring;

import dev.dcore.kernel.released.ReleasedApi;
import org.junit.jupiter.api.Test;

/// Programs written against a released API must still compile and link against the current one.
class ReleasedApiTest {
  @Test
  void everyReleasedExportIsKeptAndEveryNewOneIsListed() throws Exception {
    ReleasedApi.assertKept("api-spring.txt", DcoreProperties.class);
  }
}
