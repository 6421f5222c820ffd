package dev.dcore.kernel.internal.recipes.resources;

import dev.dcore.kernel.identity.Tag;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.Strategy;
import dev.dcore.kernel.resources.Strategy.Load;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Computes which member should own each resource of one type, as a pure function of the members,
/// the resources and their constraints. The same computation handles new resources, crashes, joins,
/// draining and rebalancing. The rules, in order of priority:
///
/// - A member is eligible for a resource only if it has the required tags and enough capacity. An
///   owner that is no longer eligible keeps the resource only while no other member is eligible.
/// - Resources can ask to be spread evenly across the values of a member tag, such as `zone`. Such
///   a resource goes to an eligible member in the zone that has the fewest of them.
/// - The [Strategy] chooses among the remaining members.
public final class Planner {
  /// A change of a resource's placement.
  ///
  /// @param from the host id of its current member, or empty
  /// @param to the host id of its new member; empty if no member is eligible
  public record Move(String resource, String from, String to, String reason) {}

  /// The result of checking whether a member is eligible for a resource.
  ///
  /// @param refusal the reason why the member is not eligible, or empty if it is. The current owner
  ///   can be ineligible too.
  /// @param weight the total weight of the member's resources
  public record Option(Host host, String refusal, long weight) {}

  private static final String NO_ELIGIBLE_MEMBER = "no member is eligible";

  private final SortedMap<String, Resource> resources;
  private final Strategy strategy;
  private final List<Load> loads = new ArrayList<>();
  private final SortedMap<String, Load> byId = new TreeMap<>();

  /// Counts the resources that must be spread evenly. The outer key is the tag to spread across,
  /// such as `zone`. The inner map gives the number of such resources in each zone.
  private final Map<String, SortedMap<String, Integer>> spread = new TreeMap<>();

  private final SortedMap<String, Move> moves = new TreeMap<>();
  private final List<Load> candidates = new ArrayList<>();
  private final double fairShare;

  private Planner(List<Host> hosts, SortedMap<String, Resource> resources, Strategy strategy) {
    this.resources = resources;
    this.strategy = strategy;
    // Load is divided in proportion to the members' capacities. If any member's capacity is
    // unlimited, all members count equally. `fairShare` is the ideal weight per unit of capacity.
    boolean weighted = hosts.stream().allMatch(host -> host.capacity() > 0);
    double totalCapacity = 0;
    for (Host host : hosts) {
      Load load = new Load(host, weighted ? host.capacity() : 1);
      loads.add(load);
      byId.put(host.id(), load);
      totalCapacity += host.draining() ? 0 : load.relativeCapacity();
    }
    double totalWeight = 0;
    for (Resource each : resources.values()) {
      totalWeight += each.spec().weight();
    }
    this.fairShare = totalCapacity == 0 ? 0 : totalWeight / totalCapacity;
  }

  /// Returns the required moves and, if `balance` is set, those that even out the load.
  ///
  /// @param hosts the members that accept resources of this type
  /// @param resources the resources of this type, by name
  public static List<Move> plan(
      List<Host> hosts, SortedMap<String, Resource> resources, Strategy strategy, boolean balance) {
    Planner plan = new Planner(hosts, resources, strategy);
    plan.place(plan.keepValidPlacements());
    if (balance) {
      plan.spreadEvenly();
      switch (strategy.balance()) {
        case NEVER -> {}
        case EVEN -> plan.levelLoads();
        case AGAIN -> plan.chooseAgain();
      }
    }
    return plan.moves.values().stream()
        .filter(move -> move.to.isEmpty() || !move.from.equals(move.to))
        .toList();
  }

  /// Explains which members could own a resource.
  ///
  /// @return one option per member. The member that would take over if the owner left now comes
  ///   first, and the others follow in name order
  public static List<Option> options(
      List<Host> hosts, SortedMap<String, Resource> resources, Strategy strategy, String name) {
    Planner plan = new Planner(hosts, resources, strategy);
    for (Unplaced each : plan.keepValidPlacements()) {
      if (each.fallback != null) {
        plan.put(each.fallback, each.name, each.resource.spec());
      }
    }
    Resource resource = resources.get(name);
    if (resource == null) {
      return List.of();
    }
    Load currentMember = plan.byId.get(resource.place());
    if (currentMember != null) {
      plan.count(currentMember, resource.spec(), -1);
    }
    Load next = plan.choose(name, resource, currentMember);
    String currentObstacle = currentMember == null ? "" : describeObstacle(currentMember, resource);
    if (currentMember != null) {
      plan.count(currentMember, resource.spec(), 1);
    }
    return plan.loads.stream()
        .sorted(
            Comparator.comparing((Load each) -> each != next)
                .thenComparing(each -> each.host().name()))
        .map(
            each ->
                new Option(
                    each.host(),
                    each == currentMember ? currentObstacle : describeObstacle(each, resource),
                    each.weight))
        .toList();
  }

