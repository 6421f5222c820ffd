package dev.dcore.spring;

import dev.dcore.kernel.chaos.Fault;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.metrics.Health;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/// The application that [Failover] drives. It is also compiled into the project outside the
/// checkout. All instances append lines of the form `EVENT INSTANCE TOKEN` to one file.
@EnableScheduling
public class JournaledJobs {
  static final String JOURNAL = "journal";

  /// The run that deletes this file blocks until it is interrupted.
  static final String HOLD = "hold";

  private final Node node;
  private final Path directory;

  JournaledJobs(Node node, @Value("${journal}") String directory) {
    this.node = node;
    this.directory = Path.of(directory);
  }

  @Bean
  static NodeCustomizer chaos() {
    return node -> node.chaos(true);
  }

  @Scheduled(fixedRate = 100)
  @OnOneInstance
  void work() throws IOException {
    write("begin");
    try {
      if (Files.deleteIfExists(directory.resolve(HOLD))) {
        write("holding");
        new CountDownLatch(1).await();
      }
      write("end");
    } catch (InterruptedException _) {
      write("interrupted");
    }
  }

  @Scheduled(cron = "* * * * * *")
  @OnOneInstance
  void tick() throws IOException {
    write("tick@" + ScheduledRun.current().tick().orElseThrow());
  }

  private void write(String event) throws IOException {
    append(directory, event + " " + node.name() + " " + ScheduledRun.current().fencingToken());
  }

  /// Appends the line in a single write, so that the lines of all processes are totally ordered.
  /// Uses a stream because an interrupt would close a channel.
  static void append(Path directory, String line) throws IOException {
    try (var out = new FileOutputStream(directory.resolve(JOURNAL).toFile(), true)) {
      out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /// Executes `name`, `ready`, `heal`, or a fault such as `partition NAME`.
  public String command(String line) {
    switch (line) {
      case "name" -> {
        return node.name();
      }
      case "ready" -> {
        return Boolean.toString(Health.ready(node).ok());
      }
      case "heal" -> node.chaos().healAlone();
      default -> node.chaos().join("test", Fault.parse(line), Duration.ofMinutes(10));
    }
    return "done";
  }
}
