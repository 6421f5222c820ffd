package dev.dcore.node.internal.context;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FanOutTest {
  private final List<CompletableFuture<String>> started = new ArrayList<>();

  @Test
  void eachReplyOrFailureStartsOneWaitingRequest() {
    FanOut fanOut = new FanOut(Runnable::run);
    var replies = Stream.generate(() -> fanOut.submit(this::start)).limit(1_000).toList();
    assertEquals(FanOut.IN_FLIGHT_MAX, started.size());

    started.get(0).complete("first");
    started.get(1).completeExceptionally(new TimeoutException());
    assertEquals(FanOut.IN_FLIGHT_MAX + 2, started.size());

    for (int i = 2; i < replies.size(); i++) {
      started.get(i).complete("reply " + i);
      assertEquals("reply " + i, replies.get(i).resultNow());
    }
  }

  private CompletableFuture<String> start() {
    started.add(new CompletableFuture<>());
    return started.getLast();
  }
}
