package dev.dcore.node.internal.members.aggregates;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Aggregate;
import dev.dcore.node.Aggregates;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.members.aggregates.AggregatesApi.Figures;
import dev.dcore.node.internal.members.aggregates.AggregatesApi.Get;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Implements [Aggregates] for a client, by calling an agent's admin API.
public final class AgentAggregates extends Aggregates {
  private final Caller agent;

  public AgentAggregates(Caller agent) {
    this.agent = agent;
  }

  @Override
  public SortedMap<String, Aggregate> all() throws DcoreException, InterruptedException {
    return byName(call(AggregatesApi.LIST, None.NONE).aggregates());
  }

  @Override
  public Optional<Aggregate> get(String name) throws DcoreException, InterruptedException {
    Get get = new Get(Results.requireName(name), null);
    return Optional.ofNullable(call(AggregatesApi.GET, get).all()).map(Figures::toAggregate);
  }

  @Override
  public SortedMap<String, Aggregate> byTag(String name, String tag)
      throws DcoreException, InterruptedException {
    Get get = new Get(Results.requireName(name), Results.requireTag(tag));
    return byName(call(AggregatesApi.GET, get).groups());
  }

  private static SortedMap<String, Aggregate> byName(List<Figures> figures) {
    SortedMap<String, Aggregate> aggregates = new TreeMap<>();
    figures.forEach(each -> aggregates.put(each.name(), each.toAggregate()));
    return aggregates;
  }

  private <Q, A> A call(Endpoint<Q, A> endpoint, Q request)
      throws DcoreException, InterruptedException {
    try {
      return agent.call(endpoint, request);
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw new DcoreException(ErrorCode.of(e), String.valueOf(e.getMessage()), e);
    }
  }
}
