package dev.dcore.sim.sockets;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.costs.Hardware;
import dev.dcore.sim.time.EventQueue;
import dev.dcore.sim.transport.LinkProfile;
import dev.dcore.sim.transport.SimNetwork;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The IP layer under simulated sockets: the hosts of one run, and the links between them.
///
/// Packets between machines are subject to the cuts and partitions of the [SimNetwork]. Partitions
/// do not affect the program's `main`, which reaches every machine that has power.
public final class IpNetwork {
  /// The machine index that stands for the program's `main`. No faults are injected there.
  public static final int OUTSIDE = Hardware.OUTSIDE;

  static final int EPHEMERAL_FIRST = 32_768;
  private static final int EPHEMERAL_COUNT = 28_232;

  /// The probability that a TCP write is split into more than one segment.
  private static final double SPLIT_PROBABILITY = 0.1;

  /// What has happened to a packet.
  public enum Fate {
    SENT,
    CUT,
    LOST,
    DUPLICATED,
    REORDERED
  }

  /// Observes each packet to or from a process, when the packet arrives or is lost.
  @FunctionalInterface
  public interface Tap {
    /// Reports one packet.
    ///
    /// @param from the index of the sending machine, or [#OUTSIDE]
    /// @param to the index of the receiving machine, or [#OUTSIDE]
    /// @param notable whether reports should highlight the packet, for example because it starts an
    ///   HTTP request or response
    void onPacket(
        int from, int to, long sentNanos, boolean lost, String description, boolean notable);
  }

  private final EventQueue queue;
  private final SimNetwork links;
  private final Choice jitter;
  private final Choice loss;
  private final Choice split;
  private final Choice duplication;
  private final Choice reordering;
  private final List<Host> hosts = new ArrayList<>(List.of(new Host("main", 1, OUTSIDE)));
  private final NameService names = new NameService(this);
  private final BitSet processMachines = new BitSet();
  private final Map<Fate, Long> fates = new EnumMap<>(Fate.class);

  /// The addresses that hosts have given up. They are never reused, and packets to them are lost.
  private final Map<InetAddress, Host> formerAddresses = new LinkedHashMap<>();

  /// The open sockets, by the numbers of their file descriptors.
  final Map<Integer, SimSocket> descriptors = new TreeMap<>();

  private Tap tap = (_, _, _, _, _, _) -> {};
  private Predicate<Connection> replyLoss = _ -> false;
  private Exchange.Listener requests = (_, _) -> Exchange.IGNORED;
  private boolean carriesPackets;
  private boolean carriesDatagrams;
  private CallObserver calls = new CallObserver() {};
  private int nextEphemeralOffset;

  public IpNetwork(EventQueue queue, SimNetwork links, Choices choices) {
    this.queue = queue;
    this.links = links;
    this.jitter = choices.choice("jitter");
    this.loss = choices.choice("loss");
    this.split = choices.choice("split");
    this.duplication = choices.choice("duplicated");
    this.reordering = choices.choice("held-back");
  }

  EventQueue queue() {
    return queue;
  }

  public void tap(Tap next) {
    tap = next;
  }

  public void observeCalls(CallObserver next) {
    calls = next;
  }

  CallObserver calls() {
    return calls;
  }

  /// Reports the answer to a SYN. A refusal at an ephemeral port says nothing about other seeds.
  void onHandshake(int server, int port, boolean accepted) {
    if (isProcessMachine(server) && (accepted || port < EPHEMERAL_FIRST)) {
      calls.onConnection(hostOf(server).name, port, accepted);
    }
  }

  public NameService names() {
    return names;
  }

  /// Returns the intact connections between different hosts, which a fault can break.
  public List<Connection> connections() {
    return hosts.stream()
        .flatMap(host -> host.tcpPorts.ends.stream())
        .map(TcpEnd::connection)
        .filter(Objects::nonNull)
        .filter(Connection::isIntact)
        .distinct()
        .toList();
  }

  /// Returns the name of the host that has this address now.
  public Optional<String> nameOf(InetAddress address) {
    return hosts.stream()
        .filter(host -> host.address().equals(address))
        .map(host -> host.name)
        .findFirst();
  }

  /// Injects lost replies. A *reply* is a server's first write after a read.
  ///
  /// @param rule a predicate that returns true to drop the reply and reset its connection
  public void loseReplies(Predicate<Connection> rule) {
    replyLoss = rule;
  }

  boolean losesReply(Connection connection) {
    return connection.isIntact() && replyLoss.test(connection);
  }

  public void interceptRequests(Exchange.Listener listener) {
    requests = listener;
  }

  Exchange.Listener requests() {
    return requests;
  }

  /// Whether any packet has been exposed to loss and delay.
  public boolean carriesPackets() {
    return carriesPackets;
  }

  /// Whether any datagram has been exposed to duplication and reordering.
  public boolean carriesDatagrams() {
    return carriesDatagrams;
  }

  /// How many packets have had this fate.
  public long count(Fate fate) {
    return fates.getOrDefault(fate, 0L);
  }

  // ----------------------------------------------------------------------------------------- hosts

  /// Creates a dedicated host for a machine that runs a process.
  public Host add(String name, int machine) {
    hosts.add(new Host(name, nextAddressNumber(), machine));
    processMachines.set(machine);
    return hosts.getLast();
  }

  /// Gives the host a new address.
  public void move(Host host) {
    InetAddress next = Host.numbered(host.name, nextAddressNumber());
    formerAddresses.put(host.address, host);
    host.address = next;
  }

  private int nextAddressNumber() {
    return hosts.size() + formerAddresses.size() + 1;
  }

  boolean isFormer(InetAddress address) {
    return formerAddresses.containsKey(address);
  }

