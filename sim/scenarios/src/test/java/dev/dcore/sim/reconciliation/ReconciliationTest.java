package dev.dcore.sim.reconciliation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.internal.recipes.reconciliation.Copies;
import dev.dcore.kernel.internal.recipes.reconciliation.Copy;
import dev.dcore.kernel.internal.recipes.reconciliation.Decision;
import dev.dcore.kernel.internal.recipes.reconciliation.Edit;
import dev.dcore.kernel.internal.recipes.reconciliation.Reconciliation;
import dev.dcore.kernel.internal.recipes.reconciliation.StandardRule;
import dev.dcore.kernel.internal.recipes.reconciliation.WriteTimes;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.sim.junit.Run;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;

@Tag("soak")
class ReconciliationTest {
  private static final byte[] KEY = {'k'};

  private static byte[] merged(List<Copy> copies, StandardRule rule) throws Exception {
    SortedMap<String, Copy> byName = new TreeMap<>();
    copies.forEach(copy -> byName.put("n" + byName.size(), copy));
    return rule.merge(byName);
  }

  @Seeds(500)
  void theResultIsTheSameInAnyOrderAndTheCopiesJustifyIt(Run run) throws Exception {
    Choice draw = run.choices().choice("copies");
    List<Copy> copies = new ArrayList<>();
    for (int i = 0; i <= draw.below(6); i++) {
      String number = draw.below(5) + (draw.chance(0.3) ? "." + draw.below(10) : "");
      copies.add(new Copy(KEY, number.getBytes(UTF_8), 1 + i, false, draw.below(4)));
    }
    List<Copy> other = new ArrayList<>(copies);
    Collections.rotate(other, draw.below(5));
    Collections.swap(other, 0, draw.below(other.size()));
    List<BigDecimal> numbers =
        copies.stream().map(copy -> new BigDecimal(new String(copy.value(), UTF_8))).toList();
    for (StandardRule rule : StandardRule.values()) {
      byte[] result = merged(copies, rule);
      assertEquals(new String(result, UTF_8), new String(merged(other, rule), UTF_8), rule.name());
      List<Copy> having = copies.stream().filter(c -> Arrays.equals(c.value(), result)).toList();
      assertTrue(
          switch (rule) {
            case LAST ->
                having.stream().mapToLong(Copy::writtenMillis).max().orElseThrow()
                    == copies.stream().mapToLong(Copy::writtenMillis).max().orElseThrow();
            case FIRST ->
                having.stream().mapToLong(Copy::writtenMillis).min().orElseThrow()
                    == copies.stream().mapToLong(Copy::writtenMillis).min().orElseThrow();
            case MAX ->
                !having.isEmpty() && number(result).compareTo(Collections.max(numbers)) == 0;
            case MIN ->
                !having.isEmpty() && number(result).compareTo(Collections.min(numbers)) == 0;
            case AVERAGE ->
                number(result).compareTo(Collections.min(numbers)) >= 0
                    && number(result).compareTo(Collections.max(numbers)) <= 0;
            case MAJORITY ->
                copies.stream()
                    .allMatch(
                        each ->
                            copies.stream()
                                    .filter(copy -> Arrays.equals(copy.value(), each.value()))
                                    .count()
                                <= having.size());
            case UNION ->
                new String(result, UTF_8)
                    .equals(
                        String.join(
                            "\n",
                            new TreeSet<>(
                                copies.stream().map(c -> new String(c.value(), UTF_8)).toList())));
          },
          () -> rule + " makes " + new String(result, UTF_8) + " of " + numbers);
    }
  }

  private static BigDecimal number(byte[] text) {
    return new BigDecimal(new String(text, UTF_8));
  }

  /// Nodes with independent stores, and the write times that their agents track separately.
  private record Agents(SimulatedCluster cluster, SortedMap<String, WriteTimes> times) {
    static Agents start(long seed) {
      SimulatedCluster cluster = SimulatedCluster.start(seed, 4);
      SortedMap<String, WriteTimes> times = new TreeMap<>();
      cluster.nodes().forEach(node -> times.put(node.name(), new WriteTimes()));
      return new Agents(cluster, times);
    }

    long millis() {
      return cluster.simulation().queue().nowNanos() / 1_000_000;
    }

    void written(String node, long revision, long millis) {
      WriteTimes own = times.get(node);
      if (own.isNews(revision, millis)) {
        own.put(revision, millis);
      }
    }

