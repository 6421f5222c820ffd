package dev.dcore.sim.transport;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.costs.CpuLimits;
import dev.dcore.sim.costs.Hardware;
import dev.dcore.sim.costs.Link;
import dev.dcore.sim.time.EventQueue;
import dev.dcore.sim.transport.Hosts.Host;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A simulated network. Each directed link has its own delay and can be cut, and datagrams can be
/// lost, duplicated and reordered.
///
/// Delays are normally derived from the seed. In a *measured* run, which estimates performance,
/// they come from a hardware model instead.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class SimNetwork {
  /// Maximum number of datagrams buffered for a process that is not reading. Further datagrams are
  /// dropped.
  public static final int WAITING_DATAGRAMS_MAX = 256;

  private final EventQueue queue;
  private final long linkKey;
  private final Choices choices;
  private final CpuLimits cpu;
  private final SimHandshakes handshakes;
  private final Hosts hosts = new Hosts();
  private final Map<Long, SimStream> streams = new LinkedHashMap<>();
  private final Map<Long, Integer> cuts = new LinkedHashMap<>();

  /// The time until which each link refuses connections.
  private final Map<Long, Long> refusals = new LinkedHashMap<>();

  private final BitSet poweredOff = new BitSet();
  private final List<BitSet> splits = new ArrayList<>();
  private LinkProfile profile = LinkProfile.CALM;
  private Places places = (_, _) -> -1;
  private @Nullable Hardware hardware;
  private final Counters counters = new Counters();
  private final Map<Integer, Double> losses = new LinkedHashMap<>();

  /// The extra one-way delay of each machine whose links are slow.
  private final Map<Integer, Long> slowNanos = new LinkedHashMap<>();

  private NetworkTap tap = NetworkTap.NONE;
  private long nextStream = 1;
  private @Nullable Choice clientLoss;

  /// Counters of the network, summed over all links.
  public static final class Counters {
    private long datagrams;
    private long streamFrames;
    private long bytes;
    private long lost;
    private long duplicated;
    private long reordered;
    private long cut;

    /// Datagrams handed to the network.
    public long datagrams() {
      return datagrams;
    }

    /// Stream frames delivered.
    public long streamFrames() {
      return streamFrames;
    }

    /// Bytes handed to the network, without headers of lower layers.
    public long bytes() {
      return bytes;
    }

    public long lost() {
      return lost;
    }

    public long duplicated() {
      return duplicated;
    }

    public long reordered() {
      return reordered;
    }

    /// Datagrams dropped by a cut or a partition.
    public long cut() {
      return cut;
    }

    void countFrame(int size) {
      streamFrames++;
      bytes += size;
    }
  }

  /// Creates a network without faults.
  ///
  /// @param seed the random seed from which the delay of each link is derived
  public SimNetwork(EventQueue queue, long seed, Choices choices) {
    this.queue = queue;
    this.linkKey = Mix.combine(Mix.finish(seed), "links");
    this.choices = choices;
    this.cpu = new CpuLimits(queue::nowNanos);
    this.handshakes = new SimHandshakes(queue, cpu);
  }

  /// Opens the transport of a newly started process, which from now on receives what is sent to its
  /// address.
  public Transport open(Endpoint endpoint) {
    Host host = hosts.open(endpoint);
    Choices endpointChoices = choices.of(endpoint.label()).of("life-" + host.startCount());
    return new SimTransport(this, endpoint, host, endpointChoices);
  }

  /// Sets the behaviour of all links from now on.
  public void profile(LinkProfile next) {
    profile = next;
  }

  public LinkProfile profile() {
    return profile;
  }

  /// Sets a loss rate for the traffic to one process. It applies only if it is higher than the
  /// network's general loss rate. A rate of 0 removes the setting.
  public void lossTo(int index, double lossRate) {
    if (lossRate > 0) {
      losses.put(index, lossRate);
    } else {
      losses.remove(index);
    }
  }

  /// Adds a one-way delay to all links of a machine, except in a measured run. Between two slow
  /// machines, the longer delay applies. 0 makes the links fast again.
  public void slowDown(int index, long nanos) {
    if (nanos > 0) {
      slowNanos.put(index, nanos);
    } else {
      slowNanos.remove(index);
    }
  }

  public boolean isSlow(int index) {
    return slowNanos.containsKey(index);
  }

  /// Makes this a *measured* run: from now on, the hardware model determines message delays instead
  /// of the seed. Faults still apply.
  public void charge(Hardware next) {
    hardware = next;
  }

  public CpuLimits cpu() {
    return cpu;
  }

  /// Returns how many connections a listener has accepted. A refused one costs next to nothing.
  public long connections() {
    return handshakes.count;
  }

  SimHandshakes handshakes() {
    return handshakes;
  }

  /// Returns the hardware model, or null if the run is not measured.
  public @Nullable Hardware hardware() {
    return hardware;
  }

  /// Returns the link's baseline loss rate in the hardware model, without faults.
  public double linkLoss(int from, int to) {
    return hardware == null || from == to ? 0 : hardware.link(from, to).loss();
  }

  /// Returns whether the sender's network interface has no room for another datagram.
  public boolean congested(int from) {
    return hardware != null && hardware.congested(from);
  }

  /// Charges a machine the CPU time for receiving a message, in a measured run or under a limit.
  public void onReceived(int machine, int bytes) {
    cpu.chargeMessage(machine, bytes);
    if (hardware != null) {
      long _ = hardware.process(machine, bytes);
    }
  }

  /// Charges a machine for the message that an event carries, if any.
  public void onReceived(int machine, TransportEvent event) {
    if (event instanceof TransportEvent.DatagramReceived datagram) {
      onReceived(machine, datagram.frame().length);
    } else if (event instanceof TransportEvent.StreamReceived received) {
      onReceived(machine, received.frame().length);
    }
  }

  /// Delivers a TCP request from a client in a region to a machine, in a measured run. Clients are
  /// not simulated machines, so faults do not affect them.
  public void request(int region, int machine, int bytes, Runnable onArrival) {
    Hardware measured = Invariant.present(hardware, "the run must have a hardware model");
    Link link = measured.costs().regions().link(region, measured.regionOf(machine));
    // The jitter is derived from the indexes of both ends. A client has no index, so `-2 - region`
    // is used, which cannot collide with a machine's.
    queue.in(
        measured.latencyNanos(link, -2 - region, machine) + retransmissionsNanos(link),
        () -> {
          onReceived(machine, bytes);
          onArrival.run();
        });
  }

  /// Carries the reply to a [#request].
  public void reply(int machine, int region, int bytes, Runnable onArrival) {
    Hardware measured = Invariant.present(hardware, "the run must have a hardware model");
    Link link = measured.costs().regions().link(measured.regionOf(machine), region);
    long nanos =
        measured.transmit(machine, bytes) + measured.latencyNanos(link, machine, -2 - region);
    queue.in(nanos + retransmissionsNanos(link), onArrival);
  }

  private long retransmissionsNanos(Link link) {
    if (link.loss() == 0) {
      return 0;
    }
    if (clientLoss == null) {
      clientLoss = choices.of("clients").choice("lost");
    }
    long nanos = 0;
    for (int lost = 0; lost < Transport.RETRANSMISSIONS_MAX && clientLoss.chance(link.loss()); ) {
      nanos += SimStream.retransmitNanos(lost++);
    }
    return nanos;
  }

  double loss(int from, int to) {
    double generalLoss = Math.max(profile.loss(), linkLoss(from, to));
    return losses.isEmpty() ? generalLoss : Math.max(generalLoss, losses.getOrDefault(to, 0.0));
  }

  /// Blocks traffic from one process to another. The reverse direction stays open. Cuts are
  /// counted, so each call needs a matching call to `heal`.
  public void cut(int from, int to) {
    cuts.merge(pair(from, to), 1, Integer::sum);
  }

  public void heal(int from, int to) {
    cuts.computeIfPresent(pair(from, to), (pair, count) -> count == 1 ? null : count - 1);
  }

  /// Partitions the processes in this set from all others until the set is rejoined.
  public void split(BitSet side) {
    splits.add(side);
  }

  public void rejoin(BitSet side) {
    splits.remove(side);
  }

  /// Ends all cuts, partitions and refusals, and removes the per-process loss rates.
  public void healAll() {
    refusals.clear();
    cuts.clear();
    splits.clear();
    losses.clear();
  }

  /// Returns whether traffic can currently get from one machine to the other.
  public boolean passes(int from, int to) {
    if (poweredOff.get(from) || poweredOff.get(to)) {
      return false;
    }
    for (BitSet side : splits) {
      if (side.get(from) != side.get(to)) {
        return false;
      }
    }
    return cuts.isEmpty() || !cuts.containsKey(pair(from, to));
  }

  public Counters counters() {
    return counters;
  }

  /// Counts the open streams on which a process has sent a frame since the given time. Simulated
  /// streams stay open when they are idle, unlike real ones.
  public long streamsUsedSince(int from, long nanos) {
    return streams.values().stream()
        .filter(stream -> stream.from().index() == from && stream.usedNanos() >= nanos)
        .count();
  }

  /// Sets the tap that observes all traffic from now on.
  public void tap(NetworkTap next) {
    tap = next;
  }

  /// Returns the current tap.
  public NetworkTap tap() {
    return tap;
  }

  EventQueue queue() {
    return queue;
  }

  /// Returns the process that is listening on the address, or null.
  @Nullable Endpoint at(Address address) {
    Host host = hosts.find(address);
    return host == null ? null : host.listener();
  }

  /// Returns the index of the process that last listened on the address, or -1.
  int indexOf(Address address) {
    Host host = hosts.find(address);
    return host == null ? -1 : host.index();
  }

  long register(SimStream stream) {
    long id = nextStream++;
    streams.put(id, stream);
    return id;
  }

  void forget(SimStream stream) {
    streams.remove(stream.id());
  }

  @Nullable SimStream stream(long id) {
    return streams.get(id);
  }

  /// Resets the connections of a process that has died, as its operating system would, notifying
  /// all reachable peers. Without this call, peers notice only the silence.
  public void reset(Endpoint deadEndpoint) {
    for (SimStream stream : List.copyOf(streams.values())) {
      if (stream.from().equals(deadEndpoint)) {
        stream.close("connection reset");
      } else if (deadEndpoint.equals(stream.receiver())) {
        queue.in(
            signalNanos(deadEndpoint.index(), stream.from().index()),
            () -> {
              if (passes(deadEndpoint.index(), stream.from().index())) {
                stream.close("connection reset");
              }
            });
      }
    }
  }

  /// Resets the connections from and to a running process, as a firewall or a proxy may. Frames in
  /// flight are lost, and the senders are notified.
  public void resetStreams(int index) {
    for (SimStream stream : List.copyOf(streams.values())) {
      Endpoint receiver = stream.receiver();
      if (stream.from().index() == index || (receiver != null && receiver.index() == index)) {
        stream.close("connection reset");
      }
    }
  }

  /// Resets the connections from one running process to another, and refuses new ones for this
  /// long, as a firewall may. Datagrams and the reverse direction are not affected.
  public void refuse(int from, int to, long nanos) {
    refusals.merge(pair(from, to), queue.nowNanos() + nanos, Math::max);
    for (SimStream stream : List.copyOf(streams.values())) {
      if (stream.from().index() == from && indexOf(stream.to()) == to) {
        stream.close("connection reset");
      }
    }
  }

  boolean refuses(int from, int to) {
    return queue.nowNanos() < refusals.getOrDefault(pair(from, to), Long.MIN_VALUE);
  }

  /// Powers off a machine: it sends and receives nothing, and no peer is notified.
  public void powerOff(int index) {
    poweredOff.set(index);
  }

  /// Returns false between [#powerOff] and [#powerOn].
  public boolean hasPower(int index) {
    return !poweredOff.get(index);
  }

  public void powerOn(int index) {
    poweredOff.clear(index);
  }

  /// Stops the process at this address from sending and receiving while its timers keep running, to
  /// simulate slow message handling. Messages in both directions are queued, up to the capacity of
  /// a socket.
  public void holdMessages(Address address) {
    Host host =
        Invariant.present(hosts.find(address), "a process must have listened at " + address);
    if (host.paused == null) {
      host.paused = new PausedSockets();
    }
  }

  /// Delivers the messages that [#holdMessages] has queued, and stops holding messages.
  public void releaseMessages(Address address) {
    Host host =
        Invariant.present(hosts.find(address), "a process must have listened at " + address);
    PausedSockets paused = host.paused;
    host.paused = null;
    if (paused != null) {
      paused.release();
    }
  }

  boolean holdsMessages(Address address) {
    Host host = hosts.find(address);
    return host != null && host.paused != null;
  }

  /// Sends a datagram, subject to cuts, loss, duplication and reordering.
  void datagram(Endpoint from, Host sender, Address to, byte[] frame, SimTransport.Draws draws) {
    PausedSockets paused = sender.paused;
    if (paused != null) {
      paused.send(() -> datagram(from, sender, to, frame, draws));
      return;
    }
    counters.datagrams++;
    counters.bytes += frame.length;
    tap.datagram(from.index(), frame);
    Host receiver = hosts.find(to);
    if (receiver == null) {
      return;
    }
    if (!passes(from.index(), receiver.index())) {
      counters.cut++;
      tap.datagramPasses(from.index(), receiver.index(), frame, NetworkTap.LOST);
      return;
    }
    if (draws.loss().chance(loss(from.index(), receiver.index())) || congested(from.index())) {
      counters.lost++;
      tap.datagramPasses(from.index(), receiver.index(), frame, NetworkTap.LOST);
      return;
    }
    int copies = 1;
    if (draws.duplication().chance(profile.duplication())) {
      counters.duplicated++;
      copies = 2;
    }
    for (int copy = 0; copy < copies; copy++) {
      long delay = delayNanos(from.index(), receiver.index(), frame.length, draws.jitter());
      if (draws.reordering().chance(profile.reordering())) {
        counters.reordered++;
        delay += draws.jitter().between(0, profile.reorderNanos());
      }
      tap.datagramPasses(from.index(), receiver.index(), frame, queue.nowNanos() + delay);
      queue.in(delay, new Datagram(sender.address, receiver, frame));
    }
  }

  /// Sets the machines' locations, which from now on determine each link's one-way delay. By
  /// default, each link has an independent random delay.
  public void places(Places locations) {
    places = locations;
  }

  /// The locations of machines, expressed as delays between them.
  @FunctionalInterface
  public interface Places {
    /// Returns the one-way delay that is due to the distance between two machines. The minimum
    /// delay and the jitter of every link are added to it.
    ///
    /// @return the delay in nanoseconds, or a negative number to use the link's default random
    ///   delay
    long delayNanos(int from, int to);
  }

  /// Returns how long a message that is sent now takes to arrive. In a measured run, this also
  /// charges the sender's hardware for the message.
  public long delayNanos(int from, int to, int bytes, Choice jitter) {
    cpu.chargeMessage(from, bytes);
    if (hardware == null) {
      return cpu.backlogNanos(from) + seededDelayNanos(from, to, jitter);
    }
    long faultJitterNanos = profile.jitterMeanNanos() - LinkProfile.CALM.jitterMeanNanos();
    return hardware.send(from, to, bytes)
        + (faultJitterNanos > 0 ? jitter.exponential(faultJitterNanos) : 0);
  }

  /// Returns the delay of a packet that the operating system sends by itself, such as a reset.
  public long signalNanos(int from, int to) {
    return hardware == null ? profile.delayMinNanos() : hardware.latencyNanos(from, to);
  }

  /// Returns how long a connection takes to open once its first packet has arrived.
  long handshakeNanos(int from, int to, Choice jitter) {
    return hardware == null ? 2 * seededDelayNanos(from, to, jitter) : signalNanos(to, from);
  }

  private long seededDelayNanos(int from, int to, Choice jitter) {
    long distanceNanos = places.delayNanos(from, to);
    long linkNanos =
        distanceNanos >= 0
            ? distanceNanos
            : Math.unsignedMultiplyHigh(
                Mix.combine(linkKey, pair(from, to)), profile.delaySpreadNanos() + 1);
    if (!slowNanos.isEmpty() && from != to) {
      linkNanos += Math.max(slowNanos.getOrDefault(from, 0L), slowNanos.getOrDefault(to, 0L));
    }
    return profile.delayMinNanos() + linkNanos + jitter.exponential(profile.jitterMeanNanos());
  }

  private static long pair(int from, int to) {
    return ((long) from << 32) | to;
  }
}
