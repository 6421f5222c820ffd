package dev.dcore.kernel.resources;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Mix;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses a resource's owner among the eligible members. It must be a pure function.
@ExtensionPoint
@FunctionalInterface
public interface Strategy {
  /// Returns the chosen owner, which must be one of `question.members()`.
  Load choose(Question question);

  /// Returns how this strategy rebalances after the members have changed.
  default Balance balance() {
    return Balance.NEVER;
  }

  /// The ways to rebalance.
  enum Balance {
    /// Resources stay where they are.
    NEVER,
    /// As few resources as possible move, until every member has its fair share.
    EVEN,
    /// The strategy chooses again for every resource.
    AGAIN
  }

  /// The input to [#choose].
  ///
  /// @param name the resource's name
  /// @param members the eligible members; at least one
  /// @param fairShare the weight per unit of capacity when the load is perfectly even
  record Question(String name, ResourceSpec spec, List<Load> members, double fairShare) {}

  /// A member and the total weight of its resources. The planner updates it as it plans.
  final class Load {
    private final Host host;
    private final double relativeCapacity;
    private final long hash;

    /// @hidden
    @Internal public long weight;

    /// The names of the member's resources.
    ///
    /// @hidden
    @Internal public final List<String> names = new ArrayList<>();

    /// Total weight of the resources that are moving away. Their capacity stays reserved in case a
    /// move is cancelled.
    ///
    /// @hidden
    @Internal public long reserved;

    /// Creates a candidate for a test of your own strategy.
    public static Load of(Host host, long weight) {
      Load load = new Load(host, 1);
      load.weight = weight;
      return load;
    }

    /// @param relativeCapacity the member's capacity relative to that of the others
    ///
    /// @hidden
    @Internal
    public Load(Host host, double relativeCapacity) {
      this.host = host;
      this.relativeCapacity = relativeCapacity;
      this.hash = Mix.combine(0, host.name());
    }

    /// Returns the member.
    public Host host() {
      return host;
    }

    /// Returns the total weight of the member's resources.
    public long weight() {
      return weight;
    }

    /// Returns what this member's weight per unit of capacity would be after adding `extraWeight`.
    ///
    /// @hidden
    @Internal
    public double share(long extraWeight) {
      return (weight + extraWeight) / relativeCapacity;
    }

    /// @hidden
    @Internal
    public double relativeCapacity() {
      return relativeCapacity;
    }

    /// Returns this member's score for a resource in rendezvous hashing, where the highest score
    /// wins.
    ///
    /// @param nameHash the hash of the resource's name
    long score(long nameHash) {
      return Mix.finish(nameHash ^ hash);
    }
  }

  /// Chooses the least loaded member, relative to its capacity.
  Strategy LEAST =
      new Strategy() {
        @Override
        public Load choose(Question question) {
          long weight = question.spec().weight();
          long nameHash = Mix.combine(0, question.name());
          Load best = question.members().getFirst();
          for (Load member : question.members()) {
            int order = Double.compare(member.share(weight), best.share(weight));
            if (order < 0 || (order == 0 && member.score(nameHash) > best.score(nameHash))) {
              best = member;
            }
          }
          return best;
        }

        @Override
        public Balance balance() {
          return Balance.EVEN;
        }
      };

  /// Chooses by rendezvous hashing of the resource and member names, as in consistent hashing with
  /// bounded loads (Mirrokni, Thorup, Zadimoghaddam, SODA 2018).
  Strategy HASH =
      new Strategy() {
        // The maximum load, as a multiple of the fair share.
        private static final double LOAD_FACTOR_MAX = 1.05;

        @Override
        public Load choose(Question question) {
          long weight = question.spec().weight();
          long nameHash = Mix.combine(0, question.name());
          double shareMax =
              Math.max(LOAD_FACTOR_MAX * question.fairShare(), question.fairShare() + weight);
          Load best = null;
          for (Load member : question.members()) {
            if (member.share(weight) <= shareMax
                && (best == null || member.score(nameHash) > best.score(nameHash))) {
              best = member;
            }
          }
          return best == null ? LEAST.choose(question) : best;
        }

        @Override
        public Balance balance() {
          return Balance.AGAIN;
        }
      };

  /// Chooses the member that created the resource if it is eligible, or else the least loaded.
  Strategy LOCAL =
      question ->
          question.members().stream()
              .filter(member -> member.host().name().equals(question.spec().origin()))
              .findFirst()
              .orElseGet(() -> LEAST.choose(question));

  /// Chooses a pseudo-random member, regardless of load.
  Strategy RANDOM =
      question ->
          question
              .members()
              .get(
                  (int)
                      Long.remainderUnsigned(
                          Mix.combine(question.members().size(), question.name()),
                          question.members().size()));

  /// The names of the built-in strategies, for messages.
  String NAMES = "least, hash, local, random";

  /// Returns the built-in strategy with this name, or null.
  static @Nullable Strategy named(String name) {
    return switch (name) {
      case "least" -> LEAST;
      case "hash" -> HASH;
      case "local" -> LOCAL;
      case "random" -> RANDOM;
      default -> null;
    };
  }
}
