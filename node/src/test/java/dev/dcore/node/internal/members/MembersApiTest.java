package dev.dcore.node.internal.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MembersApiTest {
  @Test
  void aClientGetsTheMemberThatTheAgentHas() throws Exception {
    for (Member member :
        List.of(member(new ProtocolRange(1, 1), -1), member(new ProtocolRange(2, 3), 412_000))) {
      JsonObject sent = Json.object(MemberInfo.of(member));
      assertEquals(member, Json.read(MemberInfo.class, sent).member());
    }
  }

  /// Agents of release 0.2 support only protocol version 1 and do not send the field.
  @Test
  void theFirstProtocolIsNotSent() {
    Member member = member(new ProtocolRange(1, 1), -1);
    assertFalse(Json.object(MemberInfo.of(member)).containsKey("protocols"));
  }

  private static Member member(ProtocolRange protocols, long rttNanos) {
    return new Member(
        new NodeId(1, -2),
        "n1",
        Address.parse("[::1]:7101"),
        MemberState.SUSPECT,
        Phase.DRAINING,
        1L << 40,
        Metadata.of(Map.of("zone", "a", "rack", "")),
        protocols,
        rttNanos);
  }
}
