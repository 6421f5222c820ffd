package dev.dcore.kernel.voters;

import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;

/// What a member runs as. This says nothing about its disk, but an instance of an application is
/// not the successor of an agent, whenever it starts.
public enum MemberKind {
  AGENT,

  /// A member inside an application.
  EMBEDDED,

  /// A member that has not said, such as one of an older release.
  UNKNOWN;

  /// The subject of the request for another member's kind.
  public static final String SUBJECT = "dcore-kind";

  /// Asks a node for its own kind. If no service answers, the node is embedded.
  public record Ask() implements Question<MemberKind> {}

  /// Creates the service that makes a node one of this kind.
  public Service service(Host host) {
    host.answer(Ask.class, (_, answer) -> answer.accept(this));
    return new Service() {};
  }

  /// Whether a member of this kind could be the replacement of one that leaves.
  public boolean maySucceed(MemberKind leaving) {
    return this == AGENT || (this == EMBEDDED && leaving == EMBEDDED);
  }

  public byte[] encode() {
    return this == UNKNOWN ? new byte[0] : new byte[] {(byte) (this == AGENT ? 1 : 0)};
  }

  public static MemberKind decode(byte[] body) {
    if (body.length == 0) {
      return UNKNOWN;
    }
    return body[0] == 1 ? AGENT : EMBEDDED;
  }

  /// Returns the kind that a member has answered with.
  public static MemberKind in(Outcome answer) {
    return answer instanceof Outcome.Ok(byte[] body) ? decode(body) : UNKNOWN;
  }
}