    SortedMap<String, Copies> read() throws MalformedFrame {
      SortedMap<String, Copies> all = new TreeMap<>();
      byte[] scan = KvMessages.QUERIES.encode(new KvQuery.Scan(KeyRange.ALL, 100, false, 0));
      for (SimProcess node : cluster.nodes()) {
        if (cluster.query(node, scan) instanceof Outcome.Ok(byte[] answer)) {
          List<Copy> copies = new ArrayList<>();
          for (KvItem item : ((KvAnswer.Found) KvMessages.ANSWERS.decode(answer)).items()) {
            long written = times.get(node.name()).at(item.revision());
            copies.add(new Copy(item.key(), item.value(), item.revision(), false, written));
          }
          all.put(node.name(), new Copies(copies, false, ""));
        }
      }
      return all;
    }

    /// @return whether all members already agreed
    boolean reconcile(Runnable meanwhile) throws MalformedFrame {
      Reconciliation plan = Reconciliation.of(read(), StandardRule.LAST);
      meanwhile.run();
      for (Decision decision : plan.decisions()) {
        for (SimProcess node : cluster.nodes()) {
          Edit edit = decision.edits().get(node.name());
          if (edit != null
              && cluster.submit(node, KvMessages.MUTATIONS.encode(edit.mutation()))
                  instanceof Outcome.Ok(byte[] answer)
              && KvMessages.ANSWERS.decode(answer) instanceof KvAnswer.Decided decided
              && decided.succeeded()) {
            written(node.name(), decided.revision(), edit.writtenMillis());
          }
        }
      }
      return plan.decisions().isEmpty();
    }
  }

  /// A user's write.
  ///
  /// @param ended when the write was acknowledged, or `NEVER` if its outcome is unknown
  private record Written(String value, long begun, AtomicLong ended) {
    static final long NEVER = Long.MAX_VALUE;

    /// Whether this write definitely took effect after `other`.
    boolean isAfter(Written other) {
      return ended.get() != NEVER && other.ended.get() < begun;
    }
  }

  /// @param history the writes to each key
  private static void write(Agents agents, Choice draw, SortedMap<String, List<Written>> history) {
    SimProcess node = agents.cluster().nodes().get(draw.below(4));
    String key = "key" + draw.below(3);
    long now = agents.millis();
    Written next = new Written(node.name() + " at " + now, now, new AtomicLong(Written.NEVER));
    history.computeIfAbsent(key, _ -> new ArrayList<>()).add(next);
    KvMutation put = new KvOp.Put(key.getBytes(UTF_8), next.value().getBytes(UTF_8));
    agents
        .cluster()
        .submit(
            node,
            KvMessages.MUTATIONS.encode(put),
            outcome -> {
              if (outcome instanceof Outcome.Ok(byte[] answer)) {
                agents.written(node.name(), revision(answer), agents.millis());
                next.ended().set(agents.millis());
              }
            });
  }

  private static long revision(byte[] answer) {
    try {
      return ((KvAnswer.Stored) KvMessages.ANSWERS.decode(answer)).revision();
    } catch (MalformedFrame e) {
      throw new AssertionError(e);
    }
  }

  @Seeds(20)
  void membersThatDivergedUnderFaultsAgreeOnTheLastWriteOfEachKey(long seed) throws Exception {
    Agents agents = Agents.start(seed);
    Choice draw = agents.cluster().simulation().choices("users").choice("write");
    SortedMap<String, List<Written>> history = new TreeMap<>();
    for (int i = 1; i <= 40; i++) {
      long at = Duration.ofMillis(500).toNanos() * i;
      agents.cluster().simulation().queue().in(at, () -> write(agents, draw, history));
    }
    agents.cluster().runWithFaults(Duration.ofSeconds(20));
    // Restart all nodes to reopen any store whose disk failed.
    agents.cluster().nodes().forEach(SimProcess::kill);
    agents.cluster().nodes().forEach(SimProcess::start);
    agents.cluster().runFor(Duration.ofSeconds(10));

    boolean _ = agents.reconcile(() -> write(agents, draw, history)); // It overtakes an edit.
    agents.cluster().runFor(Duration.ofSeconds(1));
    boolean _ = agents.reconcile(() -> {});
    assertTrue(agents.reconcile(() -> {}), "nothing is left to do");

    for (Copy copy : agents.read().get("n1").copies()) {
      List<Written> writes = history.get(new String(copy.key(), UTF_8));
      String value = new String(copy.value(), UTF_8);
      Written won = writes.stream().filter(w -> w.value().equals(value)).findFirst().orElseThrow();
      assertTrue(
          writes.stream().noneMatch(write -> write.isAfter(won)),
          () -> value + " has won over a later write");
    }
  }
}
