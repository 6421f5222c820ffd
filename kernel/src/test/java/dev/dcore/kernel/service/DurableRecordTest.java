package dev.dcore.kernel.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DurableRecordTest {
  private record Vote(long term) {}

  private record NamedVote(long term, String candidate) {}

  private record Share(double part) {}

  private record Balances(Map<String, Long> byName) {}

  private record Fractions(Map<String, Double> byName) {}

  private record Numbers(List<Long> all) {}

  private record Names(List<String> all) {}

  private record Anything(Object value) {}

  private final DurableValue bytes =
      new DurableValue() {
        private byte[] value = {};

        @Override
        public byte[] get() {
          return value;
        }

        @Override
        public void save(byte[] next, Runnable saved) {
          value = next;
          saved.run();
        }
      };

  @Test
  void aSavedRecordOfZerosIsNotTakenForTheInitialOne() {
    DurableRecord<Vote> vote = new DurableRecord<>(bytes, new Vote(7));
    assertEquals(new Vote(7), vote.get());

    vote.save(new Vote(0), () -> {});

    assertEquals(new Vote(0), vote.get());
  }

  @Test
  void aComponentThatWasAddedLastReadsAsEmpty() {
    new DurableRecord<>(bytes, new Vote(0)).save(new Vote(3), () -> {});

    assertEquals(new NamedVote(3, ""), new DurableRecord<>(bytes, new NamedVote(0, "x")).get());
  }

  @Test
  void aComponentThatHasChangedItsTypeIsNotReadAsZero() {
    new DurableRecord<>(bytes, new Vote(0)).save(new Vote(3), () -> {});

    assertEquals(
        "the saved value is not a Share: Share: component 1 has another type",
        assertThrows(IllegalStateException.class, new DurableRecord<>(bytes, new Share(0))::get)
            .getMessage());
  }

  @Test
  void anElementThatHasChangedItsTypeIsNotReadAsZero() {
    new DurableRecord<>(bytes, new Balances(Map.of()))
        .save(new Balances(Map.of("a", 3L)), () -> {});
    assertThrows(
        IllegalStateException.class, new DurableRecord<>(bytes, new Fractions(Map.of()))::get);

    new DurableRecord<>(bytes, new Numbers(List.of())).save(new Numbers(List.of(3L)), () -> {});
    assertThrows(
        IllegalStateException.class, new DurableRecord<>(bytes, new Names(List.of()))::get);
  }

  @Test
  void anUnsupportedComponentIsRefusedAtOnce() {
    assertThrows(
        IllegalArgumentException.class, () -> new DurableRecord<>(bytes, new Anything(0.5)));
  }
}
