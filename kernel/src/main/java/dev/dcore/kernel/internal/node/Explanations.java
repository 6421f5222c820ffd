package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.swim.Evidence;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.membership.swim.SwimMessages;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Explains why a member is believed to be dead. It asks the *accuser*, the node whose probe of the
/// member failed, for its evidence, and combines that with the local evidence.
///
/// Invariant: each command gets one answer, which carries the command's id (its *ticket*). If the
/// accuser cannot be queried, the answer has only the local evidence, and a note that says why.
/// Otherwise the note is empty.
final class Explanations {
  private static final String SUBJECT = "evidence";
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  private final Host host;
  private final Swim swim;
  private final Loop loop;

  Explanations(Host host, Swim swim, Loop loop) {
    this.host = host;
    this.swim = swim;
    this.loop = loop;
    host.serve(SUBJECT, (_, member, answer) -> answer.accept(evidence(member)));
  }

  void onExplain(Command.Explain command) {
    Evidence localEvidence = swim.evidence(host.nowNanos(), command.member());
    Member accuser = localEvidence == null ? null : swim.member(localEvidence.accuser());
    if (localEvidence == null || accuser == null || swim.isSelf(accuser.id())) {
      boolean unknown =
          localEvidence != null && accuser == null && !localEvidence.accuser().equals(NodeId.NONE);
      deliverLocalOnly(command, localEvidence, unknown ? "the accuser is no longer a member" : "");
      return;
    }
    if (!accuser.state().participates()) {
      deliverLocalOnly(
          command,
          localEvidence,
          "the accuser, " + accuser.name() + ", is no longer in the cluster");
      return;
    }
    host.call(
        accuser.id(),
        SUBJECT,
        localEvidence.target().toString().getBytes(StandardCharsets.UTF_8),
        TIMEOUT_NANOS,
        outcome -> onAnswered(command, localEvidence, outcome));
  }

  private void onAnswered(Command.Explain command, Evidence localEvidence, Outcome outcome) {
    switch (outcome) {
      case Outcome.Ok(byte[] body) -> {
        try {
          Evidence accuser = SwimMessages.EVIDENCE.decode(body);
          loop.deliver(new Delivery.Explained(command.ticket(), localEvidence, accuser, ""));
        } catch (MalformedFrame e) {
          deliverLocalOnly(
              command, localEvidence, "the accuser's answer cannot be read: " + e.reason());
        }
      }
      case Outcome.Rejected(String reason) ->
          deliverLocalOnly(command, localEvidence, "the accuser has no record: " + reason);
      case Outcome.Indeterminate(String reason) ->
          deliverLocalOnly(command, localEvidence, "the accuser did not answer: " + reason);
    }
  }

  private void deliverLocalOnly(
      Command.Explain command, @Nullable Evidence localEvidence, String note) {
    loop.deliver(new Delivery.Explained(command.ticket(), localEvidence, null, note));
  }

  private Outcome evidence(byte[] member) {
    Evidence evidence = swim.evidence(host.nowNanos(), new String(member, StandardCharsets.UTF_8));
    if (evidence == null) {
      return new Outcome.Rejected(ErrorCode.NOT_FOUND, "the member is unknown");
    }
    byte[] body = SwimMessages.EVIDENCE.encode(evidence);
    return body.length <= RequestMessage.BODY_BYTES_MAX
        ? new Outcome.Ok(body)
        : new Outcome.Rejected(ErrorCode.LIMIT_EXCEEDED, "the evidence is too large to send");
  }
}
