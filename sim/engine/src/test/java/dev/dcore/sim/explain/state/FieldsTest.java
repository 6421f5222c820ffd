package dev.dcore.sim.explain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.service.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FieldsTest {
  static final class Link {
    Object next = this;
    final long[] counters = {1, 2};
  }

  record Entry(byte[] body, Link link) {}

  static final class Counting {
    int calls;

    @Override
    public String toString() {
      return "call " + ++calls;
    }
  }

  static final class Derived extends Base {
    @SuppressWarnings("HidingField") // That is what the test is about.
    final Counting name = new Counting();

    final int[] slots = new int[200];
  }

  record Rude() {
    @Override
    public String toString() {
      throw new IllegalStateException();
    }
  }

  static class Base implements Service {
    final String name = "a\tb\u001b[31m";
  }

  static final class Everything extends Base {
    final Runnable callback = () -> {};
    final Entry entry = new Entry(new byte[] {10}, new Link());
    final Rude rude = new Rude();
    final List<Integer> log = new ArrayList<>(IntStream.range(0, 100_000).boxed().toList());
    final Map<String, Object> owners = new TreeMap<>(Map.of("me", this));
  }

  @Test
  void anyFieldIsShownAsOneHarmlessLine() {
    Map<String, String> fields = Fields.of(List.of(new Everything()));

    assertEquals(List.of("name", "entry", "rude", "log", "owners"), List.copyOf(fields.keySet()));
    assertEquals("\"a⇥b?[31m\"", fields.get("name"));
    assertEquals("Entry[body=0x0a, link=Link[next=…, counters=[1, 2]]]", fields.get("entry"));
    assertEquals("<IllegalStateException>", fields.get("rude"));
    assertEquals("{\"me\"=…}", fields.get("owners"));
  }

  @Test
  void aChangeAtTheEndOfALongLogIsShown() {
    Everything service = new Everything();
    StateLog states = new StateLog(text -> text);
    var _ = states.read("n1", List.of(service));

    service.log.set(99_999, -7);

    assertEquals(
        "[log: …9996, 99997, 99998, 99999] → …9996, 99997, 99998, -7]]",
        states.read("n1", List.of(service)).toString());
  }

  @Test
  void showingAnObjectDoesNotChangeIt() {
    Map<String, String> fields = Fields.of(List.of(new Derived()));

    assertEquals(List.of("super.name", "name", "slots"), List.copyOf(fields.keySet()));
    assertEquals("Counting[calls=0]", fields.get("name"));
  }

  @Test
  void aChangeAmongTheOmittedElementsIsNoticed() {
    Derived service = new Derived();
    StateLog states = new StateLog(text -> text);
    var _ = states.read("n1", List.of(service));

    service.slots[100] = 7;

    assertEquals("slots", states.read("n1", List.of(service)).getFirst().field());
  }

  @Test
  void aLargeClusterListsTheNodesOfTheStory() {
    StateLog states = new StateLog(text -> text);
    IntStream.rangeClosed(1, 50).forEach(i -> states.read("n" + i, List.of(new Base())));

    String text = states.text("n41 receives a vote from n17");

    assertEquals(
        List.of("n1", "n17", "n41"),
        Stream.of("n1", "n12", "n17", "n41").filter(it -> text.contains(it + " ")).toList());
  }

  @Test
  void severalServicesAreToldApart() {
    assertEquals(
        List.of("Base.name", "Base#2.name"),
        List.copyOf(Fields.of(List.of(new Base(), new Base())).keySet()));
  }
}
