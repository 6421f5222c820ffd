package dev.dcore.node.internal.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.kernel.internal.store.access.Scope;
import dev.dcore.node.internal.base.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrantTest {
  @Test
  void aRoleAloneIsStoredAsReleasesStoredIt() {
    Grant grant = new Grant("alice", Role.READ, List.of(), List.of(), "ab", null, null);
    assertEquals("read ab never", new String(grant.value(), UTF_8));
    assertEquals(grant, Grant.parse("alice", grant.value()));
  }

  /// Released agents accept only a line of exactly three words.
  @Test
  void releasedAgentsIgnoreRightsByName() {
    List<Scope> scopes = List.of(Scope.parse("queues:a b+ü="));
    Grant grant = new Grant("billing", Role.READ, List.of(), scopes, "ab", null, null);
    assertNotEquals(3, new String(grant.value(), UTF_8).split(" ", -1).length);
    assertEquals(grant, Grant.parse("billing", grant.value()));
  }

  @Test
  void aGrantWithAWordOfALaterReleaseAllowsNothing() {
    assertNull(Grant.parse("alice", "read ab never except=secret".getBytes(UTF_8)));
  }
}
