package dev.dcore.checks.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.testbed.process.Child;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs("curl")
class ApiIT {
  private static JsonObject curl(URI node, String... options) throws Exception {
    List<String> command = new ArrayList<>(List.of("curl", "-sS", "-m", "30"));
    command.addAll(List.of(options));
    command.add(node + "/counters/visits");
    return JsonObject.parse(Child.run(Duration.ofSeconds(40), command).out());
  }

  @Test
  void aCounterSurvivesItsOwner() throws Exception {
    ExampleCluster cluster = ExampleCluster.running();
    Map<String, URI> nodes = cluster.addresses("api");
    long sum = 0;
    for (URI node : nodes.values()) {
      sum += 5;
      assertEquals(sum, curl(node, "-d", "5").number("value"));
    }
    String owner = curl(nodes.get("n1")).text("node");
    cluster.kill(owner);
    nodes.remove(owner);
    long total = sum;
    for (URI node : nodes.values()) {
      ExampleCluster.await(
          "a node that lives has the counter",
          () -> {
            JsonObject answer = curl(node);
            if (answer.containsKey("value")) {
              assertEquals(total, answer.number("value"));
            }
            return answer.containsKey("node") && nodes.containsKey(answer.text("node"));
          });
    }
  }
}
