package dev.dcore.bench.features;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.bench.process.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Runs the table's loads against one agent in this JVM. Each caller makes one operation.
@Tag("real-time")
class FeaturesTest {
  private static final int CALLERS = 3;

  @TempDir private static Path directory;
  private static Agent agent;
  private static DcoreClient client;
  private static Leader leader;

  @BeforeAll
  static void start() throws Exception {
    InetSocketAddress admin = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    agent = Agent.start(Node.builder().name("n1").voters(), directory, admin);
    client = DcoreClient.connect(directory);
    leader = new Leader(new Dcore(Path.of(".."), "java", "", directory), directory);
  }

  @AfterAll
  static void stop() {
    leader.close();
    client.close();
    agent.close();
  }

  /// Commands are left out, because they need a packaged build.
  @TestFactory
  Stream<DynamicTest> eachLoadPassesItsChecksAndLeavesNoKeys() {
    return Features.ALL.stream()
        .flatMap(
            feature ->
                feature.loads().keySet().stream()
                    .filter(via -> via != Via.COMMAND)
                    .map(
                        via ->
                            DynamicTest.dynamicTest(
                                feature.name() + ": " + via, () -> run(feature, via))));
  }

  private static void run(Feature feature, Via via) throws Exception {
    Turn turn = new Turn(via == Via.MEMBER ? agent.node() : client, leader, CALLERS, 300);

    double _ = turn.measure(Objects.requireNonNull(feature.loads().get(via)), Duration.ZERO);

    assertEquals(CALLERS, turn.operations());
    assertEquals(Map.of(), client.keyValues().list(turn.prefix()));
  }

  @Test
  void aPutThatStoresNothingGivesNoTime() {
    Feature.Load put = Objects.requireNonNull(Features.PUT.loads().get(Via.CLIENT));

    String failure =
        failureOf(
            turn -> {
              var _ = put.prepare(turn);
              return _ -> {};
            });

    assertTrue(failure.contains("a put was lost"), failure);
  }

  @Test
  void oneCallerThatFailsFailsTheTurn() {
    String failure =
        failureOf(
            _ ->
                caller -> {
                  if (caller == 1) {
                    throw new IOException("the disk is gone");
                  }
                });

    assertTrue(failure.contains("the disk is gone"), failure);
  }

  private static String failureOf(Feature.Load load) {
    Turn turn = new Turn(client, leader, CALLERS, 300);
    return assertThrows(TestbedFailed.class, () -> turn.measure(load, Duration.ZERO)).sentence();
  }

  @Test
  void aFeatureNeedsTheSumOfItsPlainOperationsBeforeAndAfterIt() {
    FeatureCosts.Baseline before = new FeatureCosts.Baseline(1, 10);
    FeatureCosts.Baseline after = new FeatureCosts.Baseline(3, 20);

    assertEquals(2 + 2 * 15, before.needed(Feature.needing(1, 2, "job"), after));
  }
}
