package dev.dcore.kernel.internal.membership;

import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The addresses that a joining node tries in turn: first its configured seeds, then those
/// discovered in files or DNS, then the members that it remembers from before its restart. Confined
/// to the node's loop.
///
/// Invariant: the list has no duplicates, and never contains the node's own address.
public final class SeedList {
  /// Maximum number of addresses; further ones are ignored. No realistic file or DNS name lists
  /// more.
  public static final int SEEDS_MAX = 1_024;

  /// The number of times that the wait for a seed's reply doubles. The wait starts at an eighth of
  /// the retry interval, and doubles with each pass over the seeds until it reaches the full
  /// interval. Early retries are fast because a seed that was started at the same time may not be
  /// listening yet.
  private static final int DOUBLINGS = 3;

  private final Address self;
  private final List<Address> configured;
  private List<Address> discovered = List.of();
  private final List<Address> remembered = new ArrayList<>();

  /// The configured, discovered and remembered addresses, in that order.
  private List<Address> all = List.of();

  /// The number of configured and discovered addresses. They come first in [#all].
  private int seedCount;

  /// Whether the node is still waiting for a seed file to be read or a DNS name to be resolved.
  private boolean discoveryPending;

  /// The number of addresses that [#next] has returned.
  private int attempts;

  /// Creates the list from the configured seeds.
  ///
  /// @param discoveryPending whether files or DNS are expected to supply more seeds, through
  ///   [#found]
  public SeedList(Address self, List<Address> configured, boolean discoveryPending) {
    this.self = self;
    this.configured = List.copyOf(configured);
    this.discoveryPending = discoveryPending;
    merge();
  }

  /// Replaces the seeds that were discovered in files or DNS.
  ///
  /// @param complete whether results have now arrived for all files and DNS names
  /// @return true if the list was empty before this call and is no longer empty
  public boolean found(List<Address> seeds, boolean complete) {
    boolean wasEmpty = all.isEmpty();
    discovered = List.copyOf(seeds);
    discoveryPending &= !complete;
    merge();
    return wasEmpty && !all.isEmpty();
  }

  /// Adds the members that the node knew before its restart.
  public void remember(List<Address> members) {
    remembered.addAll(members);
    merge();
  }

  /// Returns whether this node has yet to rediscover some member that it knew before its restart.
  public boolean remembersOthers() {
    return !remembered.isEmpty();
  }

  /// Stops remembering addresses that have reappeared in the member table, whatever the state of
  /// their members.
  public void forget(Set<Address> known) {
    if (remembered.removeIf(known::contains)) {
      merge();
    }
  }

  /// Returns the configured and discovered seeds.
  public List<Address> wanted() {
    return all.subList(0, seedCount);
  }

  /// Returns all addresses, including the remembered ones.
  public List<Address> all() {
    return all;
  }

  /// Returns whether the node is still waiting for seeds from a file or from DNS.
  public boolean isAwaited() {
    return discoveryPending;
  }

  /// Returns whether the list is empty and no more seeds are expected. In that case the node starts
  /// a new cluster.
  public boolean isEmpty() {
    return all.isEmpty() && !discoveryPending;
  }

  /// Returns whether the only addresses are those remembered from before the restart. Those members
  /// may all be gone, so the node waits for them only for a limited time.
  public boolean onlyRemembered() {
    return !all.isEmpty() && !discoveryPending && seedCount == 0;
  }

  /// Returns the next address in round-robin order, or null if there is none.
  public @Nullable Address next() {
    return all.isEmpty() ? null : all.get(attempts++ % all.size());
  }

  /// Returns the number of complete passes over the list.
  public int rounds() {
    return all.isEmpty() ? 0 : attempts / all.size();
  }

  /// Returns how long to wait for a reply from the address that [#next] returned last.
  ///
  /// @param retryNanos the configured retry interval
  public long waitNanos(long retryNanos) {
    int round = all.isEmpty() ? DOUBLINGS : Math.min((attempts - 1) / all.size(), DOUBLINGS);
    return retryNanos >> (DOUBLINGS - Math.max(0, round));
  }

  private void merge() {
    SequencedSet<Address> merged = new LinkedHashSet<>(configured);
    merged.addAll(discovered);
    merged.remove(self);
    seedCount = Math.min(merged.size(), SEEDS_MAX);
    merged.addAll(remembered);
    merged.remove(self);
    all = merged.stream().limit(SEEDS_MAX).toList();
  }
}
