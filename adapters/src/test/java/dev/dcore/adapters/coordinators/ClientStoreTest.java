package dev.dcore.adapters.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Node;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the store through an agent's admin API, as a non-member such as `dcore lock` uses it.
@Tag("real-time")
class ClientStoreTest extends LinearizableStoreContract {
  @TempDir private static Path directory;
  private static Agent agent;

  @BeforeAll
  static void start() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    agent = Agent.start(Node.builder().name("n1").voters(), directory, any);
  }

  @AfterAll
  static void stop() {
    agent.close();
  }

  /// Only agents need a lease's keys, to check permissions, so no route exposes them.
  @Test
  @Override
  public void aLeaseListsTheKeysThatAreAttachedNow() {
    assertEquals(ErrorCode.UNSUPPORTED, ErrorCode.of(store().store().leaseKeys(1).exceptionNow()));
  }

  @Override
  protected KvStore open() throws Exception {
    try (LinearizableStore program = DcoreClient.connect(directory).coordination("program")) {
      return program.store();
    }
  }
}
