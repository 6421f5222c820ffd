package dev.dcore.sim.sockets;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.time.EventQueue;
import dev.dcore.sim.transport.LinkProfile;
import dev.dcore.sim.transport.SimNetwork;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The TCP ports of one run, and the links between its machines.
///
/// All machines share one range of ports, as the nodes of a program share its loopback interface.
/// Connections between nodes suffer the cuts and partitions of the [SimNetwork]. The program's main
/// thread is on no side of a partition: it reaches every machine that has power.
public final class TcpNetwork {
  /// In place of a machine's index, for a process that faults do not strike.
  public static final int OUTSIDE = -1;

  private static final int EPHEMERAL_FIRST = 32_768;
  private static final int EPHEMERAL_COUNT = 28_232;

  /// The share of writes that arrive in two parts.
  private static final double SPLITS = 0.1;

  private final EventQueue queue;
  private final SimNetwork links;
  private final Choice jitter;
  private final Choice loss;
  private final Choice split;

  /// The last listener of each port, also a closed one: its machine refuses, or is silent.
  private final Map<Integer, SimListener> listeners = new TreeMap<>();

  private int ephemeral;

  public TcpNetwork(EventQueue queue, SimNetwork links, Choices choices) {
    this.queue = queue;
    this.links = links;
    this.jitter = choices.choice("jitter");
    this.loss = choices.choice("loss");
    this.split = choices.choice("split");
  }

  EventQueue queue() {
    return queue;
  }

  int ephemeralPort() {
    return EPHEMERAL_FIRST + ephemeral++ % EPHEMERAL_COUNT;
  }

  /// @param wanted port 0 takes any that is free
  InetSocketAddress free(InetSocketAddress wanted) throws BindException {
    for (int i = 0; i < EPHEMERAL_COUNT; i++) {
      int port = wanted.getPort() == 0 ? ephemeralPort() : wanted.getPort();
      SimListener last = listeners.get(port);
      if (last == null || !last.isBound()) {
        return new InetSocketAddress(wanted.getAddress(), port);
      }
      if (wanted.getPort() != 0) {
        break;
      }
    }
    throw new BindException("Address already in use");
  }

  void bind(SimListener listener) {
    listeners.put(listener.address().getPort(), listener);
  }

  /// The one that listens there, or did last.
  @Nullable SimListener listener(InetSocketAddress address) {
    return listeners.get(address.getPort());
  }

  boolean hasPower(int machine) {
    return machine == OUTSIDE || links.passes(machine, machine);
  }

  /// TCP needs both directions: one for the data, and one for the acknowledgements.
  boolean connects(int one, int other) {
    return (one == OUTSIDE || other == OUTSIDE)
        ? hasPower(one) && hasPower(other)
        : links.passes(one, other) && links.passes(other, one);
  }

  long delayNanos() {
    LinkProfile profile = links.profile();
    return profile.delayMinNanos()
        + profile.delaySpreadNanos() / 2
        + jitter.exponential(profile.jitterMeanNanos());
  }

  boolean loses() {
    return loss.chance(links.profile().loss());
  }

  /// @return how many of these bytes the next segment carries
  int segmentBytes(int count) {
    return split.chance(SPLITS) ? (int) split.between(1, count) : count;
  }
}
