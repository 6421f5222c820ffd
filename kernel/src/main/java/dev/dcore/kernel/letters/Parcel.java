package dev.dcore.kernel.letters;

import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.List;

/// Letters without an answer that travel together.
///
/// @param position where the first one begins in the stream of its lane, see [SendWindow]
/// @param items none when the sender only asks how far the application is
record Parcel(boolean topic, long position, List<Item> items) {
  /// @param name empty for that of the item before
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
    String last = "";
    for (Letter each : letters) {
      items.add(new Item(each.name().equals(last) ? "" : each.name(), each.body()));
      last = each.name();
    }
    return items;
  }

  /// @throws IllegalArgumentException when one of them is none
  List<Letter> letters() {
    List<Letter> letters = new ArrayList<>(Math.max(1, items.size()));
    String name = Messenger.SETTLE;
    long end = position;
    for (Item item : items) {
      name = item.name().isEmpty() ? name : item.name();
      end += SendWindow.cost(item.body());
      letters.add(new Letter(name, topic, item.body(), 0, end));
    }
    if (letters.isEmpty()) {
      letters.add(new Letter(name, topic, new byte[0], 0, end));
    }
    return letters;
  }
}
