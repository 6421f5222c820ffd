package dev.dcore.node.store;

import dev.dcore.kernel.cluster.topology.Zone;
import dev.dcore.kernel.consensus.Quorum;
import dev.dcore.kernel.consensus.QuorumPolicy;
import dev.dcore.node.admin.Role;
import dev.dcore.node.api.Endpoint;
import dev.dcore.node.api.Field;
import dev.dcore.node.api.Json;
import dev.dcore.node.api.None;
import dev.dcore.node.api.Param;
import dev.dcore.node.store.StoreApi.Origin;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The operations on the replicas of the store, its voters and its quorum. Any agent forwards a
/// change to the leader, and waits up to 10 s for an election.
public final class GroupApi {
  private static final String NO_GROUP = "The agent has no replicated store.";

  public static final Endpoint<None, GroupStatus> STATUS =
      Endpoint.get("/v1/group", "Returns the status of the agent's replica.")
          .returns(GroupStatus.class)
          .refuses(409, NO_GROUP);

  public static final Endpoint<Transfer, Transferred> TRANSFER =
      Endpoint.post("/v1/group/transfer", "Asks the leader to hand leadership to another voter.")
          .takes(Transfer.class)
          .returns(Transferred.class)
          .accepted()
          .refuses(404, "The agent knows no such member.");

  public static final Endpoint<ChangeVoters, Voters> CHANGE_VOTERS =
      Endpoint.post(
              "/v1/group/voters",
              "Changes the voters in one step, and answers when the new ones have all data.")
          .takes(ChangeVoters.class)
          .returns(Voters.class)
          .needs(Role.ADMINISTER)
          .refuses(404, "There is no such member or voter.")
          .refuses(409, "Another change is in progress, or a new voter made no progress for 20 s.");

  public static final Endpoint<WhatIf, QuorumStatus> QUORUM =
      Endpoint.get(
              "/v1/quorum",
              "Returns whether writes can commit, and which losses the store survives.")
          .takes(WhatIf.class)
          .returns(QuorumStatus.class)
          .refuses(409, NO_GROUP);

  public static final Endpoint<SetPolicy, QuorumStatus> SET_POLICY =
      Endpoint.post("/v1/quorum", "Sets what a write needs in addition to a majority.")
          .takes(SetPolicy.class)
          .returns(QuorumStatus.class)
          .needs(Role.ADMINISTER)
          .refuses(409, "The voters that are alive do not meet the policy.");

  private GroupApi() {}

  /// An answer that names the leader.
  public interface Led {
    @Nullable String leader();
  }

  public record GroupStatus(
      @Field(flat = true) Origin origin,
      @Field("`follower`, `pre-candidate`, `candidate` or `leader`.") String role,
      long term,
      @Field("Null while none is known.") @Nullable String leader,
      @Field("The last entry of the log.") long lastIndex,
      @Field("The last entry on disk.") long durable,
      @Field("The last committed entry.") long commit,
      @Field("The last applied entry.") long applied,
      @Field("The log begins after this entry.") long boundary,
      @Field("The last entry in the newest complete checkpoint.") long checkpoint,
      @Field("The storage engine: `memory` or `rocksdb`.") String state,
      @Field("Names where they are known, else ids.") List<String> voters,
      List<String> voterIds,
      @Field("Empty unless this agent leads.") List<Follower> followers,
      @Field("Null while the replica opens, or is stopped.") @Nullable Long keys,
      long bytes,
      long heldBytes,
      @Field("The store is full when `heldBytes` reaches it.") long heldBytesMax,
      @Field("What is unusual about the replica.") @Nullable String notes,
      @Field(value = "Says that the cluster has a second store.", since = "0.3")
          @Nullable String conflict,
      @Field("Why there is no newer checkpoint.") @Nullable String failing,
      @Field("Why the replica takes no requests.") @Nullable String stopped)
      implements Led {
    public String name() {
      return origin.name();
    }

    public boolean leads() {
      return role.equals("leader");
    }
  }

  public record Follower(
      @Field("Its id, when no member has that id.") String name,
      String id,
      boolean votes,
      @Field("`probe`, `replicate` or `snapshot`.") String mode,
      @Field("The last entry that it has on disk.") long match,
      @Field("How many entries it lacks; null when that is unknown.") @Nullable Long lag,
      @Field("The time since its last answer.") long heardMillis,
      @Field(value = "In the mode `snapshot`, how much of the state is sent.", since = "0.3")
          @Nullable Long sentBytes) {
    public boolean receivesSnapshot() {
      return mode.equals("snapshot");
    }
  }

  public record Transfer(@Param("The name or id of a voter.") String to) {}

  public record Transferred(@Field(flat = true) Origin origin, String to) {}

  public record ChangeVoters(
      @Param("Names or ids of members.") List<String> add,
      @Param("Names or ids of voters, which need not be members any more.") List<String> remove) {}

  public record Voters(@Field(flat = true) Origin origin, List<String> voterIds) {}

  public record WhatIf(
      @Param("Voters that are taken as lost: names, ids or `TAG=VALUE`.") List<String> lose) {
    public static final WhatIf NOTHING_LOST = new WhatIf(List.of());
  }

  public record SetPolicy(
      @Param("As for `dcore quorum set`.") String policy,
      @Param(
              value = "Also when the voters that are alive do not meet it, so that writes wait.",
              lenient = true)
          boolean force) {}

  public record QuorumStatus(
      @Field(flat = true) Origin origin,
      @Nullable String leader,
      String policy,
      @Field("Whether writes can commit.") boolean writes,
      String why,
      @Field("The living voters that `lose` matches.") List<String> lost,
      @Field("The single losses after which writes continue.") List<String> survives,
      @Field("The single losses that stop writes.") List<String> stopsWithout,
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
