package dev.dcore.io.internal.loop;

import dev.dcore.io.RealTime;
import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.swim.SuspicionConfig;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.Outlet;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.transport.Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A node on loopback that records its deliveries and trace events.
final class TestNode implements AutoCloseable {
  /// Ten times as fast as the defaults, so that a failure is detected in two seconds.
  static final SwimConfig FAST = SwimConfig.DEFAULT.faster(10).with(SuspicionConfig.fixed(8));

  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private static final Outlet NOBODY = delivery -> {};

  /// How often the node polls for changed certificates.
  private static final Duration LOOK_PERIOD = Duration.ofMillis(100);

  private final Queue<Delivery> deliveries = new ConcurrentLinkedQueue<>();
  private final Queue<TraceEvent> traces = new ConcurrentLinkedQueue<>();
  private final AtomicLong tickets = new AtomicLong();
  private final NodeLoop loop;

  private TestNode(
      SwimConfig swim,
      TransportKind transport,
      @Nullable Path credentials,
      String name,
      Path directory,
      SeedSources seeds,
      InetSocketAddress bind,
      @Nullable Address advertise,
      Outlet outlet)
      throws StartFailed {
    loop =
        NodeLoop.start(
            new NodeLoop.Options(
                "test",
                name,
                Metadata.EMPTY,
                seeds,
                swim,
                transport,
                credentials,
                null,
                Protection.COMPLETE,
                bind,
                advertise,
                directory.resolve(name),
                null,
                "",
                StateKind.MEMORY,
                List.of(),
                (nowNanos, event) -> traces.add(event),
                delivery -> {
                  deliveries.add(delivery);
                  outlet.deliver(delivery);
                }),
            LOOK_PERIOD,
            null);
  }

  static TestNode start(String name, Path directory, Address... seeds) throws StartFailed {
    return start(TransportKind.TCP, name, directory, seeds);
  }

  static TestNode start(TransportKind transport, String name, Path directory, Address... seeds)
      throws StartFailed {
    return new TestNode(
        FAST, transport, null, name, directory, seeds(seeds), ANY_PORT, null, NOBODY);
  }

  static TestNode start(String name, Path directory, SeedSources seeds) throws StartFailed {
    return new TestNode(
        FAST, TransportKind.TCP, null, name, directory, seeds, ANY_PORT, null, NOBODY);
  }

  static TestNode start(SwimConfig swim, String name, Path directory, Address... seeds)
      throws StartFailed {
    return new TestNode(
        swim, TransportKind.TCP, null, name, directory, seeds(seeds), ANY_PORT, null, NOBODY);
  }

  /// Starts a node with a certificate.
  static TestNode start(Path credentials, String name, Path directory, Address... seeds)
      throws StartFailed {
    return new TestNode(
        FAST,
        TransportKind.TCP,
        credentials,
        name,
        directory,
        seeds(seeds),
        ANY_PORT,
        null,
        NOBODY);
  }

  /// Starts the first node of a new cluster.
  ///
  /// @param outlet receives each delivery after it has been recorded
  static TestNode start(String name, Path directory, Outlet outlet) throws StartFailed {
    return new TestNode(
        FAST, TransportKind.TCP, null, name, directory, SeedSources.NONE, ANY_PORT, null, outlet);
  }

  /// Starts the first node of a new cluster.
  static TestNode start(
      String name, Path directory, InetSocketAddress bind, @Nullable Address advertise)
      throws StartFailed {
    return new TestNode(
        FAST, TransportKind.TCP, null, name, directory, SeedSources.NONE, bind, advertise, NOBODY);
  }

  NodeLoop loop() {
    return loop;
  }

  Address address() {
    return loop.address();
  }

  /// Whether this node is up and sees exactly `count` live members, including itself.
  boolean seesAlive(int count) {
    return phase() == Phase.UP && members().stream().filter(Member::alive).count() == count;
  }

  boolean sees(String name, MemberState state) {
    return members().stream()
        .anyMatch(member -> member.name().equals(name) && member.state() == state);
  }

  List<Member> members() {
    long ticket = tickets.incrementAndGet();
    if (!loop.submit(new Command.ListMembers(ticket))) {
      return List.of();
    }
    RealTime.await(() -> deliveries.stream().anyMatch(delivery -> answers(delivery, ticket)));
    return deliveries.stream()
        .filter(delivery -> answers(delivery, ticket))
        .map(delivery -> ((Delivery.Members) delivery).members())
        .findFirst()
        .orElse(List.of());
  }

  Phase phase() {
    Phase phase = Phase.STARTING;
    for (Delivery delivery : deliveries) {
      if (delivery instanceof Delivery.PhaseChanged changed) {
        phase = changed.phase();
      }
    }
    return phase;
  }

  /// Returns the reason for the node's failure, or an empty string if it has not failed.
  String failure() {
    return deliveries.stream()
        .filter(Delivery.Failed.class::isInstance)
        .map(delivery -> ((Delivery.Failed) delivery).reason())
        .findFirst()
        .orElse("");
  }

  List<Delivery> deliveries() {
    return List.copyOf(deliveries);
  }

  List<TraceEvent> traces() {
    return List.copyOf(traces);
  }

  /// Returns the boot event with the node's stored identity, or null if it has not booted yet.
  RuntimeTrace.Booted booted() {
    return traces.stream()
        .filter(RuntimeTrace.Booted.class::isInstance)
        .map(RuntimeTrace.Booted.class::cast)
        .findFirst()
        .orElse(null);
  }

  /// Stops the node without leaving the cluster, as a crash would. A later `close()` has no effect.
  void stop() {
    loop.close();
  }

  @Override
  public void close() {
    loop.close();
  }

  private static SeedSources seeds(Address... hosts) {
    return new SeedSources(List.of(hosts), List.of(), List.of());
  }

  private static boolean answers(Delivery delivery, long ticket) {
    return delivery instanceof Delivery.Members members && members.ticket() == ticket;
  }
}