  /// Returns the named host's `/etc/hosts`, for libraries that resolve names themselves. They must
  /// ask the DNS for another host that moves.
  public String hostsFile(String reader) {
    StringBuilder text = new StringBuilder("127.0.0.1 localhost\n");
    for (Host host : hosts) {
      if (!host.moves() || host.name.equals(reader)) {
        host.isInHostsFile = true;
        text.append(host.address.getHostAddress()).append(' ').append(host.name).append('\n');
      }
    }
    return text.toString();
  }

  List<Host> hosts() {
    return hosts;
  }

  Host hostOf(int machine) {
    return hosts.stream()
        .filter(each -> each.machine == machine)
        .findAny()
        .orElse(hosts.getFirst());
  }

  /// Returns the host that receives a packet sent from `from` to this address, or null if there is
  /// none. For a [former][#isFormer] address, it returns the host that had it.
  @Nullable Host route(Host from, InetAddress to) {
    if (from.has(to)) {
      return from;
    }
    for (Host host : hosts) {
      if (host.address.equals(to)) {
        return host;
      }
    }
    // Nodes on the shared host may bind any address.
    return formerAddresses.getOrDefault(to, from.isShared() ? from : null);
  }

  // ----------------------------------------------------------------------------------------- ports

  int ephemeralPort() {
    return EPHEMERAL_FIRST + nextEphemeralOffset++ % EPHEMERAL_COUNT;
  }

  /// Returns a free address to bind.
  ///
  /// @param requested the requested address. If its port is 0, an ephemeral port is chosen.
  InetSocketAddress findFreeAddress(
      Host host, InetSocketAddress requested, Predicate<InetSocketAddress> taken)
      throws BindException {
    InetAddress address = requested.getAddress();
    if (!host.isShared() && !host.has(address) && !address.isMulticastAddress()) {
      throw new BindException("Cannot assign requested address");
    }
    for (int i = 0; i < EPHEMERAL_COUNT; i++) {
      int port = requested.getPort() == 0 ? ephemeralPort() : requested.getPort();
      var candidate = new InetSocketAddress(address, port);
      if (!taken.test(candidate)) {
        return candidate;
      }
      if (requested.getPort() != 0) {
        break;
      }
    }
    throw new BindException("Address already in use");
  }

  // ----------------------------------------------------------------------------------------- links

  /// Returns whether the machine runs a process with a dedicated host, as opposed to `main` or a
  /// node of a `LocalCluster`.
  public boolean isProcessMachine(int machine) {
    return machine != OUTSIDE && processMachines.get(machine);
  }

  public int processCount() {
    return processMachines.cardinality();
  }

  boolean hasPower(int machine) {
    return machine == OUTSIDE
        || (isProcessMachine(machine) ? links.hasPower(machine) : links.passes(machine, machine));
  }

  private boolean isLocal(int from, int to) {
    return from == to && isProcessMachine(from);
  }

  /// Returns whether the link is open, and counts the packet if it is cut.
  ///
  /// @param bothWays whether the reverse link must be open too, as for TCP's acknowledgements
  boolean passes(int from, int to, boolean bothWays) {
    boolean open =
        (from == OUTSIDE || to == OUTSIDE || isLocal(from, to))
            ? hasPower(from) && hasPower(to)
            : links.passes(from, to) && (!bothWays || links.passes(to, from));
    if (!open && hasPower(from) && hasPower(to)) {
      countIf(Fate.CUT, true);
    }
    return open;
  }

  boolean loses(int from, int to) {
    carriesPackets |= !isLocal(from, to);
    double probability = Math.max(links.profile().loss(), links.linkLoss(from, to));
    return !isLocal(from, to) && countIf(Fate.LOST, loss.chance(probability));
  }

  /// Whether the sender's network interface drops a datagram.
  boolean overflows(int from) {
    return countIf(Fate.LOST, links.congested(from));
  }

  void onReceived(int machine, int bytes) {
    links.onReceived(machine, bytes);
  }

  /// Whether a hardware cost model determines the delays.
  boolean hasHardwareModel() {
    return links.hardware() != null;
  }

  boolean duplicates() {
    carriesDatagrams = true;
    return countIf(Fate.DUPLICATED, duplication.chance(links.profile().duplication()));
  }

  /// Returns a random extra delay that reorders a datagram, or 0.
  long reorderNanos() {
    LinkProfile profile = links.profile();
    return countIf(Fate.REORDERED, reordering.chance(profile.reordering()))
        ? reordering.between(0, profile.reorderNanos())
        : 0;
  }

  /// Counts a sent packet, and returns its one-way delay.
  ///
  /// @param bytes the payload size; 0 for a control packet, such as a SYN
  long delayNanos(int from, int to, int bytes) {
    countIf(Fate.SENT, true);
    if (hasHardwareModel()) {
      return bytes == 0 ? links.signalNanos(from, to) : links.delayNanos(from, to, bytes, jitter);
    }
    LinkProfile profile = links.profile();
    return profile.delayMinNanos()
        + profile.delaySpreadNanos() / 2
        + jitter.exponential(profile.jitterMeanNanos());
  }

  /// Returns how many of `count` pending bytes the next TCP segment carries.
  int segmentBytes(int count) {
    return !hasHardwareModel() && split.chance(SPLIT_PROBABILITY)
        ? (int) split.between(1, count)
        : count;
  }

  private boolean countIf(Fate fate, boolean happens) {
    if (happens) {
      fates.merge(fate, 1L, Long::sum);
    }
    return happens;
  }

  void report(int from, int to, long sentNanos, boolean lost, PacketText text) {
    if (isProcessMachine(from) || isProcessMachine(to)) {
      tap.onPacket(from, to, sentNanos, lost, text.description(), text.notable());
    }
  }
}
