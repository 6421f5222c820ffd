package dev.dcore.sim.measure;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tracks every node's member list (*view*) from its membership events, for [MeasuredCluster]. The
/// node that holds a view is the *observer*, and a member in that view is a *subject*. To scale to
/// ten thousand nodes, this class stores only one hash per observer and subject.
final class ViewWatch implements Observer {
  /// Receives every change of every view.
  interface Listener {
    void changed(SimProcess observer, int subject, MemberEvent event);
  }

  private final Map<String, Integer> indexes = new LinkedHashMap<>();
  private final List<SimProcess> processes;
  private final List<Listener> listeners = new ArrayList<>();

  /// Holds at `[observer][subject]` a hash of the subject's incarnation and state, as the observer
  /// sees them. The entry is 0 unless the observer considers the subject alive or suspect.
  private int[][] memberHashes = new int[0][];

  /// An order-independent hash of each observer's whole view.
  private long[] digests = new long[0];

  private int[] sizes = new int[0];
  private @Nullable NodeId[] ids = new NodeId[0];

  /// @param processes the simulation's list of processes. All of them must have been added before
  ///   [#begin] is called
  ViewWatch(List<SimProcess> processes) {
    this.processes = processes;
  }

  /// Allocates the tables. Call it once all processes have been added.
  void begin() {
    int count = processes.size();
    processes.forEach(process -> indexes.put(process.name(), process.index()));
    memberHashes = new int[count][];
    digests = new long[count];
    sizes = new int[count];
    ids = new NodeId[count];
  }

  void listen(Listener listener) {
    listeners.add(listener);
  }

  void unlisten(Listener listener) {
    listeners.remove(listener);
  }

  /// Returns a process's node id, or null before its first event about itself.
  @Nullable NodeId id(int index) {
    return ids[index];
  }

  /// Returns whether all running nodes have the same view, and that view lists exactly those nodes.
  boolean hasConverged() {
    int running = 0;
    long digest = 0;
    for (SimProcess process : processes) {
      if (process.running()) {
        if (running++ == 0) {
          digest = digests[process.index()];
        } else if (digest != digests[process.index()]) {
          return false;
        }
      }
    }
    for (SimProcess process : processes) {
      if (process.running() && sizes[process.index()] != running) {
        return false;
      }
    }
    return running > 0;
  }

  @Override
  public void started(SimProcess process) {
    int index = process.index();
    if (memberHashes[index] == null) {
      memberHashes[index] = new int[processes.size()];
    }
    Arrays.fill(memberHashes[index], 0);
    digests[index] = 0;
    sizes[index] = 0;
  }

  @Override
  public void delivered(SimProcess process, Delivery delivery) {
    if (!(delivery instanceof Delivery.MemberChanged(MemberEvent event))
        || event.kind() == MemberEvent.Kind.REPLACED) {
      return;
    }
    Integer subject = indexes.get(event.member().name());
    if (subject == null) {
      return;
    }
    if (subject == process.index()) {
      ids[subject] = event.member().id();
    }
    replace(process.index(), subject, hash(subject, event.member()));
    for (int i = listeners.size() - 1; i >= 0; i--) {
      listeners.get(i).changed(process, subject, event);
    }
  }

  private void replace(int observer, int subject, int newHash) {
    int oldHash = memberHashes[observer][subject];
    memberHashes[observer][subject] = newHash;
    digests[observer] ^= spread(oldHash) ^ spread(newHash);
    sizes[observer] += (newHash == 0 ? 0 : 1) - (oldHash == 0 ? 0 : 1);
  }

  private static long spread(int hash) {
    return hash == 0 ? 0 : Mix.finish(hash);
  }

  private static int hash(int subject, Member member) {
    if (!member.state().participates()) {
      return 0;
    }
    long mixed = Mix.combine(member.incarnation() ^ ((long) subject << 53), member.alive() ? 1 : 2);
    return (int) mixed | 1;
  }
}
