package dev.dcore.node.internal.messaging;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class ChannelsTest {
  @Test
  void aChannelIsForgottenWithItsLastHandler() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      WeakReference<String> name = useChannel(cluster.node(1));
      long deadline = System.nanoTime() + PATIENCE.toNanos();
      while (!name.refersTo(null) && System.nanoTime() < deadline) {
        System.gc();
      }
      assertNull(name.get());
    }
  }

  private static WeakReference<String> useChannel(Node node) {
    String name = "channel-of-" + node.name();
    node.messages().reliable(name).on("kind", String.class, (_, _) -> {}).close();
    return new WeakReference<>(name);
  }
}
