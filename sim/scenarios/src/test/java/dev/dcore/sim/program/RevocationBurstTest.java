package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.node.KeyValues;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A team's client revokes many leases without waiting for the results.
@Tag("slow")
final class RevocationBurstTest {
  private static final int LEASES = 100;
  private static final byte[] OTHER = utf8("team/other");

  @Test
  void revocationsOverlapInOrderAndAreAudited() {
    Runs.calmly(
        () -> {
          SecuredAgents agents = new SecuredAgents();
          try (DcoreClient client = CallOrder.startWithClient(agents)) {
            KeyValues keys = client.keyValues().bytes();
            List<Long> leases = grant(keys, LEASES);
            long puts = time(keys, i -> keys.put(utf8("team/leased/" + i), OTHER, leases.get(i)));
            long revocations = time(keys, i -> keys.revokeLease(leases.get(i)));

            assertTrue(revocations < 3 * puts, revocations + " ns instead of " + puts);
            List<List<String>> audited = new ArrayList<>();
            for (JsonObject line :
                agents.owner("n1").get("/v1/audit", "name", "team/leased/50").list("lines")) {
              audited.add(line.texts("names"));
            }
            assertEquals(List.of("" + leases.get(50), "team/leased/50"), audited.getLast());
          }
        });
  }

  @Test
  void aForeignKeyIsFoundOnAnyPage() {
    Runs.calmly(
        () -> {
          SecuredAgents agents = new SecuredAgents();
          try (DcoreClient client = CallOrder.startWithClient(agents)) {
            KeyValues keys = client.keyValues().bytes();
            List<Long> leases = grant(keys, 10);
            KeyValues all = agents.node("n1").keyValues().bytes();
            for (int part = 0; part < 10; part++) {
              List<KvOp> puts = new ArrayList<>();
              for (int i = 0; i < 100; i++) {
                puts.add(new KvOp.Put(utf8("team/" + part + "/" + i), OTHER, leases.get(8)));
              }
              all.store().execute(new KvMutation.Txn(List.of(), puts, List.of())).get();
            }
            all.put(utf8("z/first-page"), OTHER, leases.get(7)).get();
            all.put(utf8("z/second-page"), OTHER, leases.get(8)).get();

            var answers = leases.stream().map(keys::revokeLease).toList();

            for (var denied : answers.subList(7, 9)) {
              Exception failure = assertThrows(ExecutionException.class, denied::get);
              assertEquals(ErrorCode.PERMISSION_DENIED, ErrorCode.of(failure));
            }
            assertEquals(0, answers.getLast().get().keys());
          }
        });
  }

  private static List<Long> grant(KeyValues keys, int count) {
    var grants =
        IntStream.range(0, count).mapToObj(_ -> keys.grantLease(Duration.ofHours(1))).toList();
    return grants.stream().map(each -> each.join().lease()).toList();
  }

  /// Alternates the writes with puts, checks their order, and returns the virtual nanoseconds.
  private static long time(
      KeyValues keys, IntFunction<CompletableFuture<? extends KvAnswer>> write) {
    long begun = Simulated.nanos();
    List<CompletableFuture<? extends KvAnswer>> answers = new ArrayList<>();
    for (int i = 0; i < LEASES; i++) {
      answers.add(write.apply(i));
      answers.add(keys.put(OTHER, OTHER));
    }
    List<Long> revisions = answers.stream().map(each -> each.join().revision()).toList();
    assertEquals(revisions.stream().sorted().distinct().toList(), revisions);
    return Simulated.nanos() - begun;
  }
}
