package dev.dcore.io.internal.loop;

import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import java.util.concurrent.atomic.AtomicLong;

/// Wraps a transport and counts its messages and bytes. Any thread may read the counts.
final class CountedTransport implements Transport {
  private final Transport delegate;
  private final Count datagramsSent = new Count();
  private final Count datagramsReceived = new Count();
  private final Count framesSent = new Count();
  private final Count framesReceived = new Count();

  private static final class Count {
    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    /// Only the event loop writes, so no atomic increment is needed.
    void add(byte[] frame) {
      messages.lazySet(messages.get() + 1);
      bytes.lazySet(bytes.get() + frame.length);
    }

    Traffic.Volume volume() {
      return new Traffic.Volume(messages.get(), bytes.get());
    }
  }

  CountedTransport(Transport delegate) {
    this.delegate = delegate;
  }

  Traffic traffic() {
    return new Traffic(
        datagramsSent.volume(),
        datagramsReceived.volume(),
        framesSent.volume(),
        framesReceived.volume());
  }

  void received(TransportEvent event) {
    if (event instanceof TransportEvent.DatagramReceived datagram) {
      datagramsReceived.add(datagram.frame());
    } else if (event instanceof TransportEvent.StreamReceived streamed) {
      framesReceived.add(streamed.frame());
    }
  }

  @Override
  public void sendDatagram(Address to, byte[] frame) {
    datagramsSent.add(frame);
    delegate.sendDatagram(to, frame);
  }

  @Override
  public void sendStream(Address to, long ticket, byte[] frame) {
    framesSent.add(frame);
    delegate.sendStream(to, ticket, frame);
  }

  @Override
  public void sendData(Address to, long ticket, byte[] frame) {
    framesSent.add(frame);
    delegate.sendData(to, ticket, frame);
  }

  @Override
  public void consumed(long inboundStream, int bytes) {
    delegate.consumed(inboundStream, bytes);
  }
}
