package dev.dcore.sim.crdt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.crdt.Counter;
import dev.dcore.kernel.crdt.Crdt;
import dev.dcore.kernel.crdt.Flag;
import dev.dcore.kernel.crdt.LwwRegister;
import dev.dcore.kernel.crdt.MvRegister;
import dev.dcore.kernel.crdt.OrMap;
import dev.dcore.kernel.crdt.OrSet;
import dev.dcore.node.Codec;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntBinaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The built-in types obey the CRDT laws, and the test kit names the law that a broken type
/// violates.
@Tag("slow")
class CrdtLawsTest {
  /// A user-defined type that combines all the built-in types.
  record All(
      Counter counter,
      Flag flag,
      LwwRegister<String> last,
      MvRegister<Long> multi,
      OrSet<Long> set,
      OrMap<String, Long> map)
      implements Crdt<All> {
    static final All EMPTY =
        new All(
            Counter.ZERO,
            Flag.DISABLED,
            LwwRegister.of(""),
            MvRegister.empty(),
            OrSet.empty(),
            OrMap.empty());

    @Override
    public All join(All other) {
      return new All(
          counter.join(other.counter),
          flag.join(other.flag),
          last.join(other.last),
          multi.join(other.multi),
          set.join(other.set),
          map.join(other.map));
    }
  }

  record Merged(int value, IntBinaryOperator merge) implements Crdt<Merged> {
    @Override
    public Merged join(Merged other) {
      return new Merged(merge.applyAsInt(value, other.value), merge);
    }
  }

  record Shared(TreeSet<Integer> elements) implements Crdt<Shared> {
    @Override
    public Shared join(Shared other) {
      elements.addAll(other.elements);
      return this;
    }
  }

  /// Without a declared type, JSON decodes a small number as an `Integer`.
  record Untyped(Object value) implements Crdt<Untyped> {
    @Override
    public Untyped join(Untyped other) {
      return this;
    }
  }

  @Test
  void theBuiltInTypesObeyTheLawsAndSurviveJson() {
    CrdtLaws.of(
            All.EMPTY,
            (state, writer, draw) -> {
              long value = draw.below(3);
              String key = "k" + draw.below(2);
              boolean removes = draw.chance(0.4);
              return new All(
                  state.counter.adding(writer, value - 1),
                  removes ? state.flag.disabling() : state.flag.enabling(writer),
                  state.last.writing(writer, draw.below(5), key),
                  removes ? state.multi.clearing() : state.multi.writing(writer, value),
                  removes ? state.set.removing(value) : state.set.adding(writer, value),
                  removes ? state.map.removing(key) : state.map.putting(writer, key, value));
            })
        .serializedBy(Codec.JSON_RECORDS, All.class)
        .check();
  }

  @Test
  void eachLawHasACounterexample() {
    assertEquals("join is not idempotent:", violation(numbers(Integer::sum)));
    assertEquals("join is not commutative:", violation(numbers((_, b) -> b)));
    assertEquals("join is not associative:", violation(numbers((a, b) -> (a + b) / 2)));
  }

  @Test
  void aJoinThatModifiesItsStateIsFound() {
    CrdtLaws<Shared> laws =
        CrdtLaws.of(
            new Shared(new TreeSet<>()),
            (_, _, draw) -> new Shared(new TreeSet<>(List.of(draw.below(9)))));
    assertEquals("a state was modified:", violation(laws));
  }

  @Test
  void aStateThatSerializationChangesIsFound() {
    CrdtLaws<Untyped> laws = CrdtLaws.of(new Untyped(1L), (state, _, _) -> state);
    assertEquals(
        "serialization changes a state:",
        violation(laws.serializedBy(Codec.JSON_RECORDS, Untyped.class)));
  }

  @Test
  void updatesThatChangeNothingDoNotPass() {
    assertEquals(
        "no update changes the state, so nothing was tested:",
        violation(CrdtLaws.of(Counter.ZERO, (state, _, _) -> state)));
  }

  private static CrdtLaws<Merged> numbers(IntBinaryOperator merge) {
    return CrdtLaws.of(new Merged(0, merge), (_, _, draw) -> new Merged(draw.below(100), merge));
  }

  private static String violation(CrdtLaws<?> laws) {
    return assertThrows(AssertionError.class, laws::check)
        .getMessage()
        .lines()
        .findFirst()
        .orElseThrow();
  }
}
