package dev.dcore.kernel.internal.protocols.channels;

import static dev.dcore.kernel.internal.protocols.channels.OutboxKeys.DEAD;
import static dev.dcore.kernel.internal.protocols.channels.OutboxKeys.UNSURE;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.protocols.channels.Shipment.Receipt;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.service.DeadLetter;
import dev.dcore.kernel.service.DurableKeys.Edit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The dead letters of an [Outbox], which are the messages that it has stopped trying to deliver.
/// They stay on disk until a user retries or deletes them.
///
/// A dead letter is *unsure* while it is unknown whether the receiver handled it. Each letter
/// belongs to a *route*, the outbox's state for one receiver and channel.
final class DeadMessages {
  static final String OLDER_COPY =
      "the sender's files are an older copy, and the receiver is already past this message number:"
          + " if the message was sent before that copy was restored, it may have been handled";

  private static final byte[] EMPTY_VALUE = {};

  /// The in-memory summary of a dead letter. The message itself is read from storage when needed.
  record Dead(Route route, int bytes, String reason) {}

  private final OutboxKeys keys;
  private final Map<Long, Dead> byNumber = new LinkedHashMap<>();
  private long bytes;

  DeadMessages(OutboxKeys keys) {
    this.keys = keys;
  }

  void load(Function<StoredBatch, Route> routes) {
    for (Entry entry : keys.list(DEAD, 0, Integer.MAX_VALUE)) {
      StoredBatch letter = StoredBatch.read(entry.value());
      add(routes.apply(letter), letter);
    }
    for (Entry entry : keys.list(UNSURE, 0, Integer.MAX_VALUE)) {
      long number = OutboxKeys.number(entry);
      Route route =
          Invariant.present(byNumber.get(number), "an unsure marker has no dead letter").route;
      route.unsure.add(number);
    }
  }

  private void add(Route route, StoredBatch letter) {
    Dead dead = new Dead(route, letter.bytes(), letter.reason());
    bytes += dead.bytes;
    route.deadBytes += dead.bytes;
    byNumber.put(letter.items().getFirst().number(), dead);
  }

  /// Adds a dead letter.
  ///
  /// @param letter a batch of exactly one message
  /// @param unsure whether the receiver may have handled the message
  /// @param edits the list to which this method adds the edits that persist the dead letter
  void add(Route route, StoredBatch letter, boolean unsure, List<Edit> edits) {
    long number = letter.items().getFirst().number();
    add(route, letter);
    edits.add(OutboxKeys.put(DEAD, number, letter));
    if (unsure) {
      route.unsure.add(number);
      edits.add(new Edit(OutboxKeys.key(UNSURE, number), EMPTY_VALUE));
    }
  }

  /// Removes a dead letter from memory. Returns null if none has this number.
  @Nullable Dead remove(long number) {
    Dead dead = byNumber.remove(number);
    if (dead != null) {
      bytes -= dead.bytes;
      dead.route.deadBytes -= dead.bytes;
    }
    return dead;
  }

  /// Updates a route's unsure dead letters from a receipt, in which the receiver reports the last
  /// message that it handled. Letters that were handled are deleted. The others stop being unsure,
  /// unless the receiver is still busy and may yet handle them. If the files are an older copy, the
  /// receipt does not prove that a letter was handled, so the letter stays.
  ///
  /// @return the edits that persist the result
  List<Edit> settle(Route route, Receipt receipt) {
    List<Edit> edits = new ArrayList<>();
    for (long number : List.copyOf(route.unsure)) {
      boolean handled = number <= receipt.handled();
      if (handled || !receipt.busy()) {
        route.unsure.remove(number);
        edits.add(OutboxKeys.delete(UNSURE, number));
      }
      if (number <= route.reused) {
        blameOlderCopy(route, number);
      } else if (handled && remove(number) != null) {
        edits.add(OutboxKeys.delete(DEAD, number));
      }
    }
    return edits;
  }

  /// Replaces a letter's reason. Each letter gets a write of its own, because it may fill one.
  private void blameOlderCopy(Route route, long number) {
    byte[] saved = keys.get(DEAD, number);
    if (saved != null && remove(number) != null) {
      StoredBatch letter = StoredBatch.read(saved);
      List<Edit> edits = new ArrayList<>();
      add(route, letter.with(letter.items(), OLDER_COPY), false, edits);
      keys.write(edits, _ -> {});
    }
  }

  long bytes() {
    return bytes;
  }

  /// Returns why a message is a dead letter, or an empty string if it is not one.
  String reason(long number) {
    Dead dead = byNumber.get(number);
    return dead == null ? "" : dead.reason;
  }

  /// Lists the dead letters whose numbers are above `after`.
  List<DeadLetter> list(long after, int limit) {
    List<DeadLetter> letters = new ArrayList<>();
    for (Entry entry : keys.list(DEAD, after + 1, limit)) {
      StoredBatch letter = StoredBatch.read(entry.value());
      Item item = letter.items().getFirst();
      Dead dead = byNumber.get(item.number());
      letters.add(
          new DeadLetter(
              item.number(),
              letter.channel(),
              letter.to(),
              item.name(),
              item.body(),
              letter.reason(),
              dead != null && dead.route.unsure.contains(item.number())));
    }
    return letters;
  }
}
