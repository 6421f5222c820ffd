package dev.dcore.node.internal.members;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.topology.Zone;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.ClusterEvent;
import dev.dcore.node.MemberChange;
import dev.dcore.node.Overview;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The admin API for the cluster's members, and for the agent's own membership.
@SuppressWarnings("ArrayRecordComponent") // Requests are never compared.
public final class MembersApi {
  /// Maximum HTTP body size for a user event. It is far above the event size limit, so that an
  /// oversized payload gets the more helpful error about that limit.
  static final int BODY_BYTES_MAX = 16 << 10;

  private static final String UNKNOWN = "The agent does not know this member.";

  public static final Endpoint<None, AgentStatus> STATUS =
      Endpoint.get("/v1/status", "Returns the agent's status and health.")
          .returns(AgentStatus.class)
          .needs(Need.anyToken());

  public static final Endpoint<None, List<MemberInfo>> MEMBERS =
      Endpoint.get("/v1/members", "Lists the members as seen by the agent, starting with itself.")
          .returnsList(MemberInfo.class)
          .needs(Role.READ);

  public static final Endpoint<None, Events<Change>> CHANGES =
      Endpoint.get(
              "/v1/events", "Streams membership changes and user events, starting with a `resync`.")
          .streams(Change.class)
          .needs(Role.READ);

  public static final Endpoint<None, Overview> OVERVIEW =
      Endpoint.get("/v1/overview", "Queries every member for its load, resources and state.")
          .returns(Overview.class)
          .needs(Role.READ);

  public static final Endpoint<None, Mismatches> MISMATCHES =
      Endpoint.get("/v1/mismatches", "Compares the options that should be equal on all members.")
          .returns(Mismatches.class)
          .needs(Role.READ);

  public static final Endpoint<None, ViewInfo> STABLE_VIEW =
      Endpoint.get(
              "/v1/stable-view",
              "Returns the agent's stable view: the member list that the cluster has agreed on.")
          .returns(ViewInfo.class)
          .refuses(404, "The agent has no stable view yet.")
          .needs(Role.READ);

  public static final Endpoint<OfMember, Verdict> EXPLAIN =
      Endpoint.get("/v1/explain", "Returns the evidence for a member's state.")
          .takes(OfMember.class)
          .returns(Verdict.class)
          .refuses(404, UNKNOWN)
          .needs(Role.READ);

  public static final Endpoint<OfMember, ForcedToLeave> FORCE_LEAVE =
      Endpoint.post("/v1/force-leave", "Marks a permanently dead member as having left.")
          .takes(OfMember.class)
          .returns(ForcedToLeave.class)
          .refuses(404, UNKNOWN)
          .needs(Role.OPERATE);

  public static final Endpoint<OfMember, WrittenOff> WRITE_OFF =
      Endpoint.post("/v1/write-off", "Declares that a member is gone for good.")
          .takes(OfMember.class)
          .returns(WrittenOff.class)
          .idempotent()
          .refuses(404, UNKNOWN)
          .refuses(409, "The member has neither died nor left.")
          .needs(Role.ADMINISTER);

  public static final Endpoint<Join, Joining> JOIN =
      Endpoint.post(
              "/v1/join",
              "Starts joining another member's cluster. `/v1/events` reports the outcome.")
          .takes(Join.class)
          .returns(Joining.class)
          .accepted()
          .needs(Role.OPERATE);

  public static final Endpoint<Drain, Drained> DRAIN =
      Endpoint.post("/v1/drain", "Starts or stops draining the agent.")
          .takes(Drain.class)
          .returns(Drained.class)
          .idempotent()
          .refuses(409, "The agent is not up yet, or is leaving.")
          .needs(Role.OPERATE);

  public static final Endpoint<None, Leaving> LEAVE =
      Endpoint.post(
              "/v1/leave",
              "Shuts the agent down gracefully. In-flight requests get up to 15 s to "
                  + "finish, and new writes get 503. Long polls for jobs and messages return"
                  + " early.")
          .returns(Leaving.class)
          .accepted()
          .idempotent()
          .whileLeaving()
          .needs(Role.OPERATE);

  public static final Endpoint<None, Tags> TAGS =
      Endpoint.get("/v1/tags", "Returns the agent's tags.").returns(Tags.class).needs(Role.READ);

  public static final Endpoint<ChangeTags, Tags> CHANGE_TAGS =
      Endpoint.post("/v1/tags", "Sets or deletes individual tags, and returns all tags.")
          .takes(ChangeTags.class)
          .returns(Tags.class)
          .idempotent()
          .needs(Role.OPERATE);

  public static final Endpoint<SendEvent, EventSent> SEND_EVENT =
      Endpoint.post("/v1/event", "Broadcasts a user event to all members.")
          .takes(SendEvent.class)
          .returns(EventSent.class)
          .accepted()
          .needs(Role.OPERATE);

  private MembersApi() {}

