package dev.dcore.node.internal.store.gossip;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchOptions;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Routes a client's calls to one of two stores. It is used when the agents coordinate by gossip
/// instead of Raft, and do not share ordinary keys. The keys of services and settings go to the
/// cluster-wide [GossipStore]. All other keys go to the agent's local, standalone store.
///
/// A client may attach keys in both stores to one lease. The standalone store grants the leases,
/// and each grant, renewal and revocation is repeated in the gossip store.
public record SplitStore(KvStore standalone, GossipStore gossip) implements KvStore {
  private static final KeyRange SETTINGS = KeyRange.ofPrefix(Bytes.utf8(GossipStore.SETTINGS));

  /// Returns the store that is responsible for these key ranges.
  private KvStore storeFor(List<KeyRange> ranges) {
    return GossipStore.allWithin(ranges, CatalogueKeys.ALL)
            || GossipStore.allWithin(ranges, SETTINGS)
        ? gossip
        : standalone;
  }

  @Override
  public Guarantees guarantees() {
    return standalone.guarantees();
  }

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command) {
    CompletableFuture<KvAnswer> answer = storeFor(Commands.ranges(command)).execute(command);
    if (command instanceof KvMutation.RevokeLease) {
      return answer.thenCompose(revoked -> gossip.execute(command).handle((_, _) -> revoked));
    }
    return command instanceof KvMutation.GrantLease ? answer.thenApply(this::mirrorLease) : answer;
  }

  @Override
  public CompletableFuture<OptionalLong> add(byte[] key, long amount) {
    return storeFor(List.of(KvOp.only(key))).add(key, amount);
  }

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    KvStore store =
        switch (query) {
          case KvQuery.Get get -> storeFor(List.of(KvOp.only(get.key())));
          case KvQuery.Scan scan -> storeFor(List.of(scan.range()));
          case KvQuery.Leases _, KvQuery.Predecessor _ -> standalone;
        };
    return store.ask(query, level);
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    return standalone.keepAlive(lease).thenApply(this::mirrorLease);
  }

  private KvAnswer mirrorLease(KvAnswer answer) {
    if (answer instanceof KvAnswer.Granted granted) {
      gossip.mirrorLease(granted);
    }
    return answer;
  }

  @Override
  public CompletableFuture<List<byte[]>> leaseKeys(long lease) {
    return standalone
        .leaseKeys(lease)
        .thenCombine(
            gossip.leaseKeys(lease),
            (localKeys, gossipKeys) ->
                Stream.concat(localKeys.stream(), gossipKeys.stream()).toList());
  }

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    return storeFor(List.of(watch.range())).watch(watch);
  }

  @Override
  public CompletableFuture<Notices> watchBriefly(KvWatch watch) {
    return storeFor(List.of(watch.range())).watchBriefly(watch);
  }

  @Override
  public CompletableFuture<Batches<KvUpdate>> watch(KvWatch watch, WatchOptions options) {
    return storeFor(List.of(watch.range())).watch(watch, options);
  }

  /// Does nothing: the node owns both stores.
  @Override
  public void close() {}
}
