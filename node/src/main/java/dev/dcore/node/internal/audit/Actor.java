package dev.dcore.node.internal.audit;

import dev.dcore.io.http.Request;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Server;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// Identifies the caller in an audit entry: who made the call, from which address, and with which
/// HTTP request.
///
/// @param holder the name of the caller's token, user or certificate; null if unauthenticated
public record Actor(
    @Nullable String holder,
    @Nullable Role role,
    @Nullable InetAddress client,
    Via via,
    String method,
    String path) {
  /// The actor for actions without a remote caller: those of the agent itself, and of CLI commands
  /// that run without an agent.
  public static final Actor MACHINE = new Actor(null, null, null, Via.AGENT, "", "");

  /// The name logged for a caller that uses the agent's own token.
  public static final String OWNER = "owner";

  public enum Via {
    HTTP,
    /// A call from the Java client.
    CLIENT,
    ETCD,
    /// A local action; see [Actor#MACHINE].
    AGENT
  }

  /// Returns the actor that sent a request to the admin API. An overlong method or path is
  /// truncated.
  public static Actor of(Request request, Via via, @Nullable String holder, @Nullable Role role) {
    return new Actor(
        holder,
        role,
        request.client(),
        via,
        Server.cut(request.method()),
        Server.cut(request.path()));
  }
}
