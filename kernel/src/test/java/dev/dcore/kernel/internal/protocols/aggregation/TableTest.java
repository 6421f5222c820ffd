package dev.dcore.kernel.internal.protocols.aggregation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Checks the arithmetic, limits and encoding of the aggregation tables that members exchange.
class TableTest {
  private static Table table(String name, Map<String, String> tags, double... values) {
    Series series = Series.of(Summary.of(values), -5, Metadata.of(tags));
    return new Table(new TreeMap<>(Map.of(name, series)));
  }

  private static double[] wide(int count) {
    Random random = new Random(1);
    return random.doubles(count).map(each -> Math.pow(10, 6 * each) - 100).toArray();
  }

  @Test
  void aLevelIsTheFirstDifferingBit() {
    assertEquals(0, Aggregation.level(new NodeId(-1, 0), new NodeId(1, 0)));
    assertEquals(127, Aggregation.level(new NodeId(5, 2), new NodeId(5, 3)));
  }

  @Test
  void smallIntegersAreExactAndNonNumbersAreLeftOut() {
    Summary summary = Summary.of(255, -3, 0, -0.0, Double.NaN, Double.POSITIVE_INFINITY, 1e101);
    assertEquals(Map.of(-3.0, 1L, 0.0, 2L, 255.0, 1L), summary.buckets());
    assertEquals(252, summary.sum());
    assertEquals(0, Summary.of(Double.NaN).members());
  }

  @Test
  void aHistogramIsBoundedKeepsItsErrorAndIgnoresOrder() {
    double[] values = wide(2_000);
    Summary whole = Summary.of(values);
    Summary added = Arrays.stream(values).mapToObj(Summary::of).reduce(Summary.NONE, Summary::plus);
    assertEquals(whole.buckets(), added.buckets());
    assertEquals(List.of(1, 2_000), List.of(whole.members(), added.members()));
    assertTrue(whole.buckets().size() <= Summary.BUCKETS_MAX);
    Arrays.sort(values);
    int rank = 0;
    for (var bucket : whole.buckets().entrySet()) {
      for (int i = 0; i < bucket.getValue(); i++, rank++) {
        assertEquals(values[rank], bucket.getKey(), Math.abs(values[rank]) * whole.relativeError());
      }
    }
    assertEquals(values.length, rank);
  }

  @Test
  void aTagWithTooManyValuesLosesItsGroupsAndOthersKeepTheirs() {
    Table all =
        IntStream.range(0, 40)
            .mapToObj(i -> table("load", Map.of("host", "h" + i, "zone", "z" + i % 2), 1))
            .reduce(Table.EMPTY, Table::plus);
    Series load = all.series().firstEntry().getValue();
    assertTrue(load.byTag().firstEntry().getValue().areTooMany());
    assertEquals(20, load.byTag().lastEntry().getValue().byValue().firstEntry().getValue().sum());
  }

  @Test
  void theNamesThatSurviveTheLimitAreComplete() {
    Table even = Table.EMPTY;
    Table all = Table.EMPTY;
    for (int i = 100; i < 120 + Table.NAMES_MAX; i++) {
      all = all.plus(table("n" + i, Map.of(), 1));
      even = i % 2 == 0 ? even.plus(table("n" + i, Map.of(), 1)) : even;
    }
    Table both = all.plus(even);
    assertEquals(Table.NAMES_MAX, both.series().size());
    both.series()
        .forEach(
            (name, each) ->
                assertEquals(2 - Integer.parseInt(name.substring(1)) % 2, each.all().members()));
  }

  @Test
  void aReplyThatIsTooLargeLosesOnlyItsGroups() throws MalformedFrame {
    double[] values = wide(2_000);
    Table large = Table.EMPTY;
    for (String value : List.of("a", "b")) {
      Map<String, String> tags = new TreeMap<>();
      IntStream.range(0, Series.TAGS_MAX).forEach(i -> tags.put("t" + i, value));
      for (int i = 0; i < Table.NAMES_MAX; i++) {
        large = large.plus(table("n" + i, tags, values));
      }
    }
    assertFalse(
        large.series().firstEntry().getValue().byTag().firstEntry().getValue().areTooMany());
    byte[] reply = AggregationMessages.reply(large);
    Series first = AggregationMessages.read(reply).series().firstEntry().getValue();
    assertTrue(reply.length <= AggregationMessages.REPLY_BYTES_MAX);
    assertEquals(4_000, first.all().count());
    assertTrue(first.byTag().firstEntry().getValue().areTooMany());
  }

  @Test
  void theBytesArePinnedAndDamageIsRefusedOrHarmless() throws MalformedFrame {
    byte[] reply = AggregationMessages.reply(table("a", Map.of("z", "b"), -1, 2));
    assertEquals(
        "0a690a016112640a29080111000000000000f03f19000000000000f0bf21000000000000"
            + "0040282d3208fffd0f0180fe1f0110051a350a017a12300a2e0a01621229080111000000"
            + "000000f03f19000000000000f0bf210000000000000040282d3208fffd0f0180fe1f01108001",
        HexFormat.of().formatHex(reply));
    Table table = AggregationMessages.read(reply);
    int refused = 0;
    for (int bit = 0; bit < reply.length * Byte.SIZE; bit++) {
      byte[] damaged = reply.clone();
      damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      try {
        byte[] _ = AggregationMessages.reply(table.plus(AggregationMessages.read(damaged)));
      } catch (MalformedFrame _) {
        refused++;
      }
    }
    assertTrue(refused > 0);
  }
}
