package dev.dcore.node.internal.store;

import dev.dcore.kernel.internal.membership.topology.Zone;
import dev.dcore.kernel.internal.raft.Quorum;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import dev.dcore.node.internal.store.StoreApi.Origin;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Declares the HTTP operations on the store's replicas, voters and quorum. Any agent forwards a
/// change to the leader, and waits up to 10 s for an election.
public final class GroupApi {
  private static final String NO_GROUP = "The agent has no replicated store.";

  public static final Endpoint<None, GroupStatus> STATUS =
      Endpoint.get("/v1/group", "Returns the status of the agent's replica.")
          .returns(GroupStatus.class)
          .refuses(409, NO_GROUP)
          .needs(Role.READ);

  public static final Endpoint<Transfer, Transferred> TRANSFER =
      Endpoint.post("/v1/group/transfer", "Makes a voter the leader, and returns once it leads.")
          .takes(Transfer.class)
          .returns(Transferred.class)
          .refuses(409, "The member is not a voter, or has not taken over.")
          .refuses(404, "The agent does not know this member.")
          .needs(Role.OPERATE);

  public static final Endpoint<ChangeVoters, Voters> CHANGE_VOTERS =
      Endpoint.post(
              "/v1/group/voters",
              "Changes the voters atomically, and returns once the new voters have caught up.")
          .takes(ChangeVoters.class)
          .returns(Voters.class)
          .needs(Role.ADMINISTER)
          .refuses(404, "The member or voter does not exist.")
          .refuses(409, "Another change is in progress, or a new voter made no progress for 20 s.");

  public static final Endpoint<WhatIf, QuorumStatus> QUORUM =
      Endpoint.get(
              "/v1/quorum",
              "Returns whether writes can commit, and which failures the store survives.")
          .takes(WhatIf.class)
          .returns(QuorumStatus.class)
          .refuses(409, NO_GROUP)
          .needs(Role.READ);

  public static final Endpoint<SetPolicy, QuorumStatus> SET_POLICY =
      Endpoint.post(
              "/v1/quorum", "Sets the quorum policy: what a write needs in addition to a majority.")
          .takes(SetPolicy.class)
          .returns(QuorumStatus.class)
          .needs(Role.ADMINISTER)
          .refuses(409, "The live voters cannot meet the policy.");

  private GroupApi() {}

  /// A response that includes the name of the current leader, or null if no leader is known.
  public interface Led {
    @Nullable String leader();
  }

  public record GroupStatus(
      @Field(flat = true) Origin origin,
      @Field("`follower`, `pre-candidate`, `candidate` or `leader`.") String role,
      long term,
      @Field("Null if no leader is known.") @Nullable String leader,
      @Field("The last entry in the log.") long lastIndex,
      @Field("The last entry on disk.") long durable,
      @Field("The last committed entry.") long commit,
      @Field("The last applied entry.") long applied,
      @Field("The log starts after this entry.") long boundary,
      @Field("The last entry in the newest complete checkpoint.") long checkpoint,
      @Field("The storage engine: `memory` or `rocksdb`.") String state,
      @Field("The voters' names, or their IDs if the names are unknown.") List<String> voters,
      List<String> voterIds,
      @Field("Empty unless this agent is the leader.") List<Follower> followers,
      @Field("Null unless the agent has a running replica.") @Nullable Long keys,
      long bytes,
      long heldBytes,
      @Field("The store is full when `heldBytes` reaches this limit.") long heldBytesMax,
      @Field("A description of anything unusual about the replica.") @Nullable String notes,
      @Field(value = "Set if the cluster has a second, conflicting store.", since = "0.3")
          @Nullable String conflict,
      @Field("Why a newer checkpoint could not be written.") @Nullable String failing,
      @Field("Why the replica is not accepting requests.") @Nullable String stopped,
      @Field(value = "Whether a full disk has stopped the replica.", since = "0.4")
          boolean diskFull,
      @Field(
              value =
                  "If the agent has no replica, the member whose replica it uses and describes.",
              since = "0.6")
          @Nullable String upstream,
      @Field(value = "Ordinary events that would end the majority, with remedies.", since = "0.7")
          List<String> risks,
      @Field(value = "The IDs of the voters that are not running.", since = "0.8")
          List<String> missingVoterIds)
      implements Led {
    public String name() {
      return origin.name();
    }

    public boolean leads() {
      return role.equals("leader");
    }
  }

  public record Follower(
      @Field("The follower's name, or its ID if no member has that ID.") String name,
      String id,
      boolean votes,
      @Field("`probe`, `replicate` or `snapshot`.") String mode,
      @Field("The last entry on the follower's disk.") long match,
      @Field("How many entries the follower is behind; null if unknown.") @Nullable Long lag,
      @Field("The time since the follower's last response.") long heardMillis,
      @Field(value = "In `snapshot` mode, how much of the snapshot has been sent.", since = "0.3")
          @Nullable Long sentBytes) {
    public boolean receivesSnapshot() {
      return mode.equals("snapshot");
    }
  }

  public record Transfer(@Param("The name or ID of a voter.") String to) {}

  public record Transferred(@Field(flat = true) Origin origin, String to) {}

  public record ChangeVoters(
      @Param("Names or IDs of members.") List<String> add,
      @Param("Names or IDs of voters, which need not still be members.") List<String> remove,
      @Param(
              "Lets the running replicas continue the store, and writes off the voters that have left.")
          boolean takeOver) {
    public ChangeVoters(List<String> add, List<String> remove) {
      this(add, remove, false);
    }
  }

  public record Voters(
      @Field(flat = true) Origin origin,
      List<String> voterIds,
      @Field(value = "The voters that a takeover has written off.", since = "0.8")
          List<String> writtenOff) {}

  public record WhatIf(
      @Param("Voters to treat as lost: names, IDs or `TAG=VALUE`.") List<String> lose) {
    public static final WhatIf NOTHING_LOST = new WhatIf(List.of());
  }

  public record SetPolicy(
      @Param("The policy, in the syntax of `dcore quorum set`.") String policy,
      @Param(
              value =
                  "Sets the policy even if the live voters cannot meet it, which blocks writes.",
              lenient = true)
          boolean force) {}

  public record QuorumStatus(
      @Field(flat = true) Origin origin,
      @Nullable String leader,
      String policy,
      @Field("Whether writes can commit.") boolean writes,
      String why,
      @Field("The live voters that match `lose`.") List<String> lost,
      @Field("The single failures after which writes continue.") List<String> survives,
      @Field("The single failures that stop writes.") List<String> stopsWithout,
      List<Voter> voters)
      implements Led {}

  public record Voter(
      String name,
      String id,
      boolean alive,
      @Nullable String zone,
      @Nullable String role,
      long weight) {
    static Voter of(Quorum.Voter voter) {
      return new Voter(
          voter.name(),
          voter.id().toString(),
          voter.alive(),
          Json.orNull(Zone.of(voter.tags())),
          Json.orNull(QuorumPolicy.roleOf(voter.tags())),
          QuorumPolicy.weightOf(voter.tags()));
    }
  }
}