  // -------------------------------------------------------------------------------------- placing

  /// A resource that needs a new member.
  ///
  /// @param fallback the current member, which keeps the resource if no other member is eligible,
  ///   or null if there is none
  private record Unplaced(String name, Resource resource, String reason, @Nullable Load fallback) {}

  /// Leaves each resource with its member if that member is still eligible, and returns the rest.
  private List<Unplaced> keepValidPlacements() {
    List<Unplaced> unplaced = new ArrayList<>();
    for (Map.Entry<String, Resource> each : resources.entrySet()) {
      String name = each.getKey();
      Resource resource = each.getValue();
      // While a resource is moving, `place()` is its destination. The old owner still needs room
      // for it, and keeps it if the destination has disappeared.
      Load current = byId.get(resource.place());
      Load owner = resource.target().isEmpty() ? null : byId.get(resource.owner());
      if (current == null) {
        current = owner;
      } else if (owner != null) {
        owner.reserved += resource.spec().weight();
      }
      if (current == null) {
        unplaced.add(new Unplaced(name, resource, describePlacement(resource), null));
        continue;
      }
      if (obstacle(current, resource) == Obstacle.NONE) {
        put(current, name, resource.spec());
        if (!current.host().id().equals(resource.place())) {
          moves.put(
              name, new Move(name, resource.place(), current.host().id(), "its target was gone"));
        }
      } else {
        unplaced.add(new Unplaced(name, resource, describeObstacle(current, resource), current));
      }
    }
    return unplaced;
  }

  private static String describePlacement(Resource resource) {
    if (!resource.place().isEmpty()) {
      return Host.nameOf(resource.place()) + " was gone or cut off";
    }
    if (!resource.refused().isEmpty()) {
      return resource.reason();
    }
    return resource.epoch() == 0 ? "it was new" : "it had no owner";
  }

  /// Places the heaviest resources first, because they fit on fewer members.
  private void place(List<Unplaced> unplaced) {
    unplaced.sort(Comparator.comparingLong(each -> -each.resource.spec().weight()));
    for (Unplaced each : unplaced) {
      Load to = choose(each.name, each.resource, each.fallback);
      if (to != null) {
        put(to, each.name, each.resource.spec());
        move(each.name, to, each.reason);
      } else if (each.fallback != null) {
        // An ineligible owner is better than none.
        put(each.fallback, each.name, each.resource.spec());
        if (!each.fallback.host().id().equals(each.resource.place())) {
          move(each.name, each.fallback, "its target was gone");
        }
      } else {
        String reason =
            each.resource.refused().isEmpty() ? NO_ELIGIBLE_MEMBER : each.resource.reason();
        moves.put(each.name, new Move(each.name, each.resource.place(), "", reason));
      }
    }
  }

  private void move(String name, Load to, String reason) {
    Resource resource = resources.get(name);
    moves.put(
        name, new Move(name, resource == null ? "" : resource.place(), to.host().id(), reason));
  }

  /// Chooses a member for a resource. Returns null if none is eligible.
  ///
  /// @param excluded a member that must not be chosen, or null
  private @Nullable Load choose(String name, Resource resource, @Nullable Load excluded) {
    candidates.clear();
    int fewest = Integer.MAX_VALUE;
    for (Load each : loads) {
      if (each == excluded || obstacle(each, resource) != Obstacle.NONE) {
        continue;
      }
      int inZone = countInZone(each, resource.spec());
      if (inZone < fewest) {
        candidates.clear();
        fewest = inZone;
      }
      if (inZone == fewest) {
        candidates.add(each);
      }
    }
    return candidates.isEmpty()
        ? null
        : strategy.choose(new Strategy.Question(name, resource.spec(), candidates, fairShare));
  }

  private enum Obstacle {
    NONE,
    DRAINING,
    TAGS,
    FULL,
    REFUSED
  }