  /// Fetches the member list as an agent sees it, with that agent first.
  public static List<Member> members(Caller agent) throws IOException {
    try {
      return agent.call(MEMBERS).stream().map(MemberInfo::member).toList();
    } catch (IllegalArgumentException e) {
      throw new IOException("the agent returned an invalid member: " + e.getMessage(), e);
    }
  }

  /// Returns a phase's name in the API.
  public static String label(Phase phase) {
    return phase.name().toLowerCase(Locale.ROOT);
  }

  /// Converts nanoseconds to milliseconds with three decimals. Returns null for a negative input,
  /// which means that there is no measurement.
  static @Nullable Double millis(long nanos) {
    return nanos < 0 ? null : Math.round(nanos / 1e3) / 1e3;
  }

  /// An agent's status. "Under gossip" means that the cluster shares its keys by gossip, rather
  /// than through Raft or an external coordinator.
  public record AgentStatus(
      @Field(flat = true) AgentFacts facts,
      String id,
      String phase,
      @Field("Why the agent is in this phase.") @Nullable String phaseDetail,
      long incarnation,
      @Field("The number of live members.") long alive,
      @Field("The protocol version that all live members support, or 0.") int protocol,
      @Field(value = "Why the cluster rejects the agent.", optional = true)
          @Nullable String rejection,
      @Field(value = "The counts of rejected frames and streams, by reason.", optional = true)
          Map<String, Long> refused,
      @Field("The fraction of peers that share the agent's view, from 0 to 1.")
          @Nullable Double viewAgreement,
      @Field("The local health score: it rises when the agent itself seems slow. 0 is healthy.")
          @Nullable Integer localHealth,
      @Field(
              value = "Under gossip, true if the agent reaches less than half of the cluster.",
              optional = true)
          @Nullable Boolean cutOff,
      @Field(
              value = "Under gossip, true if the agent's disk has failed or stalled.",
              optional = true)
          @Nullable Boolean stale) {
    /// Whether the agent is leaving, down or rejected by its cluster, so clients should avoid it.
    public boolean isOutside() {
      return phase.equals("leaving") || phase.equals("down") || rejection != null;
    }
  }

  public record Mismatches(List<Mismatch> mismatches) {}

  public record Mismatch(
      @Field("Which members have which value, and the remedy.") String problem,
      @Field("Whether the members have different data as a result.") boolean splitsData) {}

  public record MemberInfo(
      String name,
      String id,
      @Field("The member's state as seen by the agent: `alive`, `suspect`, `dead` or `left`.")
          String state,
      @Field(
              "The phase reported by the member: `starting`, `joining`, `up`, `draining`, "
                  + "`leaving` or `down`.")
          String phase,
      String address,
      long incarnation,
      @Field("The last measured round-trip time.") @Nullable Double rttMillis,
      @Field("The value of the `zone` tag.") @Nullable String zone,
      Map<String, String> tags,
      @Field(
              value =
                  "The protocol versions that the member supports. Absent if it supports only"
                      + " version 1.",
              optional = true)
          @Nullable ProtocolRange protocols) {
    private static final ProtocolRange VERSION_1_ONLY = new ProtocolRange(1, 1);

    public static MemberInfo of(Member member) {
      return new MemberInfo(
          member.name(),
          member.id().toString(),
          member.state().label(),
          label(member.phase()),
          member.address().toString(),
          member.incarnation(),
          millis(member.rttNanos()),
          Json.orNull(Zone.of(member)),
          member.metadata().asMap(),
          member.protocol().equals(VERSION_1_ONLY) ? null : member.protocol());
    }

    public static List<MemberInfo> listOf(List<Member> members) {
      return members.stream().map(MemberInfo::of).toList();
    }

    public boolean alive() {
      return state.equals("alive");
    }

    Member member() {
      NodeId parsed = NodeId.parse(id);
      if (parsed == null) {
        throw new IllegalArgumentException("the id of " + name + " is malformed");
      }
      return new Member(
          parsed,
          name,
          Address.parse(address),
          MemberState.valueOf(state.toUpperCase(Locale.ROOT)),
          Phase.valueOf(phase.toUpperCase(Locale.ROOT)),
          incarnation,
          Metadata.of(tags),
          protocols == null ? VERSION_1_ONLY : protocols,
          rttMillis == null ? -1 : Math.round(rttMillis * 1e6));
    }
  }

