package dev.dcore.node.internal.assembly.server;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.node.internal.audit.AuditEntry;
import dev.dcore.node.internal.context.Pass;
import java.io.IOException;
import java.util.List;

/// Fills in the audit entry of an HTTP request with the operation and the name of its target, such
/// as a key or a queue.
final class RequestAudit {
  /// The query parameters that name a request's target, in order of preference. Only the first one
  /// that is present is logged, because any other parameter may hold user data or secrets. For
  /// example, in a request to a replicated set, `name` identifies the set, but `key` is an element.
  private static final List<String> TARGET_PARAMETERS =
      List.of("name", "queue", "topic", "key", "prefix", "lease", "member", "to", "certificate");

  private RequestAudit() {}

  /// Answers a request.
  interface Work {
    Answer run() throws RequestRefused, IOException, InterruptedException;
  }

  static AuditEntry entry(Request request, boolean mutating) {
    return new AuditEntry(request.method() + " " + request.path(), mutating);
  }

  /// Runs the work with the audit entry and the caller's identity bound to this thread, as
  /// [AuditEntry#CURRENT] and [Pass#current].
  static Answer runInContext(AuditEntry entry, Pass pass, Work work)
      throws RequestRefused, IOException, InterruptedException {
    try {
      return ScopedValue.where(AuditEntry.CURRENT, entry)
          .<Answer, Exception>call(() -> pass.call(work::run));
    } catch (RequestRefused | IOException | InterruptedException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new AssertionError("unexpected checked exception", e);
    }
  }

  /// Adds the name of the request's target to the entry. The name is taken from the path or the
  /// query parameters.
  ///
  /// @param route the path without its variable part
  /// @param parameters the parameters that the route accepts
  static void addTarget(AuditEntry entry, Request request, String route, List<String> parameters) {
    if (!route.isEmpty() && request.path().length() > route.length()) {
      entry.name(request.path().substring(route.length()));
      return;
    }
    for (String parameter : TARGET_PARAMETERS) {
      byte[] name = parameters.contains(parameter) ? request.bytesOrNull(parameter) : null;
      if (name != null) {
        var _ = parameter.equals("prefix") ? entry.name(KeyRange.ofPrefix(name)) : entry.name(name);
        return;
      }
    }
  }
}
