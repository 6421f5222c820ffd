package dev.dcore.sim.costs;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.sim.costs.Usage.Resource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/// A queueing model of the machines in a simulated performance measurement. Each machine has a
/// region and three queues: for its processor, its outgoing network interface and its disk.
///
/// Running code takes no virtual time. Instead, the model charges processor time for every message,
/// to both the sender and the receiver. A process handles its inputs only after the charged time
/// has elapsed, and its sends and disk writes wait for the processor too. Inputs that arrive
/// meanwhile form the next batch, as on a real event loop.
///
/// A machine is identified by its index in the simulation. Confined to the simulation's thread.
@Internal
public final class Hardware {
  /// The machine index for a test program's `main` method, which runs outside all machines and is
  /// infinitely fast. Unless [#place] gives it a region, it is in the region of whichever machine
  /// it talks to.
  public static final int OUTSIDE = -1;

  /// The capacity of a network interface's queue. Linux queues 1,000 packets, and drops further
  /// datagrams.
  private static final int QUEUE_BYTES_MAX = 1_000 * 1_500;

  private static final long JITTER_PERIOD_NANOS_MIN = 1_000;

  private static final class Machine {
    final WorkQueue processor = new WorkQueue();
    final WorkQueue network = new WorkQueue();
    final WorkQueue disk = new WorkQueue();

    int region;

    WorkQueue queue(Resource resource) {
      return switch (resource) {
        case PROCESSOR -> processor;
        case NETWORK -> network;
        case DISK -> disk;
      };
    }
  }

  private final Costs costs;
  private final LongSupplier clock;
  private final long jitterKey;
  private final List<Machine> machines = new ArrayList<>();

  /// The region of the test's `main` method, or -1 if it has not been placed in one.
  private int outsideRegion = -1;

  private long resetNanos;
  private long messages;
  private long bytes;
  private long syncs;

  /// Creates a model in which all machines are idle.
  ///
  /// @param clock the source of virtual time, in nanoseconds
  /// @param jitterKey the random seed for all jitter
  public Hardware(Costs costs, LongSupplier clock, long jitterKey) {
    this.costs = costs;
    this.clock = clock;
    this.jitterKey = jitterKey;
    this.resetNanos = clock.getAsLong();
  }

  public Costs costs() {
    return costs;
  }

  // --------------------------------------------------------------------------------------- regions

  /// Moves a machine to a region. By default, machines are assigned round-robin.
  public void place(int machine, int region) {
    Objects.checkIndex(region, costs.regions().names().size());
    if (machine == OUTSIDE) {
      outsideRegion = region;
    } else {
      machine(machine).region = region;
    }
  }

  public int regionOf(int machine) {
    return machine == OUTSIDE ? Math.max(0, outsideRegion) : machine(machine).region;
  }

  /// Returns the link from one machine to another.
  public Link link(int from, int to) {
    boolean usesPeerRegion = outsideRegion < 0;
    return costs
        .regions()
        .link(
            regionOf(from == OUTSIDE && usesPeerRegion ? to : from),
            regionOf(to == OUTSIDE && usesPeerRegion ? from : to));
  }

  /// Returns the current one-way delay from one machine to another, without any queue.
  public long latencyNanos(int from, int to) {
    return from == to ? 0 : latencyNanos(link(from, to), from, to);
  }

  /// Returns the current one-way delay of a link. `from` and `to` only seed the jitter.
  ///
  /// The jitter changes once every half round trip, and not for each message. A connection delivers
  /// in order, so one slow message holds up those behind it. With independent jitter per message, a
  /// busy connection would always see nearly the worst delay.
  public long latencyNanos(Link link, int from, int to) {
    long period = Math.max(JITTER_PERIOD_NANOS_MIN, link.roundTripNanos() / 2);
    long endpointsHash = Mix.combine(Mix.combine(jitterKey, from), to);
    long bits = Mix.finish(Mix.combine(endpointsHash, clock.getAsLong() / period));
    // Convert the bits to a uniform random number above 0 and up to 1.
    return link.delayNanos(((bits >>> 11) + 1) * 0x1.0p-53);
  }

  // ---------------------------------------------------------------------------------------- queues

