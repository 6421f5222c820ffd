package dev.dcore.kernel.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class DurableRecordTest {
  private record Vote(long term) {}

  private record NamedVote(long term, String candidate) {}

  private record Share(double part) {}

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
  void anUnsupportedComponentIsRefusedAtOnce() {
    assertThrows(
        IllegalArgumentException.class, () -> new DurableRecord<>(bytes, new Anything(0.5)));
  }
}
