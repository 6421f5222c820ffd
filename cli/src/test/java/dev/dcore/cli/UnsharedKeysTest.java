package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.internal.members.OptionComparison;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// Checks the warning for members that differ in sharing their keys. The test is in this module
/// because it needs a logging backend.
@Tag("real-time")
class UnsharedKeysTest {
  @TempDir private Path directory;

  @Test
  void aDifferenceIsLoggedAndDoctorNamesItOnEitherAgent() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger(OptionComparison.class);
    CountDownLatch both = new CountDownLatch(2);
    AppenderBase<ILoggingEvent> log =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            both.countDown();
          }
        };
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.WARN);
    NodeBuilder sharing = builder("n1").coordinator(Coordinators.gossip());
    try (Node first = sharing.admin().start();
        Node second =
            builder("n2").sharedKeys(false).seeds(first.address().toString()).admin().start()) {
      assertTrue(both.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
      for (Node node : List.of(first, second)) {
        String said =
            new Dcore(directory, Map.of())
                .run("doctor", "--data-dir", node.dataDirectory().toString())
                .out();
        assertTrue(said.contains("--shared-keys (off at n2; on at n1)"), said);
        assertFalse(said.contains("--expect"), said);
      }
    } finally {
      logger.setLevel(null);
      logger.detachAppender(log);
    }
  }

  private NodeBuilder builder(String name) {
    return Node.builder().name(name).dataDirectory(directory.resolve(name));
  }
}
