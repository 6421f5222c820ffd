package dev.dcore.node.internal.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.watch.WatchMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the client and agent sides of a brief watch against an in-memory store.
@Tag("real-time")
class BriefWatchTest {
  private static final byte[] KEY = Bytes.utf8("k");

  @AutoClose private final KvStore store = new MemoryStore();
  private final StoppedClock clock = new StoppedClock();
  private final List<KvWatch> streams = new CopyOnWriteArrayList<>();

  private BriefWatch watch(Function<byte[], CompletableFuture<byte[]>> call) {
    return new BriefWatch(
        new KvWatch(KvOp.only(KEY), put() + 1),
        call,
        rest -> {
          streams.add(rest);
          return store.watch(rest, WatchOptions.NONE);
        });
  }

  private CompletableFuture<byte[]> agent(byte[] watch, Scheduler scheduler) {
    try {
      return BriefWatch.answer(
          store, Pass.lasting("reader", Role.READ), WatchMessages.WATCHES.decode(watch), scheduler);
    } catch (MalformedFrame e) {
      throw new AssertionError(e);
    }
  }

  private long put() {
    var _ = store.execute(new KvOp.Put(KEY, KEY)).join();
    var found = (KvAnswer.Found) store.ask(new KvQuery.Get(KEY, 0), ReadLevel.LINEARIZABLE).join();
    return found.items().getFirst().revision();
  }

  private static List<Long> revisions(CompletableFuture<List<KvUpdate>> notices) {
    return notices.join().stream().map(KvUpdate::revision).toList();
  }

  @Test
  void theFirstNoticesNeedNoStreamAndTheStreamContinuesAfterThem() {
    BriefWatch watch = watch(body -> agent(body, clock));
    List<Long> first = Stream.generate(this::put).limit(BriefWatch.CALLS_MAX).toList();
    long next = put();

    first.forEach(each -> assertEquals(List.of(each), revisions(watch.next())));
    assertEquals(List.of(), streams);
    assertEquals(List.of(next), revisions(watch.next()));
    assertEquals(1, streams.size());
  }

  @Test
  void aLateNoticeComesOnTheStream() {
    CompletableFuture<byte[]> reply = new CompletableFuture<>();
    BriefWatch watch =
        watch(body -> agent(body, Scheduler.SYSTEM).whenComplete((it, _) -> reply.complete(it)));
    var next = watch.next();

    assertEquals(0, reply.join().length);
    assertEquals(List.of(put()), revisions(next));
  }

  @Test
  void anAgentWithoutTheCallServesTheStream() {
    BriefWatch watch = watch(_ -> CompletableFuture.failedFuture(new IOException("unsupported")));

    assertEquals(List.of(put()), revisions(watch.next()));
  }

  @Test
  void aWatchThatHasEndedOpensNoStream() {
    CompletableFuture<byte[]> reply = new CompletableFuture<>();
    BriefWatch watch = watch(_ -> reply);
    var next = watch.next();

    watch.end();
    reply.complete(new byte[0]);

    assertTrue(next.isCompletedExceptionally());
    assertEquals(List.of(), streams);
  }
}
