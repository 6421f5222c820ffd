package dev.dcore.node.internal.members;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.members.MembersApi.Change;
import dev.dcore.node.internal.members.MembersApi.ChangeTags;
import dev.dcore.node.internal.members.MembersApi.Drained;
import dev.dcore.node.internal.members.MembersApi.EventSent;
import dev.dcore.node.internal.members.MembersApi.ForcedToLeave;
import dev.dcore.node.internal.members.MembersApi.Joining;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import dev.dcore.node.internal.members.MembersApi.SendEvent;
import dev.dcore.node.internal.members.MembersApi.Tags;
import dev.dcore.node.internal.members.MembersApi.Verdict;
import dev.dcore.node.internal.members.MembersApi.ViewInfo;
import dev.dcore.node.internal.members.MembersApi.WrittenOff;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;

/// Serves [MembersApi] and [NetworkApi]. The status and leave routes concern the whole node, so the
/// admin server serves those two itself.
public final class MemberRoutes {
  private final NodeContext context;
  private final MembersFeature members;

  MemberRoutes(NodeContext context, MembersFeature members) {
    this.context = context;
    this.members = members;
  }

  void serve(Server server) {
    server.serve(MembersApi.MEMBERS, _ -> MemberInfo.listOf(context.members()));
    server.stream(MembersApi.CHANGES, _ -> context.memberChanges(), _ -> List.of(), Change::of);
    server.serve(MembersApi.STABLE_VIEW, _ -> stableView());
    server.serve(MembersApi.EXPLAIN, request -> explain(request.member()));
    server.serve(MembersApi.FORCE_LEAVE, request -> forceLeave(request.member()));
    server.serve(MembersApi.WRITE_OFF, request -> writeOff(request.member()));
    server.serve(MembersApi.JOIN, request -> join(request.member()));
    server.serve(MembersApi.DRAIN, request -> drain(request.on()));
    server.serve(MembersApi.TAGS, _ -> new Tags(context.name(), members.tags()));
    server.serve(MembersApi.CHANGE_TAGS, request -> changeTags(request));
    server.serve(MembersApi.SEND_EVENT, request -> sendEvent(request));
    Surveyor surveyor = members.surveyor();
    server.serve(MembersApi.OVERVIEW, _ -> await(surveyor.overview()));
    server.serve(NetworkApi.TOPOLOGY, _ -> await(surveyor.topology()));
    server.serve(NetworkApi.REACHABILITY, _ -> await(surveyor.reachability()));
    server.serve(
        NetworkApi.ROUND_TRIP, request -> await(surveyor.roundTrip(request.from(), request.to())));
  }

  private ViewInfo stableView() throws RequestRefused {
    StableView view =
        context
            .stableViews()
            .latest()
            .orElseThrow(() -> new RequestRefused(404, context.name() + " has no stable view yet"));
    return ViewInfo.of(view, context.members());
  }

  private Verdict explain(String member) throws RequestRefused {
    return await(members.explain(member)).orElseThrow(() -> unknown(member));
  }

  private ForcedToLeave forceLeave(String member) throws RequestRefused {
    if (member.equals(context.name())) {
      throw new RequestRefused(409, member + " cannot mark itself as left: use leave");
    }
    Member memberBeforeLeaving =
        await(members.forceLeave(member)).orElseThrow(() -> unknown(member));
    return new ForcedToLeave(
        MemberInfo.of(memberBeforeLeaving), memberBeforeLeaving.state().label());
  }

  private WrittenOff writeOff(String member) throws RequestRefused {
    try {
      await(members.writeOff(member));
    } catch (RequestRefused e) {
      throw e.code() == ErrorCode.NOT_FOUND ? unknown(member) : e;
    }
    return new WrittenOff(member);
  }

  private Joining join(String member) throws RequestRefused {
    try {
      return new Joining(
          context.name(), members.join(member).stream().map(Address::toString).toList());
    } catch (UnknownHostException _) {
      throw new RequestRefused(409, "the host of \"" + member + "\" cannot be resolved");
    }
  }

  /// Starts or stops draining. Handles [MembersApi#DRAIN] requests, including those forwarded by
  /// another agent.
  public Drained drain(boolean on) throws RequestRefused {
    Phase phase = await(members.drain(on));
    if (phase != (on ? Phase.DRAINING : Phase.UP)) {
      throw new RequestRefused(
          409,
          context.name()
              + " is "
              + MembersApi.label(phase)
              + ": only a node that is up can start draining, and only a draining node can go "
              + "back to up");
    }
    return new Drained(context.name(), MembersApi.label(phase));
  }

  private Tags changeTags(ChangeTags request) throws RequestRefused {
    Map<String, String> set = Server.tags("the parameter set", request.set());
    try {
      return new Tags(context.name(), members.changeTags(set, request.delete()));
    } catch (IllegalStateException e) {
      throw new RequestRefused(503, String.valueOf(e.getMessage()));
    }
  }

  private EventSent sendEvent(SendEvent request) throws RequestRefused {
    String name = MemberName.require("an event's name", request.name());
    await(members.sendEvent(name, request.payload(), request.coalesced()));
    return new EventSent(name, context.name());
  }

  /// Returns the 404 error for a name or id that this node does not know.
  public RequestRefused unknown(String member) {
    return new RequestRefused(404, members.unknown(member));
  }
}