  /// Sends a message from one machine to another, and returns how long it takes to arrive.
  public long send(int from, int to, int size) {
    if (from == to) {
      return process(from, size);
    }
    if (from != OUTSIDE && to != OUTSIDE) {
      messages++;
      bytes += size;
    }
    return transmit(from, size) + latencyNanos(from, to);
  }

  /// Queues a message for the processor and then the network interface, and returns how long it
  /// takes to leave the machine.
  public long transmit(int machine, int size) {
    if (machine == OUTSIDE) {
      return 0;
    }
    long now = clock.getAsLong();
    long ready = now + process(machine, size);
    return machine(machine).network.add(now, ready, costs.wireNanos(size)) - now;
  }

  /// Queues a message for the processor, and returns how long it takes to be processed.
  public long process(int machine, int size) {
    if (machine == OUTSIDE) {
      return 0;
    }
    long now = clock.getAsLong();
    return machine(machine).processor.add(now, now, costs.processorNanos(size)) - now;
  }

  /// Returns how long the processor needs to finish its queued work.
  public long backlogNanos(int machine) {
    return Math.max(0, machine(machine).processor.freeNanos() - clock.getAsLong());
  }

  /// Returns whether the network interface has no room for another datagram.
  public boolean congested(int machine) {
    if (machine == OUTSIDE) {
      return false;
    }
    long ready = clock.getAsLong() + backlogNanos(machine);
    return machine(machine).network.freeNanos() - ready > costs.wireNanos(QUEUE_BYTES_MAX);
  }

  /// Returns the time at which a disk operation ends. Only a sync waits for the device; other
  /// operations use the page cache. The device runs one sync at a time, and merges queued syncs.
  ///
  /// @param readyNanos the time at which the earlier operations on the same file end
  public long diskEndNanos(int machine, long readyNanos, boolean sync) {
    long now = clock.getAsLong();
    long ready = Math.max(readyNanos, now + backlogNanos(machine));
    WorkQueue disk = machine(machine).disk;
    if (!sync) {
      return ready;
    }
    if (disk.lastStartNanos() >= ready) {
      // A queued sync has not started yet, so it also covers this one.
      return disk.freeNanos();
    }
    syncs++;
    return disk.add(now, ready, costs.sync().toNanos());
  }

  /// Drops the queued work of the machine's previous process, so that the new one starts idle.
  public void onStarted(int machine) {
    for (Resource resource : Resource.values()) {
      machine(machine).queue(resource).clear(clock.getAsLong());
    }
  }

  // -------------------------------------------------------------------------------------- counters

  /// Starts all counters from zero, as after a warm-up.
  public void resetUsage() {
    resetNanos = clock.getAsLong();
    messages = 0;
    bytes = 0;
    syncs = 0;
    for (Machine machine : machines) {
      for (Resource resource : Resource.values()) {
        machine.queue(resource).resetBusy(resetNanos);
      }
    }
  }

  /// Returns the usage of every resource since the last reset, machine by machine.
  public List<Usage> usage() {
    long now = clock.getAsLong();
    List<Usage> usages = new ArrayList<>();
    for (int index = 0; index < machines.size(); index++) {
      Machine machine = machines.get(index);
      for (Resource resource : Resource.values()) {
        long busy = machine.queue(resource).busyNanos(now);
        usages.add(new Usage(index, resource, (double) busy / Math.max(1, now - resetNanos)));
      }
    }
    return usages;
  }

  /// Returns the resource with the highest usage, unless all were idle.
  public Optional<Usage> busiest() {
    return usage().stream()
        .filter(it -> it.share() > 0)
        .max(Comparator.comparingDouble(Usage::share));
  }

  /// Returns the number of messages sent between machines. On a socket, each write is a message.
  public long messages() {
    return messages;
  }

  /// Returns the total size of the messages sent between machines, without the headers of lower
  /// layers.
  public long bytes() {
    return bytes;
  }

  /// Returns the number of syncs of all disks, after merging.
  public long syncs() {
    return syncs;
  }

  private Machine machine(int index) {
    while (machines.size() <= index) {
      Machine added = new Machine();
      added.region = machines.size() % costs.regions().names().size();
      machines.add(added);
    }
    return machines.get(index);
  }
}
