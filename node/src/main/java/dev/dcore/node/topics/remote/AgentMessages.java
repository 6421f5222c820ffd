package dev.dcore.node.topics.remote;

import dev.dcore.node.Messages;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The messages of a topic that keeps none, as they arrive at an agent. Those of the reliable inbox
/// are confirmed when their handler has returned. One thread reads; any may stop it.
public final class AgentMessages {
  private static final String PATH = "/v1/message/subscribe";
  private static final int BAD_REQUEST = 400;

  /// Handles a line of the stream: its beginning, or a message.
  @FunctionalInterface
  public interface Handler<E extends Exception> {
    void handle(String line, JsonObject said) throws IOException, E;
  }

  private final String topic;

  // Guarded by this.
  private AdminClient.@Nullable Events events;
  private @Nullable Thread handling;
  private boolean stopped;

  public AgentMessages(String topic) {
    this.topic = topic;
  }

  /// Reads until this is stopped.
  ///
  /// @throws IOException when the agent is gone
  public <E extends Exception> void read(AdminClient agent, Handler<E> handler)
      throws IOException, E {
    try (AdminClient.Events lines = open(agent)) {
      synchronized (this) {
        events = lines;
      }
      while (!isStopped()) {
        String line = lines.next(Long.MAX_VALUE);
        if (line != null && begin()) {
          handle(agent, line, handler);
        }
      }
    } catch (IOException e) {
      if (!isStopped()) {
        throw e;
      }
    }
  }

  private AdminClient.Events open(AdminClient agent) throws IOException {
    if (topic.equals(Messages.INBOX)) {
      try {
        return agent.stream(PATH, "topic", topic, "confirm", true);
      } catch (AdminClient.Refused e) {
        // An agent of release 0.2 takes no confirmations.
        if (e.status() != BAD_REQUEST) {
          throw e;
        }
      }
    }
    return agent.stream(PATH, "topic", topic);
  }

  private <E extends Exception> void handle(AdminClient agent, String line, Handler<E> handler)
      throws IOException, E {
    try {
      JsonObject said = JsonObject.parse(line);
      handler.handle(line, said);
      Long receipt = said.numberOrNull("receipt");
      if (receipt != null) {
        var _ = agent.post("/v1/message/confirm", "receipt", receipt);
      }
    } finally {
      synchronized (this) {
        handling = null;
        notifyAll();
      }
    }
  }

  private synchronized boolean begin() {
    handling = stopped ? null : Thread.currentThread();
    return !stopped;
  }

  public synchronized boolean isStopped() {
    return stopped;
  }

  /// No call begins after this. It waits for one that runs on another thread, and interrupts it
  /// when the time is over.
  public synchronized void stop(Duration time) {
    stopped = true;
    if (Thread.currentThread().equals(handling)) {
      return;
    }
    long end = System.nanoTime() + time.toNanos();
    try {
      while (handling != null && end - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    if (events != null) {
      events.close();
    }
    if (handling != null) {
      handling.interrupt();
    }
  }
}
