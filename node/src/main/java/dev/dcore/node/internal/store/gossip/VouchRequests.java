package dev.dcore.node.internal.store.gossip;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.context.NodeContext;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/// Sends and receives the [Witness]'s requests for a [Vouch]. Only its thread may send.
///
/// A request goes in a datagram first, so idle members need no connections. It is repeated on a
/// stream if no datagram comes back, or if the owner reports other rows than this member has. Rows
/// travel on streams, so an owner whose streams are blocked must not keep outdated rows visible.
///
/// ```text
///   request        nanoseconds for which the sender has hidden the receiver's rows (8); empty for 0
///   announcement   1 (1): the sender's answer has changed, so the receiver should ask again
/// ```
final class VouchRequests {
  /// The name of the request on a stream.
  private static final String REQUEST = "dcore-vouch";

  private static final byte[] ANNOUNCEMENT = {1};

  /// How long a round waits for a member's reply, on both paths together.
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// Datagrams are sent in bursts of this size, so that the replies fit in the socket's buffer.
  private static final int BURST = 64;

  private static final Duration BURST_PAUSE = Duration.ofMillis(5);

  /// @param all the replies, by member name
  /// @param byDatagram the members whose reply needed no stream
  record Answers(Map<String, Vouch> all, Set<String> byDatagram) {}

  private final NodeContext context;
  private final Messages messages;
  private final Mirror mirror;
  private final LongFunction<Vouch> vouch;

  /// @param vouch answers a member that has hidden this member's rows for the given nanoseconds
  VouchRequests(NodeContext context, Messages messages, Mirror mirror, LongFunction<Vouch> vouch) {
    this.context = context;
    this.messages = messages;
    this.mirror = mirror;
    this.vouch = vouch;
    messages.onUnordered(REQUEST, (request, _) -> onRequest(request));
  }

  /// Starts to answer datagrams.
  ///
  /// @param onAnnouncement receives the name of a member whose answer has changed
  void listen(Consumer<String> onAnnouncement) {
    VouchDatagrams.listen(
        context,
        (sender, body) -> {
          if (!Arrays.equals(body, ANNOUNCEMENT)) {
            return onRequest(body);
          }
          onAnnouncement.accept(sender);
          return new byte[0];
        });
  }

  private byte[] onRequest(byte[] request) {
    return Vouch.CODEC.encode(
        vouch.apply(request.length < Long.BYTES ? 0 : Bytes.getLong(request, 0)));
  }

  /// Tells these members that this member's answer has changed. Does not wait for them.
  void announce(List<Member> members) throws InterruptedException {
    var _ = sendDatagrams(members, _ -> ANNOUNCEMENT);
  }

  Answers ask(List<Member> members) throws InterruptedException {
    long startNanos = context.scheduler().nanoTime();
    Map<String, Vouch> answers = askByDatagram(members);
    Set<String> byDatagram = new TreeSet<>(answers.keySet());
    // A pause of this process must not use up the streams' time.
    long spentNanos = Math.min(context.scheduler().nanoTime() - startNanos, TIMEOUT.toNanos() / 2);
    List<String> rest =
        members.stream().map(Member::name).filter(name -> !byDatagram.contains(name)).toList();
    answers.putAll(askOnStreams(rest, TIMEOUT.minusNanos(spentNanos)));
    return new Answers(answers, byDatagram);
  }

  private Map<String, Vouch> askByDatagram(List<Member> members) throws InterruptedException {
    Map<String, Vouch> answers = new TreeMap<>();
    for (var each : sendDatagrams(members, this::request).entrySet()) {
      try {
        if (each.getValue().get() instanceof Outcome.Ok(byte[] body)) {
          Vouch answer = Vouch.CODEC.decode(body);
          if (!answer.given() || answer.digest() == mirror.digest(each.getKey())) {
            answers.put(each.getKey(), answer);
          }
        }
      } catch (MalformedFrame | ExecutionException _) {
        // The member is asked on a stream.
      }
    }
    return answers;
  }

  private Map<String, CompletableFuture<Outcome>> sendDatagrams(
      List<Member> members, Function<String, byte[]> body) throws InterruptedException {
    Map<String, CompletableFuture<Outcome>> calls = new TreeMap<>();
    for (Member member : members) {
      calls.put(
          member.name(), VouchDatagrams.call(context, member.id(), body.apply(member.name())));
      if (calls.size() % BURST == 0) {
        context.scheduler().sleep(BURST_PAUSE);
      }
    }
    return calls;
  }

  private byte[] request(String owner) {
    long hiddenNanos = mirror.hiddenNanos(owner);
    return hiddenNanos == 0 ? new byte[0] : Bytes.ofLong(hiddenNanos);
  }

  private Map<String, Vouch> askOnStreams(List<String> members, Duration timeout)
      throws InterruptedException {
    Map<String, CompletableFuture<byte[]>> requests = new TreeMap<>();
    for (String name : members) {
      requests.put(name, messages.request(name, REQUEST, request(name), byte[].class, timeout));
    }
    Map<String, Vouch> answers = new TreeMap<>();
    for (var each : requests.entrySet()) {
      try {
        answers.put(each.getKey(), Vouch.CODEC.decode(each.getValue().get()));
      } catch (MalformedFrame _) {
        answers.put(each.getKey(), Vouch.REFUSED);
      } catch (ExecutionException _) {
        // The member is down.
      }
    }
    return answers;
  }
}
