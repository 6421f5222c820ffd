package dev.dcore.node.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Codec;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class AnswerSourceTest {
  @Test
  void anAbortedStreamDoesNotAppearComplete() throws Exception {
    Stream<byte[]> parts = Stream.generate(() -> new byte[100_000]).limit(100);
    AnswerSource source =
        new AnswerSource(
            Scheduler.SYSTEM,
            new Payloads(Codec.JSON_RECORDS),
            NodeId.NONE,
            parts,
            Duration.ofMillis(20));
    Thread reader = Thread.ofVirtual().start(() -> assertDoesNotThrow(source::run));
    reader.join();
    AnswerBatch batch = source.next(1, 0);
    assertTrue(batch.ended() && batch.failure().contains("read nothing"), batch.failure());
    assertTrue(batch.answers().size() < 10, "it was read to its end");
  }
}
