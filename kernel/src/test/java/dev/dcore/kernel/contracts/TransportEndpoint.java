package dev.dcore.kernel.contracts;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A network endpoint that stands in for a node. It records its transport's events and, unless
/// stalled, reports each frame as `consumed` immediately.
///
/// Its state is synchronized, because events arrive on the event loop while the test thread reads
/// them.
public final class TransportEndpoint {
  private final Consumer<Runnable> loop;
  private final Runnable crash;
  private final List<TransportEvent> events = new ArrayList<>();
  private final List<TransportEvent.StreamReceived> unconsumed = new ArrayList<>();
  private @Nullable Transport transport;
  private @Nullable Address address;
  private boolean stalled;

  /// @param loop runs a task on the endpoint's event loop, waits for it, and rethrows anything that
  ///   it throws. In a single-threaded environment this is `Runnable::run`.
  /// @param crash terminates the endpoint like a killed process, whose sockets the OS closes
  public TransportEndpoint(Consumer<Runnable> loop, Runnable crash) {
    this.loop = loop;
    this.crash = crash;
  }

  /// Called once by the harness, before anything is delivered.
  public void attach(Address here, Transport port) {
    address = here;
    transport = port;
  }

  /// Receives the transport's events. Called on the event loop.
  public synchronized void deliver(TransportEvent event) {
    events.add(event);
    if (event instanceof TransportEvent.StreamReceived received) {
      if (stalled) {
        unconsumed.add(received);
      } else {
        transport().consumed(received.inboundStream(), received.frame().length);
      }
    }
  }

  public Address address() {
    return Invariant.present(address, "the harness attaches an endpoint");
  }

  public void onLoop(Consumer<Transport> action) {
    loop.accept(() -> action.accept(transport()));
  }

  public void crash() {
    crash.run();
  }

  /// Stops consuming frames, but keeps receiving them.
  public synchronized void stall() {
    stalled = true;
  }

  /// Consumes the backlog and goes back to consuming each frame as it arrives.
  public void resume() {
    onLoop(
        port -> {
          List<TransportEvent.StreamReceived> owed;
          synchronized (this) {
            stalled = false;
            owed = List.copyOf(unconsumed);
            unconsumed.clear();
          }
          owed.forEach(frame -> port.consumed(frame.inboundStream(), frame.frame().length));
        });
  }

  /// Returns all events recorded so far.
  public synchronized List<TransportEvent> events() {
    return List.copyOf(events);
  }

  public synchronized int eventCount() {
    return events.size();
  }

  /// Returns the recorded events of the given type.
  public <T extends TransportEvent> List<T> events(Class<T> kind) {
    return events().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /// Returns the stream frames received so far.
  public List<byte[]> frames() {
    return events(TransportEvent.StreamReceived.class).stream()
        .map(TransportEvent.StreamReceived::frame)
        .toList();
  }

  /// Returns the [TestFrames] numbers of the stream frames received so far.
  public List<Long> numbers() {
    return frames().stream().map(TestFrames::number).toList();
  }

  public int frameCount() {
    return frames().size();
  }

  public int closedCount() {
    return events(TransportEvent.StreamClosed.class).size();
  }

  private Transport transport() {
    return Invariant.present(transport, "the harness attaches an endpoint");
  }
}
