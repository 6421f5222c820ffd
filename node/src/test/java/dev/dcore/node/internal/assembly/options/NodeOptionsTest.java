package dev.dcore.node.internal.assembly.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Node;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("real-time")
class NodeOptionsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shared-keys=yes                     | dcore.shared-keys requires dcore.coordinator gossip
          endpoints=a:1                       | dcore.endpoints requires dcore.coordinator etcd or zookeeper
          coordinator=ETCD                    | dcore.coordinator is etcd, but dcore.endpoints is not set
          coordinator=gossip no-replica=true  | dcore.no-replica needs a replicated store, which dcore.coordinator gossip lacks
          insecure=true join-token=t          | dcore.insecure and dcore.join-token cannot be combined
          """)
  void aRuleNamesTheOptionsAsTheUserWroteThem(String given, String problem) {
    Map<String, String> values = new HashMap<>();
    for (String pair : given.split(" ", -1)) {
      values.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
    }
    NodeOptions options = new StartProperties(values).options();

    assertEquals(
        problem,
        assertThrows(Misconfigured.class, () -> options.applyTo(Node.builder())).problem());
  }

  @Test
  void theBuilderFollowsTheSameRule() {
    Exception refusal =
        assertThrows(
            IllegalArgumentException.class,
            () -> Node.builder().name("a").sharedKeys(true).start());

    assertTrue(String.valueOf(refusal.getMessage()).startsWith("sharedKeys requires"));
  }
}
