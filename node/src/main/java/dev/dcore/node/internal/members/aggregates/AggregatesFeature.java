package dev.dcore.node.internal.members.aggregates;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.aggregation.Summary;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.node.Aggregate;
import dev.dcore.node.MemberAggregates;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.members.aggregates.AggregatesApi.Changed;
import dev.dcore.node.internal.members.aggregates.AggregatesApi.Figures;
import dev.dcore.node.internal.members.aggregates.AggregatesApi.Found;
import dev.dcore.node.internal.members.aggregates.AggregatesApi.Get;
import dev.dcore.node.internal.members.aggregates.AggregatesApi.Listed;
import dev.dcore.node.internal.members.aggregates.AggregatesApi.Publish;
import java.math.BigDecimal;
import java.util.List;
import java.util.SortedMap;

/// Adds aggregates to a node: cluster-wide statistics over numbers that the members publish. It
/// also serves their HTTP endpoints, [AggregatesApi].
public final class AggregatesFeature implements Feature, Served {
  private static final int CONFLICT = 409;

  private final String member;
  private final LocalAggregates aggregates;

  public AggregatesFeature(NodeContext context) {
    this.member = context.name();
    this.aggregates = new LocalAggregates(context);
  }

  public MemberAggregates aggregates() {
    return aggregates;
  }

  @Override
  public void serve(Server server) {
    server.serve(AggregatesApi.LIST, _ -> list());
    server.serve(AggregatesApi.GET, request -> get(request));
    server.serve(AggregatesApi.PUBLISH, request -> publish(request));
    server.serve(
        AggregatesApi.WITHDRAW,
        request -> new Changed(request.name(), member, aggregates.withdraw(request.name())));
  }

  @Override
  public void halt() {
    aggregates.withdrawAll();
  }

  private Listed list() throws DcoreException, InterruptedException {
    SortedMap<String, Aggregate> byName = aggregates.all();
    byName.keySet().removeIf(name -> !Pass.current().mayRead(Kind.AGGREGATES, name));
    return new Listed(figures(byName));
  }

  private Found get(Get request) throws DcoreException, InterruptedException, RequestRefused {
    Results results = aggregates.results();
    Figures overall =
        results.get(request.name()).map(it -> Figures.of(request.name(), it)).orElse(null);
    String tag = request.by();
    try {
      return new Found(
          overall, tag == null ? List.of() : figures(results.byTag(request.name(), tag)));
    } catch (DcoreException e) {
      throw new RequestRefused(CONFLICT, e.code(), e.sentence());
    }
  }

  private Changed publish(Publish request) throws RequestRefused {
    Summary number = parseNumber(request.value());
    boolean existed = aggregates.publishes(request.name());
    try {
      Subscription _ =
          aggregates.publish(request.name(), () -> number, request.ttl(), Pass.current());
    } catch (LocalAggregates.TooManyNames e) {
      throw new RequestRefused(CONFLICT, ErrorCode.LIMIT_EXCEEDED, String.valueOf(e.getMessage()));
    }
    return new Changed(request.name(), member, existed);
  }

  private static Summary parseNumber(String text) {
    double value;
    try {
      value = new BigDecimal(text.strip()).doubleValue();
    } catch (NumberFormatException _) {
      value = Double.NaN;
    }
    if (!Summary.accepts(value)) {
      throw new IllegalArgumentException(
          "the value must be a number such as 0.75 or 2e6, from -1e100 to 1e100, not \"%s\""
              .formatted(Server.cut(text)));
    }
    return Summary.of(value);
  }

  private static List<Figures> figures(SortedMap<String, Aggregate> byName) {
    return byName.entrySet().stream()
        .map(each -> Figures.of(each.getKey(), each.getValue()))
        .toList();
  }
}
