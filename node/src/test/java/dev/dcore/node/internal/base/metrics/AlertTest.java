package dev.dcore.node.internal.base.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AlertTest {
  @Test
  void anAlertFiresBeforeTheStoreIsFull() {
    assertEquals(List.of(), firing(room(190)));
    assertEquals(List.of(Alert.STORE_FILLS), firing(room(200)));
    assertEquals(List.of(Alert.STORE_FILLS, Alert.STORE_FULL), firing(room(250)));
  }

  @Test
  void anAlertFiresNinetyDaysBeforeTheAuthorityExpires() {
    assertEquals(List.of(), firing("dcore_authority_remaining_seconds 7776001.0\n"));
    assertEquals(
        List.of(Alert.AUTHORITY_EXPIRES), firing("dcore_authority_remaining_seconds 7775999.0\n"));
  }

  @Test
  void eachQuotaIsComparedWithItsOwnLimit() {
    String quotas =
        """
        dcore_store_quota_limit_bytes{prefix="a/"} 10.0
        dcore_store_quota_limit_bytes{prefix="b/"} %s
        dcore_store_quota_used_bytes{prefix="a/"} 1.0
        dcore_store_quota_used_bytes{prefix="b/"} 100.0
        """;
    assertEquals(List.of(), firing(quotas.replace("%s", "200.0")));
    assertEquals(List.of(Alert.QUOTA_FULL), firing(quotas.replace("%s", "101.0")));
    assertEquals(List.of(Alert.QUOTA_FULL), firing(quotas.replace("%s", "0.0")));
  }

  private static String room(int heldOf256) {
    return """
    dcore_store_held_bytes %d.0
    dcore_store_limit_bytes 256.0
    """
        .formatted(heldOf256);
  }

  private static List<Alert> firing(String metrics) {
    List<Sample> samples = Sample.parse(metrics);
    return List.of(Alert.values()).stream()
        .filter(each -> each.worst(samples).isPresent())
        .toList();
  }

  @Test
  void theWorstOfSeveralValuesIsReported() {
    List<Sample> samples =
        Sample.parse(
            """
            # TYPE dcore_store_request_seconds_max gauge
            dcore_store_request_seconds_max{kind="read",outcome="done"} 9.0
            dcore_store_request_seconds_max{kind="write",outcome="done"} 2.0
            dcore_store_request_seconds_max{kind="write",outcome="unknown"} 3.0
            """);
    assertEquals(OptionalDouble.of(3), Alert.WRITES_SLOW.worst(samples));
    assertEquals(
        "dcore_store_request_seconds_max{kind=\"write\"} > 1", Alert.WRITES_SLOW.expression());
  }

  @Test
  void aLabelMayHaveAnyCharacter() {
    assertEquals(
        List.of(new Sample("a", new TreeMap<>(Map.of("b", "x\"} 1\\\n", "c", "")), 1e-3)),
        Sample.parse("a{b=\"x\\\"} 1\\\\\\n\",c=\"\"} 0.001\n"));
  }
}
