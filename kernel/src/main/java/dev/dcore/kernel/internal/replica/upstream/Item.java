package dev.dcore.kernel.internal.replica.upstream;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.transport.RecordCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// One request or answer on a [Link]. An answer has the kind and id of its request, unless it is
/// `REFUSED`.
///
/// ```text
/// kind      request                   answer
/// CALL      a ClientMessage.Call      a ClientMessage.Reply
/// WATCH     the question              number: the position; bytes: the replica's id of the watch
/// AMEND     a feed's adjustment
/// TAKE      number: a limit in bytes, number: the size of a notice beyond the limit, or 0;
///           or 0                      it follows one NOTICE for each notice
/// END       nothing
/// REFUSED                             number: the error code; bytes: the message
/// STATUS                              number: the requests served so far; bytes: a ReplicaStatus
/// ```
///
/// @param id the member's id of the call or watch
/// @param continued whether the next item has more of these bytes
record Item(Kind kind, long id, long number, byte[] bytes, boolean continued) {
  /// The order is part of the wire format.
  enum Kind {
    UNKNOWN,
    CALL,
    WATCH,
    AMEND,
    TAKE,
    NOTICE,
    END,
    REFUSED,
    STATUS
  }

  private static final List<Kind> KINDS = List.of(Kind.values());

  /// An upper bound on an item's encoded size without its bytes.
  private static final int OVERHEAD_BYTES = 40;

  static final RecordCodec<Item> CODEC =
      RecordCodec.<Item>of("item")
          .number(1, item -> KINDS.indexOf(item.kind))
          .number(2, Item::id)
          .number(3, Item::number)
          .bytes(4, Item::bytes)
          .flag(5, Item::continued)
          .build(
              in ->
                  new Item(
                      kindOf(in.integer(1)), in.number(2), in.number(3), in.bytes(4), in.flag(5)));

  Item(Kind kind, long id, long number, byte[] bytes) {
    this(kind, id, number, bytes, false);
  }

  Item(Kind kind, long id, byte[] bytes) {
    this(kind, id, 0, bytes);
  }

  private static Kind kindOf(int code) {
    return code >= 0 && code < KINDS.size() ? KINDS.get(code) : Kind.UNKNOWN;
  }

  static Item take(long id, long bytes) {
    return new Item(Kind.TAKE, id, bytes, new byte[0]);
  }

  static Item refused(long id, Refusal why) {
    return new Item(Kind.REFUSED, id, why.code().number(), Bytes.utf8(why.sentence()));
  }

  Refusal refusal() {
    return Refusal.received(number, new String(bytes, StandardCharsets.UTF_8));
  }

  Item with(byte[] otherBytes, boolean isContinued) {
    return new Item(kind, id, number, otherBytes, isContinued);
  }

  int size() {
    return OVERHEAD_BYTES + bytes.length;
  }
}
