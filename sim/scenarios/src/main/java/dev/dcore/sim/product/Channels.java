package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.Received;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.Subscription;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Checks reliable channels. Each node sends messages (*letters*) to random members, and the
/// channel numbers the messages of each sender.
///
/// - Messages are handled in their sender's order, and a handler's writes take effect exactly once.
/// - A sender never reuses a number, and never falsely reports a message as handled.
/// - Every accepted message arrives, unless its sender loses its files first.
final class Channels implements FeatureWorkload {
  private static final String CHANNEL = "letters";

  private record Letter(int index) {}

  private static final class SentLetter {
    final Write write;
    final String from;
    final String to;

    /// How many times the sender had lost its files ([RunState#fileLosses]) when it sent this
    /// message. If that count has changed since, the message need not arrive.
    final int senderLosses;

    /// How many times the receiver had lost its files when it last handled this message.
    int receiverLosses;

    long number;
    boolean reportedHandled;

    SentLetter(Write write, String from, String to, int senderLosses) {
      this.write = write;
      this.from = from;
      this.to = to;
      this.senderLosses = senderLosses;
    }
  }

  private final RunState runState;
  private final List<SentLetter> sent = new ArrayList<>();

  /// All message numbers assigned so far, each prefixed with its sender's id. The set detects a
  /// number that is reused.
  private final Set<String> numbers = new TreeSet<>();

  /// The length of the prefix of [#sent] that has passed the final check, and is not checked again.
  private int verifiedCount;

  Channels(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    ReliableChannel channel = load.node().messages().reliable(CHANNEL);
    Subscription handler = channel.on(Letter.class, (letter, in) -> receive(load, letter, in));
    load.repeat("send a reliable message", 1_500, () -> send(load, channel));
    return handler::close;
  }

  private boolean send(Load load, ReliableChannel channel)
      throws DcoreException, InterruptedException {
    var members = load.node().members();
    if (members.isEmpty()) {
      check(
          load.node().phase() != Phase.UP,
          "%s is up but has an empty member list",
          load.incarnation);
      return false;
    }
    String to = load.oneOf(members).name();
    int index = sent.size();
    Write write = new Write("letter " + index + " from " + load.incarnation + " to " + to);
    SentLetter letter =
        new SentLetter(
            write, load.incarnation.name, to, runState.fileLosses(load.incarnation.name));
    sent.add(letter);
    long number = write.perform(() -> Dcore.await(channel.send(to, new Letter(index))));
    letter.number = number;
    check(
        numbers.add(members.getFirst().id() + " " + number),
        "%s was assigned number %d, which its sender has already used",
        write,
        number);
    var _ = channel.handled(number).thenRun(() -> onHandled(letter));
    return true;
  }

  private static void onHandled(SentLetter letter) {
    check(letter.write.isObserved(), "%s is reported as handled, but was not", letter.write);
    letter.reportedHandled = true;
  }

  private void receive(Load load, Letter letter, Received received)
      throws IOException, InterruptedException {
    SentLetter handled = sent.get(letter.index);
    Write write = handled.write;
    if (received.failures() == 0 && load.sometimes(0.05)) {
      throw new IOException("the handler fails on purpose");
    }
    if (load.sometimes(0.1)) {
      Thread.ofVirtual().start(() -> save(write, letter, received)).join();
    } else {
      save(write, letter, received);
    }
    Thread.sleep(load.millis(0, 100));
    write.markObserved();
    handled.receiverLosses = runState.fileLosses(handled.to);
  }

  private void save(Write write, Letter letter, Received received) {
    try {
      String key = "letter/" + letter.index;
      check(received.get(key, Long.class) == null, "%s takes effect twice", write);
      String lastKey = "last/" + received.from().id();
      Long last = received.get(lastKey, Long.class);
      check(last == null || last < received.number(), "%s was handled out of order", write);
      checkPrevious(letter.index, last == null ? 0 : last);
      received.put(key, received.number());
      received.put(lastKey, received.number());
    } catch (IllegalStateException _) {
      // The node has stopped, so this handler's writes are discarded.
    }
  }

  /// Checks that the previous letter between the same nodes was handled and saved.
  ///
  /// @param lastSaved the number of the sender's last letter that the receiver has saved
  private void checkPrevious(int index, long lastSaved) {
    SentLetter letter = sent.get(index);
    for (SentLetter earlier : sent.subList(0, index).reversed()) {
      if (earlier.from.equals(letter.from)
          && earlier.to.equals(letter.to)
          && earlier.senderLosses == letter.senderLosses
          && earlier.write.isAcknowledged()) {
        check(
            lastSaved >= earlier.number || hasReceiverLost(earlier),
            "%s is handled, but %s was skipped",
            letter.write,
            earlier.write);
        return;
      }
    }
  }

  /// Whether the receiver has handled the letter, and then lost what it had saved.
  private boolean hasReceiverLost(SentLetter letter) {
    return letter.write.isObserved() && letter.receiverLosses != runState.fileLosses(letter.to);
  }

  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    for (int i = verifiedCount; i < sent.size(); i++) {
      SentLetter each = sent.get(i);
      Incarnation to =
          incarnations.stream()
              .filter(incarnation -> incarnation.name.equals(each.to))
              .findAny()
              .orElse(null);
      boolean mustArrive =
          each.write.isAcknowledged() && each.senderLosses == runState.fileLosses(each.from);
      if (to != null
          && (mustArrive || each.reportedHandled)
          && !hasReceiverLost(each)
          && !isSaved(to, i)) {
        return Optional.of(each.write + " does not arrive");
      }
      verifiedCount += i == verifiedCount && each.write.isAcknowledged() ? 1 : 0;
    }
    return Optional.empty();
  }

  private static boolean isSaved(Incarnation receiver, int index)
      throws DcoreException, InterruptedException {
    ReliableChannel channel = receiver.node().messages().reliable(CHANNEL);
    return Dcore.await(channel.get("letter/" + index, Long.class)).isPresent();
  }
}
