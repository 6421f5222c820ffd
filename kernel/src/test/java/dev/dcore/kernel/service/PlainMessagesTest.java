package dev.dcore.kernel.service;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.MessageTable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PlainMessagesTest {
  private sealed interface Message {}

  private record Part(String name, boolean last) {}

  private record Whole(long term, int count, NodeId from, Part first, List<Part> parts)
      implements Message {}

  private record Raw(byte[] bytes) implements Message {}

  private record Vague(List<Object> things) {}

  private record Unsortable(TreeSet<Part> parts) {}

  private enum Vote {
    YES,
    NO
  }

  private record Rich(
      Vote vote,
      double weight,
      Float share,
      char letter,
      List<Long> numbers,
      Set<NodeId> voters,
      Map<String, List<Optional<Vote>>> ballots,
      TreeMap<Short, Part> parts,
      Deque<Boolean> flags) {
    Rich withoutDeque() {
      return new Rich(vote, weight, share, letter, numbers, voters, ballots, parts, NO_FLAGS);
    }
  }

  private static final Deque<Boolean> NO_FLAGS = new ArrayDeque<>();

  private record Clock(int[] counters, Map<String, Long> named) {}

  private sealed interface Command {}

  private record Put(String key) implements Command {}

  private record Skip() implements Command {}

  private record Accept(Command command, List<Command> log) {}

  private record Endless(Endless next) {}

  private static <M> M sent(Class<M> family, M message) throws MalformedFrame {
    MessageTable<M> table = PlainMessages.table(family);
    return table.decode(table.typeOf(message), table.encode(message));
  }

  @Test
  void messagesArriveAsTheyWereSent() throws MalformedFrame {
    Part part = new Part("a", true);
    Whole whole = new Whole(-7, -1, new NodeId(-1, 2), part, List.of(part, new Part("", false)));

    assertEquals(whole, sent(Message.class, whole));
    assertEquals(part, sent(Part.class, part));
    assertArrayEquals(
        new byte[] {0, 1}, ((Raw) sent(Message.class, new Raw(new byte[] {0, 1}))).bytes);
  }

  @Test
  void ordinaryTypesArriveAsTheyWereSent() throws MalformedFrame {
    Random random = new Random(1);
    for (int i = 0; i < 500; i++) {
      Rich rich = rich(random);

      Rich received = sent(Rich.class, rich);

      assertEquals(rich.withoutDeque(), received.withoutDeque());
      assertEquals(List.copyOf(rich.flags), List.copyOf(received.flags));
      assertEquals(List.copyOf(rich.voters), List.copyOf(received.voters), "the order is kept");
    }
    int[] counters = {0, -1, 0};
    assertArrayEquals(counters, sent(Clock.class, new Clock(counters, Map.of())).counters);
  }

  @Test
  void damagedBytesAreMalformedAndNothingElse() {
    MessageTable<Rich> table = PlainMessages.table(Rich.class);
    Random random = new Random(2);
    int malformed = 0;
    for (int i = 0; i < 5_000; i++) {
      byte[] bytes = table.encode(rich(random));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try {
        Rich _ = table.decode(Channel.CODE_MIN, bytes);
      } catch (MalformedFrame _) {
        malformed++;
      }
    }
    assertTrue(malformed > 500, malformed + " were malformed");
  }

  private static Rich rich(Random random) {
    double[] weights = {0, -0.0, Double.NaN, Double.MIN_VALUE, random.nextDouble()};
    Set<NodeId> voters = new LinkedHashSet<>();
    Map<String, List<Optional<Vote>>> ballots = new HashMap<>();
    TreeMap<Short, Part> parts = new TreeMap<>();
    Deque<Boolean> flags = new ArrayDeque<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      voters.add(new NodeId(random.nextInt(2), random.nextInt(9)));
      ballots.put("n".repeat(i - 1), List.of(Optional.empty(), Optional.of(Vote.values()[i % 2])));
      parts.put((short) random.nextInt(), new Part("", random.nextBoolean()));
      flags.add(random.nextBoolean());
    }
    return new Rich(
        Vote.values()[random.nextInt(2)],
        weights[random.nextInt(weights.length)],
        random.nextFloat(),
        (char) random.nextInt(),
        random.longs(random.nextInt(4), -2, 2).boxed().toList(),
        voters,
        ballots,
        parts,
        flags);
  }

  @Test
  void theBytesOfAMapWithoutAnOrderDoNotDependOnItsLayout() {
    MessageTable<Clock> table = PlainMessages.table(Clock.class);
    Map<String, Long> small = new HashMap<>(2);
    LongStream.range(0, 50).forEach(i -> small.put("n" + i, i));
    Map<String, Long> large = new HashMap<>(1 << 16);
    large.putAll(small);

    assertArrayEquals(
        table.encode(new Clock(new int[0], small)), table.encode(new Clock(new int[0], large)));
  }

  @Test
  void whatCannotArriveIsRefusedByName() {
    Part nameless = new Part(null, true);
    Clock huge = new Clock(new int[200_000], Map.of());

    assertEquals(
        "Part.name holds null, which cannot be sent or saved: use an Optional",
        assertThrows(IllegalArgumentException.class, () -> sent(Part.class, nameless))
            .getMessage());
    assertEquals(
        "Clock.counters has more than 131072 elements: split it",
        assertThrows(IllegalArgumentException.class, () -> sent(Clock.class, huge)).getMessage());
  }

  @Test
  void aComponentMayBeASealedInterface() throws MalformedFrame {
    MessageTable<Accept> table = PlainMessages.table(Accept.class);
    Accept sent = new Accept(new Skip(), List.of(new Put("a"), new Skip(), new Put("")));

    assertEquals(sent, table.decode(table.typeOf(sent), table.encode(sent)));
  }

  /// The expected bytes are those of release 0.6.
  @Test
  void theBytesOfReleasedTypesAreUnchanged() {
    Part part = new Part("a", true);
    Whole whole = new Whole(300, -1, new NodeId(0, 2), part, List.of(new Part("", false), part));

    assertEquals(
        "08ac0210ffffffffffffffffff011a100000000000000000020000000000000022050a016110012a002a050a01611001",
        HexFormat.of().formatHex(PlainMessages.table(Message.class).encode(whole)));
  }

  @Test
  void anUnsupportedTypeIsRefusedByName() {
    assertTrue(refusal(Vague.class).startsWith("a message cannot have List<Object> things: use"));
    assertTrue(refusal(Unsortable.class).startsWith("a message cannot have TreeSet<Part> parts"));
    assertTrue(refusal(Endless.class).endsWith("Endless must not contain itself"));
    assertTrue(refusal(String.class).contains("String is neither a record nor a sealed interface"));
  }

  private static String refusal(Class<?> family) {
    return assertThrows(IllegalArgumentException.class, () -> PlainMessages.table(family))
        .getMessage();
  }
}
