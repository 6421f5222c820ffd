package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.net.Encryption;
import dev.dcore.io.internal.net.Loop;
import dev.dcore.io.internal.net.NodeTransport;
import dev.dcore.io.internal.net.Way;
import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.chaos.Link;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import java.net.NoRouteToHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// Wraps any transport, and makes its links slow, lossy or partitioned according to the node's
/// [Faults].
///
/// Faults are applied at the sender. Datagrams are dropped or delayed. Stream frames pass through a
/// [LateStream], which delays them as TCP would on such a link. A `Way` identifies one stream to a
/// peer, and a *ticket* is the sender's own number for a frame. Confined to the event loop.
final class FaultyTransport implements NodeTransport {
  private final NodeTransport real;
  private final Faults faults;
  private final Loop loop;
  private final SplittableRandom random;
  private final Map<Way, LateStream> delayed = new HashMap<>();
  private Consumer<TransportEvent> sink = event -> {};
  private boolean closed;

  FaultyTransport(NodeTransport real, Faults faults, Loop loop, long seed) {
    this.real = real;
    this.faults = faults;
    this.loop = loop;
    this.random = new SplittableRandom(seed);
  }

  @Override
  public void sendDatagram(Address to, byte[] frame) {
    Link link = faults.to(to);
    if (chance(link.drop())) {
      return;
    }
    if (link.delay().isZero()) {
      real.sendDatagram(to, frame);
    } else {
      after(delayNanos(link), () -> real.sendDatagram(to, frame));
    }
  }

  @Override
  public void send(Way way, long ticket, byte[] frame) {
    if (delayed.isEmpty() && faults.isEmpty()) {
      forward(way, ticket, frame);
      return;
    }
    LateStream stream = delayed.get(way);
    if (stream == null && faults.to(way.to()).isClear() && !faults.from(way.to()).isCut()) {
      forward(way, ticket, frame);
      return;
    }
    if (stream == null) {
      stream = new LateStream(this, way);
      delayed.put(way, stream);
    }
    stream.add(ticket, frame);
  }

  /// Passes a frame to the real transport.
  void forward(Way way, long ticket, byte[] frame) {
    real.send(way, ticket, frame);
  }

  /// Removes a stream that no longer delays any frames.
  void forget(Way way) {
    delayed.remove(way);
  }

  Faults faults() {
    return faults;
  }

  /// Returns true with the given probability.
  boolean chance(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }

  long delayNanos(Link link) {
    return link.delayNanos(random.nextDouble());
  }

  /// The current time on the clock of the loop's timers.
  long nowNanos() {
    return loop.nanoTime();
  }

  void after(long nanos, Runnable task) {
    var _ =
        loop.schedule(
            nanos,
            () -> {
              if (!closed) {
                task.run();
              }
            });
  }

  /// Delivers an event in a later task, so that the node is never reentered.
  void emit(TransportEvent event) {
    after(0, () -> sink.accept(event));
  }

  private void onEvent(TransportEvent event) {
    switch (event) {
      case TransportEvent.DatagramReceived(Address from, byte[] _)
          when faults.from(from).isCut() -> {} // A restarted sender has forgotten the fault.
      case TransportEvent.StreamClosed(Address to, String _) -> {
        // Discard the delayed frames. After this event the node treats them as lost, so they must
        // not arrive later.
        delayed.values().stream().filter(each -> each.to().equals(to)).forEach(LateStream::clear);
        sink.accept(event);
      }
      default -> sink.accept(event);
    }
  }

  @Override
  public Address local() {
    return real.local();
  }

  @Override
  public void checkReachable(Address to) throws NoRouteToHostException {
    real.checkReachable(to);
  }

  @Override
  public void protect(Encryption encryption) {
    real.protect(encryption);
  }

  @Override
  public void open(Address advertised, Consumer<TransportEvent> events, Refusals refusals) {
    sink = events;
    real.open(advertised, this::onEvent, refusals);
  }

  @Override
  public void close() {
    closed = true;
    real.close();
  }

  @Override
  public void consumed(long inboundStream, int bytes) {
    real.consumed(inboundStream, bytes);
  }
}