  private static Obstacle obstacle(Load load, Resource resource) {
    Host host = load.host();
    ResourceSpec spec = resource.spec();
    if (host.draining()) {
      return Obstacle.DRAINING;
    }
    for (Tag need : spec.needs().tags()) {
      if (!need.value().equals(host.tags().value(need.key()))) {
        return Obstacle.TAGS;
      }
    }
    if (host.capacity() > 0 && load.weight + load.reserved + spec.weight() > host.capacity()) {
      return Obstacle.FULL;
    }
    return resource.refused().contains(host.id()) ? Obstacle.REFUSED : Obstacle.NONE;
  }

  /// Returns why a member is not eligible for a resource, or an empty string.
  private static String describeObstacle(Load load, Resource resource) {
    String name = load.host().name();
    return switch (obstacle(load, resource)) {
      case NONE -> "";
      case DRAINING -> name + " was draining";
      case TAGS -> name + " lacked the tags " + resource.spec().needs().asMap();
      case FULL -> name + " was full";
      case REFUSED -> name + " failed to take it";
    };
  }

  private void put(Load load, String name, ResourceSpec spec) {
    count(load, spec, 1);
    load.names.add(name);
  }

  /// Adds a resource to a member's totals if `sign` is 1, or subtracts it if `sign` is -1.
  private void count(Load load, ResourceSpec spec, int sign) {
    load.weight += sign * spec.weight();
    if (!spec.spread().isEmpty()) {
      spread
          .computeIfAbsent(spec.spread(), _ -> new TreeMap<>())
          .merge(load.host().tags().value(spec.spread()), sign, Integer::sum);
    }
  }

  /// Returns how many spread resources are in this member's zone. The zone is the member's value of
  /// the tag that `spec` spreads across. Returns 0 if the resource need not be spread.
  private int countInZone(Load load, ResourceSpec spec) {
    if (spec.spread().isEmpty()) {
      return 0;
    }
    SortedMap<String, Integer> counts = spread.get(spec.spread());
    return counts == null ? 0 : counts.getOrDefault(load.host().tags().value(spec.spread()), 0);
  }

  // ------------------------------------------------------------------------------------- balancing

  private void spreadEvenly() {
    for (Load donor : loads) {
      for (String name : List.copyOf(donor.names)) {
        Resource resource = resource(name);
        if (resource.spec().spread().isEmpty()) {
          continue;
        }
        Load best = choose(name, resource, donor);
        if (best != null
            && countInZone(best, resource.spec()) + 1 < countInZone(donor, resource.spec())) {
          String tag = resource.spec().spread();
          shift(
              name,
              donor,
              best,
              tag + " " + best.host().tags().value(tag) + " had the fewest resources");
        }
      }
    }
  }

  /// Moves resources from members above their fair share to the least loaded members.
  private void levelLoads() {
    List<Load> donors = new ArrayList<>(loads);
    donors.sort(Comparator.comparingDouble(each -> -each.share(0)));
    for (Load donor : donors) {
      double fair = StrictMath.ceil(fairShare * donor.relativeCapacity());
      for (String name : List.copyOf(donor.names)) {
        if (donor.weight <= fair) {
          break;
        }
        Resource resource = resource(name);
        ResourceSpec spec = resource.spec();
        Load best = choose(name, resource, donor);
        if (best != null
            && best.share(spec.weight()) < donor.share(0)
            && countInZone(best, spec)
                <= countInZone(donor, spec) - (inSameZone(best, donor, spec) ? 0 : 1)) {
          shift(name, donor, best, best.host().name() + " had the lowest load");
        }
      }
    }
  }

  private static boolean inSameZone(Load first, Load second, ResourceSpec spec) {
    return spec.spread().isEmpty()
        || first
            .host()
            .tags()
            .value(spec.spread())
            .equals(second.host().tags().value(spec.spread()));
  }

  /// Lets the strategy choose again for every resource, and moves those whose member differs.
  private void chooseAgain() {
    for (Load donor : loads) {
      for (String name : List.copyOf(donor.names)) {
        Resource resource = resource(name);
        count(donor, resource.spec(), -1);
        Load best = choose(name, resource, null);
        count(donor, resource.spec(), 1);
        if (best != null && best != donor) {
          shift(name, donor, best, "its name hashes to " + best.host().name());
        }
      }
    }
  }

  private void shift(String name, Load from, Load to, String reason) {
    ResourceSpec spec = resource(name).spec();
    count(from, spec, -1);
    from.names.remove(name);
    put(to, name, spec);
    move(name, to, reason);
  }

  private Resource resource(String name) {
    Resource resource = resources.get(name);
    if (resource == null) {
      throw new IllegalStateException("the plan refers to an unknown resource");
    }
    return resource;
  }
}
