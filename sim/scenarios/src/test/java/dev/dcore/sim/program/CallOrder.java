package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.node.KeyValues;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/// One run in which a team's client sends bursts of writes. The agent's loop can submit some of
/// them; others need memory, or a read for the check of their rights. It returns the violations:
///
/// - A write fails, although no fault strikes.
/// - A write takes effect before an earlier one, or more than once.
public final class CallOrder implements LongFunction<List<String>> {
  private static final int BURSTS = 12;
  private static final Duration TIME_TO_LIVE = Duration.ofHours(1);
  private static final byte[] KEY = Bytes.utf8("team/key");
  private static final byte[] LEASED = Bytes.utf8("team/leased");
  private static final byte[] EXPIRING = Bytes.utf8("team/expiring");
  private static final List<Integer> VALUE_BYTES = List.of(1, 1, 1, 1, 1, 3_000, 9_000, 20_000);

  @Override
  public List<String> apply(long seed) {
    String why = Simulated.attempt(Runs.calm(seed), () -> run(new Random(seed))).why();
    return why.isEmpty() ? List.of() : List.of(why);
  }

  private static void run(Random random) throws Exception {
    try (DcoreClient client = startWithClient(new SecuredAgents())) {
      KeyValues keys = client.keyValues().bytes();
      for (int i = 0; i < BURSTS; i++) {
        burst(keys, random);
      }
      assertEquals(BURSTS * VALUE_BYTES.size(), keys.get(KEY).get().orElseThrow().version());
    }
  }

  /// Returns a client of n1 that may write the names under `team/`.
  static DcoreClient startWithClient(SecuredAgents agents) throws Exception {
    agents.start();
    agents.node("n1").keyValues().put("first", "write");
    return agents.client(
        "n1",
        agents.owner("n1").post("/v1/access", "name", "team", "write", "team/").exact("token"));
  }

  private static void burst(KeyValues keys, Random random) throws Exception {
    long lease = keys.grantLease(TIME_TO_LIVE).get().lease();
    var _ = keys.put(LEASED, KEY, lease).get();
    long before = keys.put(EXPIRING, KEY, TIME_TO_LIVE).get().revision();
    List<Supplier<CompletableFuture<? extends KvAnswer>>> writes = new ArrayList<>();
    writes.add(() -> keys.revokeLease(lease));
    VALUE_BYTES.forEach(bytes -> writes.add(() -> keys.put(KEY, new byte[bytes])));
    Collections.shuffle(writes, random);

    List<CompletableFuture<? extends KvAnswer>> answers = new ArrayList<>();
    for (var write : writes) {
      answers.add(write.get());
      if (random.nextBoolean()) {
        Thread.sleep(Duration.ofNanos(random.nextInt(200_000)));
      }
    }
    long last = before;
    for (var answer : answers) {
      long revision = answer.get().revision();
      assertTrue(revision > last, "a write has overtaken an earlier one");
      last = revision;
    }
    assertTrue(keys.compareAndSet(EXPIRING, KEY, KEY).get().succeeded());
  }
}
