package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.Tag;
import dev.dcore.kernel.internal.membership.topology.Zone;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Extra conditions for committing an entry. As always in Raft, a majority of the voters must have
/// the entry on disk. With a policy, the voters that have it must together also meet these
/// conditions, which refer to their `zone`, `role` and `weight` tags.
///
/// @param zones the minimum number of zones that those voters must span, or 0 for no minimum
/// @param roles the required roles. For each, at least one of those voters must have it.
/// @param weight the minimum sum of those voters' weights, or 0 for no minimum. A voter's weight
///   defaults to 1.
public record QuorumPolicy(int zones, List<String> roles, long weight) {
  /// The policy without conditions: a majority is enough.
  public static final QuorumPolicy NONE = new QuorumPolicy(0, List.of(), 0);

  private static final String ROLE = "role";
  private static final String WEIGHT = "weight";

  /// The largest weight of one voter, so that sums cannot overflow.
  private static final long WEIGHT_MAX = 1_000_000;

  private static final String GRAMMAR =
      "a policy is one or more of zones=2, roles=db,archive and weight=5, or none";

  /// @throws IllegalArgumentException if a condition is out of range
  public QuorumPolicy {
    roles = List.copyOf(new TreeSet<>(roles));
    if (zones < 0 || zones > Configuration.VOTERS_MAX) {
      throw new IllegalArgumentException("zones must be 1 to " + Configuration.VOTERS_MAX);
    }
    if (roles.size() > Configuration.VOTERS_MAX || roles.contains("")) {
      throw new IllegalArgumentException(
          "roles must be 1 to " + Configuration.VOTERS_MAX + " comma-separated names");
    }
    for (String role : roles) {
      // The constructor throws if the role is not a valid tag value.
      Tag _ = new Tag(ROLE, role);
    }
    if (weight < 0 || weight > WEIGHT_MAX * Configuration.VOTERS_MAX) {
      throw new IllegalArgumentException(
          "weight must be 1 to " + WEIGHT_MAX * Configuration.VOTERS_MAX);
    }
  }

  /// Parses a policy such as `zones=2 roles=db,archive`, or `none`.
  ///
  /// @throws IllegalArgumentException if the text is not a policy
  public static QuorumPolicy parse(String text) {
    if (text.strip().equalsIgnoreCase("none")) {
      return NONE;
    }
    QuorumPolicy policy = NONE;
    for (String condition : text.strip().split("\\s+", -1)) {
      String[] parts = condition.split("=", 2);
      String value = parts.length < 2 ? "" : parts[1];
      policy =
          switch (parts[0].toLowerCase(Locale.ROOT)) {
            case "zones", "zone" ->
                new QuorumPolicy((int) number(value, WEIGHT_MAX), policy.roles, policy.weight);
            case "roles", ROLE ->
                new QuorumPolicy(policy.zones, List.of(value.split(",", -1)), policy.weight);
            case WEIGHT ->
                new QuorumPolicy(policy.zones, policy.roles, number(value, Integer.MAX_VALUE));
            default -> throw new IllegalArgumentException(GRAMMAR + ", not \"" + text + "\"");
          };
    }
    return policy;
  }

  /// Restores a policy from its stored fields.
  ///
  /// @param roles separated by commas
  static QuorumPolicy of(int zones, String roles, long weight) {
    return zones == 0 && roles.isEmpty() && weight == 0
        ? NONE
        : new QuorumPolicy(
            zones, roles.isEmpty() ? List.of() : List.of(roles.split(",", -1)), weight);
  }

  private static long number(String text, long max) {
    if (!text.matches("0*[1-9][0-9]{0,9}")) {
      throw new IllegalArgumentException(GRAMMAR + ": \"" + text + "\" is not a number above 0");
    }
    return Math.min(max, Long.parseLong(text));
  }

  public boolean isNone() {
    return equals(NONE);
  }

  /// Returns the form that [#parse] accepts.
  @Override
  public String toString() {
    List<String> conditions = new ArrayList<>();
    if (zones > 0) {
      conditions.add("zones=" + zones);
    }
    if (!roles.isEmpty()) {
      conditions.add("roles=" + String.join(",", roles));
    }
    if (weight > 0) {
      conditions.add("weight=" + weight);
    }
    return conditions.isEmpty() ? "none" : String.join(" ", conditions);
  }

  /// Returns the condition that these voters do not meet, as a sentence fragment, or an empty
  /// string if they meet all.
  ///
  /// @param voters the tags of each voter
  public String unmet(List<Metadata> voters) {
    return check(voters).sentence();
  }

  /// Checks that voters with these tags together meet every condition.
  Refusal check(List<Metadata> voters) {
    TreeSet<String> present = values(voters, Zone.TAG);
    if (present.size() < zones) {
      return refusal(
          "the policy requires voters in "
              + zones
              + (zones == 1 ? " zone" : " zones")
              + ", and the live voters are in "
              + (present.isEmpty() ? "none" : "zone " + String.join(" and zone ", present)));
    }
    TreeSet<String> missing = new TreeSet<>(roles);
    missing.removeAll(values(voters, ROLE));
    if (!missing.isEmpty()) {
      return refusal(
          "the policy requires a voter with the role " + missing.first() + ", and none is alive");
    }
    long sum = voters.stream().mapToLong(QuorumPolicy::weightOf).sum();
    return sum < weight
        ? refusal("the policy requires a weight of " + weight + ", and the live voters have " + sum)
        : Refusal.NONE;
  }

  private static Refusal refusal(String condition) {
    return new Refusal(ErrorCode.UNAVAILABLE, condition);
  }

  /// Returns the highest log index that has been replicated widely enough to meet the policy, or 0
  /// if there is none.
  long highestIndexMet(
      List<NodeId> voters, ToLongFunction<NodeId> matchOf, Function<NodeId, Metadata> tagsOf) {
    List<NodeId> byMatchDescending = new ArrayList<>(voters);
    byMatchDescending.sort(Comparator.comparingLong(matchOf).reversed());
    List<Metadata> present = new ArrayList<>();
    for (NodeId voter : byMatchDescending) {
      present.add(tagsOf.apply(voter));
      if (check(present).isEmpty()) {
        return matchOf.applyAsLong(voter);
      }
    }
    return 0;
  }

  private static TreeSet<String> values(List<Metadata> voters, String key) {
    TreeSet<String> values = new TreeSet<>();
    voters.forEach(each -> values.add(value(each, key)));
    values.remove("");
    return values;
  }

  private static String value(Metadata metadata, String key) {
    for (Tag tag : metadata.tags()) {
      if (tag.key().equals(key)) {
        return tag.value();
      }
    }
    return ""; // The member has no value for this key.
  }

  public static String roleOf(Metadata voter) {
    return value(voter, ROLE);
  }

  /// Returns the voter's weight: 1 if the tag is missing or not a whole number.
  public static long weightOf(Metadata voter) {
    String weight = value(voter, WEIGHT).strip();
    return weight.matches("[0-9]{1,7}") ? Math.min(WEIGHT_MAX, Long.parseLong(weight)) : 1;
  }
}
