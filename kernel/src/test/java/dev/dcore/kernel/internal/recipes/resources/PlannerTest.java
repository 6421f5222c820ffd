package dev.dcore.kernel.internal.recipes.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.Strategy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests how the planner assigns resources to members.
class PlannerTest {
  private final List<Host> hosts = new ArrayList<>();
  private final SortedMap<String, Resource> resources = new TreeMap<>();

  @Test
  void loadIsEvenAndAJoiningMemberGetsOnlyItsShare() {
    int members = 20;
    members(members, 0);
    resources(2_000, ResourceSpec.of("shard"));
    apply(plan(Strategy.LEAST, false));
    assertEquals(Collections.nCopies(members, 100), counts());

    hosts.add(host("new", "", 0, false));
    List<Planner.Move> moves = plan(Strategy.LEAST, true);
    apply(moves);
    assertTrue(Collections.max(counts()) <= 96, "the fullest has " + Collections.max(counts()));
    assertTrue(moves.size() <= 96, moves.size() + " moves for 95 that are needed");
    assertEquals(List.of(), plan(Strategy.LEAST, true));
  }

  @Test
  void hashingKeepsPlacesWhenAMemberJoins() {
    members(20, 0);
    resources(2_000, ResourceSpec.of("shard"));
    apply(plan(Strategy.HASH, false));
    assertTrue(Collections.max(counts()) <= 105, "the fullest has " + Collections.max(counts()));
    hosts.add(host("new", "", 0, false));
    int moves = plan(Strategy.HASH, true).size();
    assertTrue(moves < 300, moves + " of 2,000 move");
  }

  @Test
  void aDrainingMemberGivesAllAway() {
    members(3, 0);
    resources(9, ResourceSpec.of("room"));
    apply(plan(Strategy.LEAST, false));
    hosts.set(0, host("n0", "", 0, true));
    List<Planner.Move> moves = plan(Strategy.LEAST, false);
    assertEquals(3, moves.size());
    assertTrue(moves.stream().allMatch(move -> move.reason().equals("n0 was draining")));
  }

  @Test
  void zonesGetEqualNumbersWhateverTheirMembers() {
    hosts.add(host("a1", "a", 0, false));
    hosts.add(host("a2", "a", 0, false));
    hosts.add(host("a3", "a", 0, false));
    hosts.add(host("b1", "b", 0, false));
    resources(8, spread());
    apply(plan(Strategy.LEAST, false));
    assertEquals(4, counts().getLast());
    hosts.add(host("c1", "c", 0, false));
    apply(plan(Strategy.LEAST, true));
    assertTrue(counts().get(4) >= 2 && counts().get(3) <= 3, "by member: " + counts());
  }

  @Test
  void capacityIsRespectedAndUnplacedResourcesAreReported() {
    hosts.add(host("small", "", 2, false));
    hosts.add(host("large", "", 5, false));
    resources(8, ResourceSpec.of("room"));
    List<Planner.Move> moves = plan(Strategy.LEAST, false);
    apply(moves);
    assertEquals(List.of(2, 5), counts());
    assertEquals(
        List.of("no member is eligible"),
        moves.stream().filter(move -> move.to().isEmpty()).map(Planner.Move::reason).toList());
  }

  @Test
  void theOptionsOfAResourceSayWhyItIsNotElsewhere() {
    hosts.add(host("n1", "", 0, false));
    hosts.add(host("n2", "", 0, true));
    hosts.add(host("n3", "", 0, false));
    resources(1, ResourceSpec.of("room"));
    apply(plan(Strategy.LEAST, false));
    String owner = resources.get("r0000").owner();
    List<Planner.Option> options = Planner.options(hosts, resources, Strategy.LEAST, "r0000");
    assertEquals(owner.equals("n1") ? "n3" : "n1", options.getFirst().host().name());
    assertEquals(
        List.of("n2 was draining"),
        options.stream().map(Planner.Option::refusal).filter(text -> !text.isEmpty()).toList());
  }

  @Test
  void theOwnersOptionNamesOnlyAViolatedRule() {
    hosts.add(host("n0", "a", 1, false));
    Metadata needs = Metadata.of(Map.of("zone", "a"));
    resources(1, new ResourceSpec("room", 1, "", needs, Metadata.EMPTY, "", "", ""));
    apply(plan(Strategy.LEAST, false));
    assertEquals(
        List.of(new Planner.Option(hosts.getFirst(), "", 1)),
        Planner.options(hosts, resources, Strategy.LEAST, "r0000"));

    hosts.set(0, host("n0", "b", 1, false));

    assertEquals(
        List.of(new Planner.Option(hosts.getFirst(), "n0 lacked the tags {zone=a}", 1)),
        Planner.options(hosts, resources, Strategy.LEAST, "r0000"));
  }

  private static ResourceSpec spread() {
    return new ResourceSpec("room", 1, "zone", Metadata.EMPTY, Metadata.EMPTY, "", "", "");
  }

  private static Host host(String name, String zone, long capacity, boolean draining) {
    Metadata tags = zone.isEmpty() ? Metadata.EMPTY : Metadata.of(Map.of("zone", zone));
    return new Host(name, name, tags, capacity, draining, 0);
  }

  private void members(int count, long capacity) {
    for (int i = 0; i < count; i++) {
      hosts.add(host("n" + i, "", capacity, false));
    }
  }

  private void resources(int count, ResourceSpec spec) {
    for (int i = 0; i < count; i++) {
      resources.put("r%04d".formatted(i), Resource.fresh(spec));
    }
  }

  private List<Planner.Move> plan(Strategy strategy, boolean balance) {
    return Planner.plan(hosts, resources, strategy, balance);
  }

  private void apply(List<Planner.Move> moves) {
    for (Planner.Move move : moves) {
      resources.computeIfPresent(
          move.resource(),
          (_, now) -> now.ownedBy(move.to(), false, move.reason(), now.epoch() + 1));
    }
  }

  /// Returns the number of resources on each member.
  private List<Integer> counts() {
    return hosts.stream()
        .map(
            host ->
                (int) resources.values().stream().filter(r -> r.owner().equals(host.id())).count())
        .toList();
  }
}
