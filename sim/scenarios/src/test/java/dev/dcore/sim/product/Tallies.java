package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Checks the features that need no store, while members come and go. A replicated counter keeps
/// every addition that a majority has acknowledged. Eventually its quorums, an aggregate and the
/// stable view count exactly the running members.
final class Tallies implements FeatureWorkload {
  private static final String NAME = "tally";

  private long attempted;
  private long acknowledged;

  @Override
  public ApplicationRun start(Load load) {
    Node node = load.node();
    List<Subscription> subscriptions =
        List.of(
            node.aggregates().publish(NAME, () -> 1),
            node.messages().on(NAME, String.class, (_, _) -> node.name()),
            node.messages().topic(NAME, String.class).subscribe(_ -> {}));
    load.repeat("add to a replicated counter", 4_000, () -> add(node));
    load.repeat("message all members", 20_000, () -> messageAll(node));
    return () -> subscriptions.forEach(Subscription::close);
  }

  private boolean add(Node node) throws DcoreException, InterruptedException {
    attempted++;
    node.crdts().counter(NAME).add(1, Consistency.MAJORITY);
    acknowledged++;
    return true;
  }

  private static boolean messageAll(Node node) throws DcoreException, InterruptedException {
    Dcore.await(node.cluster().sendEvent(NAME, new byte[0]));
    Dcore.await(node.messages().topic(NAME, String.class).publish(NAME));
    for (Member each : node.cluster().alive()) {
      String answer =
          Dcore.await(
              node.messages()
                  .request(each.name(), NAME, NAME, String.class, Duration.ofSeconds(2)));
      check(answer.equals(each.name()), "%s answers a request to %s", answer, each.name());
    }
    return true;
  }

  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    for (Incarnation each : incarnations) {
      Node node = each.node();
      long least = acknowledged;
      long count = node.crdts().counter(NAME).get(Consistency.ALL);
      check(
          least <= count && count <= attempted,
          "%s counts %d, not %d to %d",
          each,
          count,
          least,
          attempted);
      if (node.aggregates().get(NAME).filter(it -> it.sum() == incarnations.size()).isEmpty()) {
        return Optional.of(each + " has the aggregate " + node.aggregates().get(NAME));
      }
      Optional<StableView> view = node.cluster().stableView();
      if (view.filter(it -> it.members().size() == incarnations.size()).isEmpty()) {
        return Optional.of(each + " has the stable view " + view);
      }
    }
    return Optional.empty();
  }
}
