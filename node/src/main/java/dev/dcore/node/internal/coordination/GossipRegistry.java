package dev.dcore.node.internal.coordination;

import dev.dcore.io.coordinators.Registry;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.Cluster;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.context.NodeContext;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// A registry backed by gossip membership: its participants are the live members, with their tags.
public record GossipRegistry(
    NodeContext context, Cluster cluster, Consumer<Map<String, String>> setTags)
    implements Registry {
  @Override
  public void announce(Map<String, String> tags) {
    setTags.accept(tags);
  }

  @Override
  public List<Participant> participants() {
    return cluster.alive().stream()
        .sorted(Comparator.comparing(Member::name))
        .map(GossipRegistry::participant)
        .toList();
  }

  @Override
  public Optional<Participant> leaderHint() {
    return cluster.alive().stream()
        .min(Comparator.comparing(Member::id))
        .map(GossipRegistry::participant);
  }

  private static Participant participant(Member member) {
    return new Participant(member.name(), member.metadata().asMap());
  }

  @Override
  public Runnable subscribe(Consumer<List<Participant>> listener) {
    AtomicBoolean subscribed = new AtomicBoolean(true);
    Subscription changes =
        context.subscribe(
            context.memberChanges(),
            _ -> {
              List<Participant> participants = participants();
              if (subscribed.get()) {
                listener.accept(participants);
              }
            });
    return () -> {
      subscribed.set(false);
      changes.close();
    };
  }
}
