import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import kafka.Kafka;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/// Three unmodified Kafka brokers, a producer and a consumer: is an acknowledged message ever lost?
/// It needs `org.apache.kafka:kafka_2.13:4.4.0`. To test your own service, keep [#startBrokers] and
/// [Broker].
class KafkaTest {
  static final String SERVERS = "kafka1:9092,kafka2:9092,kafka3:9092";
  static final String TOPIC = "orders";
  static final int PARTITIONS = 3;
  static final Duration PERIOD = Duration.ofMillis(250);

  /// By default Kafka acknowledges before it syncs, so a power loss of all brokers loses messages.
  static final String SYNC_EACH_MESSAGE = "log.flush.interval.messages=1";

  static final String CONFIGURATION =
      """
      node.id=%1$d
      process.roles=broker,controller
      controller.quorum.voters=1@kafka1:9093,2@kafka2:9093,3@kafka3:9093
      controller.listener.names=CONTROLLER
      listeners=PLAINTEXT://kafka%1$d:9092,CONTROLLER://kafka%1$d:9093
      log.dirs=/data/kafka
      num.partitions=%2$d
      default.replication.factor=3
      min.insync.replicas=2
      # With short timeouts, more faults lead to a failover.
      broker.heartbeat.interval.ms=500
      broker.session.timeout.ms=2000
      # These only make a run cheaper.
      metadata.max.idle.interval.ms=0
      log.index.size.max.bytes=4096
      group.initial.rebalance.delay.ms=0
      offsets.topic.num.partitions=1
      log.cleaner.dedupe.buffer.size=2097152
      num.network.threads=1
      num.io.threads=2
      """;

  @Seeds(5)
  void noAcknowledgedMessageIsLost(long seed) {
    Simulated.run(seed, () -> sendUnderFaults("all", SYNC_EACH_MESSAGE));
  }

  static void sendUnderFaults(String acks, String brokerSettings) throws InterruptedException {
    Simulated.heal(); // No faults until the first messages have arrived.
    startBrokers(brokerSettings);
    Simulated.machine("producer").property("acks", acks);
    NavigableSet<Long> acknowledged = start("producer", Producer.class);
    NavigableSet<Long> consumed = start("consumer", Consumer.class);
    awaitMessagesAfter(0, consumed);

    Simulated.faults(Duration.ofSeconds(15));
    Thread.sleep(Duration.ofSeconds(25));
    Simulated.heal();

    // A new consumer group reads the topic from its beginning.
    assertReceives(acknowledged, start("auditor", Consumer.class), "are lost");
    assertReceives(acknowledged, consumed, "were skipped by the consumer");
  }

  static void startBrokers(String settings) throws InterruptedException {
    for (int id = 1; id <= 3; id++) {
      Simulated.machine("kafka" + id)
          .write("/etc/kafka.properties", CONFIGURATION.formatted(id, PARTITIONS) + settings)
          .start(Broker.class, "/etc/kafka.properties");
    }
    for (int id = 1; id <= 3; id++) {
      Simulated.machine("kafka" + id).awaitPort(9092);
    }
  }

  /// Starts a client, and returns the set in which it records its messages.
  static NavigableSet<Long> start(String name, Class<?> client) {
    NavigableSet<Long> messages = new TreeSet<>();
    Simulated.share(name, messages);
    Simulated.machine(name).start(client, name);
    return messages;
  }

  @SuppressWarnings("unchecked")
  static NavigableSet<Long> messagesOf(String name) {
    return Simulated.shared(name, NavigableSet.class);
  }

  static void assertReceives(NavigableSet<Long> sent, NavigableSet<Long> received, String otherwise)
      throws InterruptedException {
    NavigableSet<Long> missing = new TreeSet<>(sent);
    awaitMessagesAfter(Simulated.nanos(), received);
    missing.removeAll(received);
    assert missing.isEmpty() : missing.size() + " acknowledged messages " + otherwise;
  }

  /// Waits for a later message from each partition.
  static void awaitMessagesAfter(long nanos, NavigableSet<Long> received)
      throws InterruptedException {
    Set<Integer> partitions = new TreeSet<>();
    for (int second = 0; partitions.size() < PARTITIONS; second++) {
      assert second < 180 : "new messages arrive only from the partitions " + partitions;
      Thread.sleep(1_000);
      List.copyOf(received.tailSet(nanos)).forEach(each -> partitions.add(partitionOf(each)));
    }
  }

  static int partitionOf(long message) {
    return (int) (message / PERIOD.toNanos() % PARTITIONS);
  }

  /// Does what `kafka-storage.sh` and `kafka-server-start.sh` do.
  static class Broker {
    public static void main(String[] file) {
      String format = "format --ignore-formatted --cluster-id MkU3OEVBNTcwNTJENDM2Qk --config ";
      StorageTool.execute((format + file[0]).split(" "), System.out);
      Kafka.main(file);
    }
  }

  /// Each message is the time at which it is sent, so messages increase, even across crashes.
  static class Producer {
    public static void main(String[] name) throws InterruptedException {
      Properties settings = new Properties();
      settings.put("bootstrap.servers", SERVERS);
      settings.put("acks", System.getProperty("acks"));
      try (var producer = new KafkaProducer<>(settings, new LongSerializer(), new LongSerializer())) {
        while (true) {
          long message = Simulated.nanos();
          var record = new ProducerRecord<>(TOPIC, partitionOf(message), message, message);
          producer.send(record, (_, failure) -> {
            if (failure == null) {
              messagesOf(name[0]).add(message);
            }
          });
          Thread.sleep(PERIOD);
        }
      }
    }
  }

  static class Consumer {
    public static void main(String[] name) {
      Properties settings = new Properties();
      settings.put("bootstrap.servers", SERVERS);
      settings.put("group.id", name[0]);
      settings.put("auto.offset.reset", "earliest");
      settings.put("session.timeout.ms", "10000");
      try (var consumer = new KafkaConsumer<>(settings, new LongDeserializer(), new LongDeserializer())) {
        consumer.subscribe(List.of(TOPIC));
        while (true) {
          consumer.poll(Duration.ofSeconds(1)).forEach(each -> messagesOf(name[0]).add(each.value()));
        }
      }
    }
  }
}
