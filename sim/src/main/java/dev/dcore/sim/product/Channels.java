package dev.dcore.sim.product;

import static dev.dcore.sim.product.Workload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.Received;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.Subscription;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Each node sends to the others on a reliable channel. Messages are handled in their sender's
/// order, and what a handler saves takes effect exactly once. A sender never gives a number twice,
/// and reports no message as handled that was not. Every accepted message arrives in the end,
/// unless its sender loses its files.
final class Channels implements Workload {
  private static final String CHANNEL = "letters";

  private record Letter(int index) {}

  private record Sent(Write write, String from, String to) {}

  private final Course course;
  private final List<Sent> sent = new ArrayList<>();

  /// The id of a sender with each number that it has given.
  private final Set<String> numbers = new TreeSet<>();

  /// How many of [#sent] need no further look.
  private int settled;

  Channels(Course course) {
    this.course = course;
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
    String to = load.oneOf(members).name();
    int index = sent.size();
    Write write = new Write("letter " + index + " from " + load.life + " to " + to);
    sent.add(new Sent(write, load.life.name, to));
    long number = write.make(() -> Dcore.await(channel.send(to, new Letter(index))));
    check(
        numbers.add(members.getFirst().id() + " " + number),
        "%s gets the number %d, which its sender has given before",
        write,
        number);
    var _ =
        channel
            .handled(number)
            .thenRun(() -> check(write.isSeen(), "%s is reported as handled, and was not", write));
    return true;
  }

  private void receive(Load load, Letter letter, Received received)
      throws IOException, InterruptedException {
    Write write = sent.get(letter.index).write;
    if (received.failures() == 0 && load.sometimes(0.05)) {
      throw new IOException("the handler fails on purpose");
    }
    if (load.sometimes(0.1)) {
      Thread.ofVirtual().start(() -> save(write, letter, received)).join();
    } else {
      save(write, letter, received);
    }
    Thread.sleep(load.millis(0, 100));
    write.see();
  }

  private static void save(Write write, Letter letter, Received received) {
    try {
      String key = "letter/" + letter.index;
      check(received.get(key, Long.class) == null, "%s takes effect twice", write);
      String lastKey = "last/" + received.from().id();
      Long last = received.get(lastKey, Long.class);
      check(last == null || last < received.number(), "%s comes after a later one", write);
      received.put(key, received.number());
      received.put(lastKey, received.number());
    } catch (IllegalStateException _) {
      // The node has stopped, and saves nothing of this call.
    }
  }

  @Override
  public String pending(List<Life> lives) throws DcoreException, InterruptedException {
    for (int i = settled; i < sent.size(); i++) {
      Sent each = sent.get(i);
      Life to = lives.stream().filter(life -> life.name.equals(each.to)).findAny().orElse(null);
      long since = each.write.calledNanos;
      if (to != null
          && each.write.isAcknowledged()
          && !course.hasLostFilesSince(each.from, since)) {
        boolean arrived =
            course.hasLostFilesSince(each.to, since) ? each.write.isSeen() : isSaved(to, i);
        if (!arrived) {
          return each.write + " does not arrive";
        }
      }
      settled += i == settled && each.write.isAcknowledged() ? 1 : 0;
    }
    return "";
  }

  private static boolean isSaved(Life receiver, int index)
      throws DcoreException, InterruptedException {
    ReliableChannel channel = receiver.node().messages().reliable(CHANNEL);
    return Dcore.await(channel.get("letter/" + index, Long.class)).isPresent();
  }
}
