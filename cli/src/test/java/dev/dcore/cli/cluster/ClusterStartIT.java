package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
@Tag("soak")
class ClusterStartIT {
  @TempDir private Path data;

  @AfterEach
  void down() throws Exception {
    DownCommand.stopAll(ClusterFile.read(data).orElseThrow(), data);
  }

  @Test
  void newVotersWhosePortsAreTakenBeforeTheyStartGetOthers() throws Exception {
    ClusterPlan plan =
        ClusterPlan.make(
            data, new ClusterPlan.Request(3, null, "raft", null, true, List.of(), List.of()));
    List<RecordedNode> planned = plan.added();

    try (ServerSocket _ = take(planned.get(1).admin());
        ServerSocket _ = take(planned.get(2).address())) {
      var _ = new ClusterStart(plan.cluster(), data, new StartGate()).start(planned, planned);
    }

    List<RecordedNode> nodes = ClusterFile.read(data).orElseThrow().nodes();
    assertTrue(nodes.stream().allMatch(node -> node.serving(data).isPresent()), nodes::toString);
    assertEquals(planned.get(0).address(), nodes.get(0).address());
    assertNotEquals(planned.get(1).admin(), nodes.get(1).admin());
    assertNotEquals(planned.get(2).address(), nodes.get(2).address());
  }

  private static ServerSocket take(String address) throws IOException {
    return new ServerSocket(
        Address.parse(address).port(), 1, InetAddress.ofLiteral(FreePorts.HOST));
  }
}