  public record Change(
      Instant at,
      @Field(
              "`resync`, `event`, `join-refused`, or what happened to `member`: `joined`,"
                  + " `suspected`, `refuted`, `died`, `left`, `revived`, `restarted`, `updated`,"
                  + " `reaped` or `replaced`.")
          String kind,
      @Field(flat = true) @Nullable Changed changed,
      @Field(optional = true) @Nullable EventInfo event,
      @Field(value = "Why the other cluster refused the join.", optional = true)
          @Nullable String reason,
      @Field(
              value = "For `resync`: the full member list, which replaces the previous one.",
              optional = true)
          List<MemberInfo> members) {
    public static Change of(MemberChange change) {
      Instant at = change.at();
      return switch (change) {
        case MemberChange.Changed(var _, var event) -> {
          var changed = new Changed(Json.orNull(event.accuser()), MemberInfo.of(event.member()));
          yield new Change(at, event.kind().label(), changed, null, null, List.of());
        }
        case MemberChange.Told(var _, var event) ->
            new Change(at, "event", null, EventInfo.of(event), null, List.of());
        case MemberChange.JoinRefused(var _, var reason) ->
            new Change(at, "join-refused", null, null, reason, List.of());
        case MemberChange.Resync(var _, var members) ->
            new Change(at, "resync", null, null, null, MemberInfo.listOf(members));
      };
    }

    /// Returns the members that this change describes: all members for a `resync`, the affected
    /// member for a membership event, and otherwise none.
    public List<MemberInfo> described() {
      return changed == null ? members : List.of(changed.member());
    }
  }

  public record Changed(
      @Field("The name of the member that reported the failed probe.") @Nullable String accuser,
      MemberInfo member) {}

  public record EventInfo(
      String name,
      @Field("Null if the payload is not valid UTF-8.") @Nullable String payload,
      String payloadBase64,
      @Field("The Lamport time.") long time,
      String origin,
      boolean coalesced) {
    static EventInfo of(ClusterEvent event) {
      return new EventInfo(
          event.name(),
          Texts.ofValid(event.payload()),
          Base64.getEncoder().encodeToString(event.payload()),
          event.time(),
          event.origin(),
          event.coalesced());
    }
  }

  public record ViewInfo(
      String lineage,
      long number,
      @Field("Whether the agent is in the view.") boolean member,
      List<ViewMember> members) {
    /// Converts a stable view (the agreed, numbered member list) to its API form.
    ///
    /// @param known the members that this node currently knows, starting with itself. They supply
    ///   the names, addresses and states
    public static ViewInfo of(StableView view, List<Member> known) {
      Member self = known.getFirst();
      List<ViewMember> members = new ArrayList<>();
      for (StableMember each : view.members()) {
        Member member =
            known.stream()
                .filter(candidate -> candidate.id().equals(each.id()))
                .findFirst()
                .orElse(null);
        members.add(
            new ViewMember(
                member == null ? null : member.name(),
                each.id().toString(),
                each.boot(),
                each.since(),
                member == null ? null : member.address().toString(),
                member == null ? null : member.state().label()));
      }
      return new ViewInfo(
          Long.toHexString(view.lineage()),
          view.number(),
          view.contains(self.id(), Incarnation.boot(self.incarnation())),
          members);
    }
  }

  public record ViewMember(
      @Field("If the agent does not know the member, `name`, `address` and `state` are null.")
          @Nullable String name,
      String id,
      long boot,
      @Field("The number of the view that admitted the member.") long since,
      @Nullable String address,
      @Nullable String state) {}

  /// A request that names one member.
  public record OfMember(@Param("The member's name or ID.") String member) {}

  /// The evidence for a member's state. The *observer* is the agent that answers, and the *accuser*
  /// is the member that reported the failed probe.
  public record Verdict(
      String member,
      String id,
      String state,
      long incarnation,
      String observer,
      Instant observedAt,
      @Field("What the observer saw, oldest first.") List<Explanation.Step> steps,
      @Field("The name of the member that reported the failed probe.") @Nullable String accuser,
      @Field("The other members that reported a failed probe.") List<String> confirmedBy,
      @Field("What the accuser saw; null if the accuser is the observer or does not respond.")
          @Nullable List<Explanation.Step> accuserSteps,
      @Nullable String note) {}

  public record ForcedToLeave(
      MemberInfo member, @Field("The member's previous state.") String before) {}

  public record WrittenOff(@Field("The name or ID, as given.") String writtenOff) {}

  public record Join(@Param("`HOST:PORT` of a member of the other cluster.") String member) {}

  public record Joining(
      String name, @Field("The addresses that the agent contacts.") List<String> asked) {}

  public record Drain(@Param(refusal = "the parameter on must be true or false") Boolean on) {}

  public record Drained(String name, String phase) {}

  public record Leaving(@Field("The agent's name.") String leaving) {}

  public record Tags(String name, Map<String, String> tags) {}

  public record ChangeTags(
      @Param("A tag to set, as `KEY=VALUE`.") List<String> set,
      @Param("The key of a tag to delete.") List<String> delete) {}

  public record SendEvent(
      String name,
      @Param(
              value = "Supersedes older events with this name that are still in flight.",
              lenient = true)
          boolean coalesced,
      @Param(value = "The event's data, up to 512 bytes.", body = BODY_BYTES_MAX) byte[] payload) {}

  public record EventSent(@Field("The event's name.") String sent, String origin) {}
}
