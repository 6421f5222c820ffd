package dev.dcore.bench.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class JobLoadTest {
  private final List<byte[]> jobs = new ArrayList<>();
  private final List<Consumer<byte[]>> workers = new ArrayList<>();
  private final CompletableFuture<Void> confirmed = new CompletableFuture<>();
  private final JobLoad load = JobLoad.start(new ByHand());

  private final class ByHand implements QueueClient {
    @Override
    public CompletableFuture<?> put(byte[] job) {
      jobs.add(job);
      return confirmed;
    }

    @Override
    public void work(Consumer<byte[]> handler, Consumer<Exception> failed) {
      workers.add(handler);
    }

    @Override
    public void close() {}
  }

  private CompletableFuture<?> put() {
    return load.put("key", new byte[KvRecords.VALUE_BYTES]);
  }

  @Test
  void aJobCountsWhenItIsConfirmedAndAWorkerHasIt() {
    CompletableFuture<?> first = put();
    CompletableFuture<?> second = put();
    assertEquals(JobLoad.WORKERS, workers.size());

    workers.getFirst().accept(jobs.getLast());
    assertFalse(second.isDone());
    confirmed.complete(null);

    assertTrue(second.isDone());
    assertFalse(first.isDone());
  }

  @Test
  void aJobThatComesTwiceIsAnError() {
    var _ = put();
    workers.getFirst().accept(jobs.getFirst());
    workers.getLast().accept(jobs.getFirst());

    assertEquals("job 1 was delivered twice", put().exceptionNow().getMessage());
  }
}
