package dev.dcore.kernel.voters;

import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;

/// What a member runs as. Unless it is marked as temporary, this is the only hint whether its disk
/// outlasts a stop of the whole cluster.
public enum MemberKind {
  AGENT,

  /// A member inside an application, whose instances often have no lasting disks.
  EMBEDDED,

  /// A member that has not said, such as one of an older release.
  UNKNOWN;

  /// Asks a node for its own kind. If no service answers, the node is embedded.
  public record Ask() implements Question<MemberKind> {}

  /// Creates the service that makes a node one of this kind.
  public Service service(Host host) {
    host.answer(Ask.class, (_, answer) -> answer.accept(this));
    return new Service() {};
  }

  /// Whether a member of this kind may take the vote of one that leaves, and may well return.
  public boolean maySucceed(MemberKind leaving) {
    return this == AGENT || (this == EMBEDDED && leaving == EMBEDDED);
  }

  public byte[] encode() {
    return this == UNKNOWN ? new byte[0] : new byte[] {(byte) (this == AGENT ? 1 : 0)};
  }

  public static MemberKind decode(byte[] body) {
    return body.length == 0 ? UNKNOWN : body[0] == 1 ? AGENT : EMBEDDED;
  }
}
