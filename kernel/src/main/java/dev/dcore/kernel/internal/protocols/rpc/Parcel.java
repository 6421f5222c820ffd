package dev.dcore.kernel.internal.protocols.rpc;

import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// The wire format of a batch of [Letter]s, which are application messages between nodes. It is
/// used for one-way messages, which get no reply.
///
/// @param position the offset at which the first letter starts in the sender's flow-controlled
///   stream; see [SendWindow]
/// @param items the letters. A parcel without items is a probe, which only asks the receiver to
///   report how far it has processed the stream
record Parcel(boolean topic, long position, List<Item> items) {
  /// One letter in the batch.
  ///
  /// @param name the name of the message type or topic. To save space, it is empty if it equals the
  ///   previous item's name
  record Item(String name, byte[] body) {
    static final RecordCodec<Item> CODEC =
        RecordCodec.<Item>of("letter")
            .text(1, Item::name)
            .bytes(2, Item::body)
            .build(in -> new Item(in.text(1), in.bytes(2)));
  }

  static final RecordCodec<Parcel> CODEC =
      RecordCodec.<Parcel>of("letters")
          .flag(1, Parcel::topic)
          .number(2, Parcel::position)
          .list(3, Item.CODEC, Parcel::items)
          .build(in -> new Parcel(in.flag(1), in.number(2), in.list(3, Item.CODEC)));

  static List<Item> items(List<Letter> letters) {
    List<Item> items = new ArrayList<>(letters.size());
    String previousName = "";
    for (Letter each : letters) {
      items.add(new Item(each.name().equals(previousName) ? "" : each.name(), each.body()));
      previousName = each.name();
    }
    return items;
  }

  /// The inverse of [#items]: restores the omitted names and converts the items to letters.
  ///
  /// @param defaultName the name to use for any leading items that have no name
  /// @param letter a function that creates a letter from a name and a body. It is called for each
  ///   item in order
  static List<Letter> letters(
      List<Item> items, String defaultName, BiFunction<String, byte[], Letter> letter) {
    List<Letter> letters = new ArrayList<>(items.size());
    String name = defaultName;
    for (Item item : items) {
      name = item.name().isEmpty() ? name : item.name();
      letters.add(letter.apply(name, item.body()));
    }
    return letters;
  }

  /// Unpacks the letters, and gives each one its end offset in the stream. A probe yields one empty
  /// letter with the reserved name `Messenger.PROBE`.
  ///
  /// @throws IllegalArgumentException if an item is not a valid letter
  List<Letter> letters() {
    if (items.isEmpty()) {
      return List.of(new Letter(Messenger.PROBE, topic, new byte[0], 0, position));
    }
    long[] end = {position};
    return letters(
        items,
        Messenger.PROBE,
        (name, body) -> {
          end[0] += SendWindow.cost(body);
          return new Letter(name, topic, body, 0, end[0]);
        });
  }
}
