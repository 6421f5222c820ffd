package dev.dcore.kernel.wire;

import com.google.protobuf.WireFormat;
import dev.dcore.kernel.base.Choice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Generates well-formed message bodies whose fields hold random, extreme or observed values. The
/// decoder rejects some of them, and the protocols must tolerate the rest. Each draw randomizes
/// one, some or all fields.
///
/// Values observed in real traffic, such as existing terms, views and members, let a message get
/// past a protocol's validation.
public final class MessageDraws {
  private static final int HEARD_MAX = 64;

  /// Longer than a datagram can carry.
  private static final int TEXT_MAX = 2_000;

  /// Longer than most lists, but short enough to fit in a frame.
  private static final int TIMES_MAX = 1_000;

  private static final List<Long> NUMBERS =
      List.of(
          0L,
          1L,
          2L,
          -1L,
          Long.MAX_VALUE,
          Long.MIN_VALUE,
          (long) Integer.MAX_VALUE,
          Integer.MAX_VALUE + 1L,
          1L << 52,
          (1L << 53) - 1,
          1L << 53);

  private static final List<String> TEXTS =
      List.of(
          "",
          "n1",
          "\u001b[2J\n\u202e\u0000\u009b",
          "fe80::1%nope",
          "x".repeat(64),
          "x".repeat(65),
          "\u20ac".repeat(256),
          "x".repeat(TEXT_MAX));

  private final Choice choice;
  private final Map<Integer, Sample<?>> samples = new TreeMap<>();
  private final Map<String, List<byte[]>> heard = new LinkedHashMap<>();

  public MessageDraws(Choice choice) {
    this.choice = choice;
    Samples.all().stream()
        .filter(sample -> sample.type() != 0)
        .forEach(sample -> samples.putIfAbsent(sample.type(), sample));
  }

  /// Returns the type codes of the messages of all protocols.
  public List<Integer> types() {
    return List.copyOf(samples.keySet());
  }

  /// Records the field values of a message from the running cluster.
  ///
  /// @param body a valid message body
  public void hear(int type, byte[] body) {
    Fields.redrawn(body, shape(type), new Listening());
  }

  /// Draws a new body for a message of this type.
  public byte[] next(int type) {
    double share = choice.chance(0.5) ? 0.15 : choice.chance(0.5) ? 0.5 : 1;
    return Fields.redrawn(sample(type).bytes(), shape(type), new Drawing(share));
  }

  private Sample<?> sample(int type) {
    Sample<?> sample = samples.get(type);
    if (sample == null) {
      throw new IllegalArgumentException("no sample of message type " + type);
    }
    return sample;
  }

  private Shape shape(int type) {
    return sample(type).shape();
  }

  private List<byte[]> heard(String record, int tag) {
    return heard.computeIfAbsent(record + "." + tag, _ -> new ArrayList<>());
  }

  private final class Listening implements Fields.Redraw {
    @Override
    public int times(int tag) {
      return 1;
    }

    @Override
    public byte[] value(String record, int tag, byte[] value) {
      List<byte[]> known = heard(record, tag);
      if (known.size() < HEARD_MAX) {
        known.add(value);
      } else {
        known.set(choice.below(HEARD_MAX), value);
      }
      return value;
    }
  }

  private final class Drawing implements Fields.Redraw {
    /// The fraction of fields that get a random value.
    private final double share;

    private boolean longList;

    Drawing(double share) {
      this.share = share;
    }

    @Override
    public int times(int tag) {
      if (!choice.chance(share / 4)) {
        return 1;
      }
      boolean many = !longList && choice.chance(0.1);
      longList |= many;
      return many ? TIMES_MAX : choice.below(4);
    }

    @Override
    public byte[] value(String record, int tag, byte[] value) {
      List<byte[]> known = heard(record, tag);
      if (!choice.chance(share)) {
        return known.isEmpty() ? value : known.get(choice.below(known.size()));
      }
      return switch (WireFormat.getTagWireType(tag)) {
        case WireFormat.WIRETYPE_VARINT -> {
          long number = number();
          yield Fields.build(out -> out.writeUInt64NoTag(number));
        }
        case WireFormat.WIRETYPE_FIXED64 -> {
          long number = number();
          yield Fields.build(out -> out.writeFixed64NoTag(number));
        }
        default -> bytes(value.length);
      };
    }

    private long number() {
      return choice.chance(0.7)
          ? NUMBERS.get(choice.below(NUMBERS.size()))
          : choice.bits() >>> choice.below(Long.SIZE);
    }

    /// Draws a string, an id or raw bytes, since the wire type does not distinguish them.
    private byte[] bytes(int length) {
      if (length == 16 && choice.chance(0.8)) {
        return ByteBuffer.allocate(length).putLong(choice.bits()).putLong(choice.bits()).array();
      }
      if (choice.chance(0.7)) {
        return TEXTS.get(choice.below(TEXTS.size())).getBytes(StandardCharsets.UTF_8);
      }
      byte[] random = new byte[choice.below(100)];
      for (int i = 0; i < random.length; i++) {
        random[i] = (byte) choice.bits();
      }
      return random;
    }
  }
}
