// issue:   KAFKA-4950
// release: org.apache.kafka:kafka-clients:2.0.0
// fixed:   org.apache.kafka:kafka-clients:2.0.1
// options: --faults none --preempt fields
// seed:    2
// fails:   the metric cannot be read: java.util.ConcurrentModificationException

import dev.dcore.sim.program.Simulated;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/// A monitoring thread can read how many partitions a consumer has while they change. Manual
/// assignment needs no broker.
class Kafka4950 {
  public static void main(String[] arguments) throws Exception {
    Simulated.machine("consumer").start(Consumer.class).awaitExit();
  }

  static class Consumer {
    public static void main(String[] arguments) throws Exception {
      Map<String, Object> settings = Map.of("bootstrap.servers", "localhost:9092");
      try (KafkaConsumer<String, String> consumer =
          new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
        Metric assigned =
            consumer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("assigned-partitions"))
                .findFirst()
                .orElseThrow();
        Thread.ofPlatform().daemon().start(() -> monitor(assigned));
        for (int i = 0; i < 100; i++) {
          consumer.assign(
              IntStream.range(i, i + 8).mapToObj(n -> new TopicPartition("orders", n)).toList());
          Thread.sleep(10);
        }
      }
    }

    static void monitor(Metric metric) {
      try {
        while (true) {
          metric.metricValue();
          Thread.sleep(2);
        }
      } catch (InterruptedException | RuntimeException e) {
        throw new AssertionError("the metric cannot be read: " + e, e);
      }
    }
  }
}
