package dev.dcore.node.security;

import dev.dcore.io.identity.Authority;
import dev.dcore.io.identity.Credentials;
import dev.dcore.io.identity.Enrolment;
import dev.dcore.io.retry.Backoff;
import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.node.Messages;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.context.Failures;
import dev.dcore.node.context.NodeContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;

/// Replaces the authority of a running cluster with one whose key only this node has.
///
/// Every living member takes each step before any takes the next: it trusts both authorities, gets
/// a certificate of the new one, and trusts only the new one. So the members trust each other
/// wherever the change stops, and another change can begin there. A member follows only the change
/// that reached it last, so two at once cannot divide the cluster.
public final class AuthorityChange {
  private static final String SUBJECT = "dcore-authority";

  /// A member asks this node for its certificate meanwhile.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// The last step closes the streams of the old certificates, also the one with its answer.
  private static final int ATTEMPTS = 5;

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(20);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);

  private static final String TRUST_BOTH = "trust both";
  private static final String RENEW = "renew";
  private static final String TRUST_NEW = "trust new";

  /// @param authority the new one's certificate, as PEM
  /// @param proof that a member sends it, and no client of its admin API
  private record Step(String action, String authority, String proof) {
    private static final RecordCodec<Step> CODEC =
        RecordCodec.<Step>of("step to a new authority")
            .text(1, Step::action)
            .text(2, Step::authority)
            .text(3, Step::proof)
            .build(in -> new Step(in.text(1), in.text(2), in.text(3)));

    static byte[] proved(String action, String authority) {
      return Bytes.utf8(SUBJECT + "\n" + action + "\n" + authority);
    }
  }

  private final NodeContext context;
  private final Messages messages;
  private final SharedSecrets secrets;
  private final Certificates certificates;
  private final Issuance issuance;
  private final String cluster;
  private final Path directory;

  /// Held during a change that this node runs: a second one would overwrite its key.
  private final Object running = new Object();

  /// The authority of the change that this node follows.
  private String pending = "";

  AuthorityChange(
      NodeContext context,
      Messages messages,
      SharedSecrets secrets,
      Certificates certificates,
      Issuance issuance,
      SecurityFeature.Setup setup) {
    this.context = context;
    this.messages = messages;
    this.secrets = secrets;
    this.certificates = certificates;
    this.issuance = issuance;
    this.cluster = setup.cluster();
    this.directory = setup.directory();
  }

  /// Takes the steps that other members ask for. The answer is a refusal, or empty.
  void start() {
    var _ = messages.on(SUBJECT, byte[].class, (step, from) -> Bytes.utf8(onStep(step, from)));
  }

  /// @return the names of the members that have a certificate of the new authority
  public List<String> replace() throws NodeFailed {
    synchronized (running) {
      return takeSteps();
    }
  }

  private List<String> takeSteps() throws NodeFailed {
    List<String> members = living();
    try {
      Authority next = Authority.generate(cluster);
      everywhere(members, TRUST_BOTH, next);
      certificates.endJoinTokens();
      next.copyTo(directory);
      everywhere(members, RENEW, next);
      if (!members.containsAll(living())) {
        throw new IOException("a member has joined meanwhile");
      }
      everywhere(members, TRUST_NEW, next);
      return members;
    } catch (IOException e) {
      throw new NodeFailed(
          ErrorCode.INDETERMINATE, // Some members may trust the new authority already.
          "the old authority is still trusted, since "
              + e.getMessage()
              + ": replace it again when all members are well and run this release",
          e);
    }
  }

  /// This node first.
  private List<String> living() {
    return context.members().stream()
        .filter(member -> member.state().participates())
        .map(Member::name)
        .toList();
  }

  private void everywhere(List<String> members, String action, Authority next)
      throws IOException, NodeFailed {
    String proof = Enrolment.proof(secrets.read(), Step.proved(action, next.pem()));
    Step step = new Step(action, next.pem(), proof);
    for (String member : members) {
      String refusal = member.equals(context.name()) ? take(step, member) : ask(member, step);
      if (!refusal.isEmpty()) {
        throw new IOException(member + " failed (" + refusal + ")");
      }
    }
  }

  private String ask(String member, Step step) {
    String failure = "";
    byte[] body = Step.CODEC.encode(step);
    Backoff backoff = context.scheduler().backoff(BACKOFF_FIRST, BACKOFF_MAX);
    for (int i = 0; i < (step.action().equals(TRUST_NEW) ? ATTEMPTS : 1); i++) {
      if (i > 0) {
        context.scheduler().pause(backoff.next());
      }
      try {
        return new String(
            messages.request(member, SUBJECT, body, byte[].class, TIMEOUT).join(),
            StandardCharsets.UTF_8);
      } catch (CompletionException e) {
        failure = String.valueOf(Failures.causeOf(e).getMessage());
      }
    }
    return failure;
  }

  private String onStep(byte[] bytes, Member from) {
    try {
      Step step = Step.CODEC.decode(bytes);
      byte[] proved = Step.proved(step.action(), step.authority());
      return Enrolment.isProof(step.proof(), secrets.read(), proved)
          ? take(step, from.name())
          : "only a member can replace the authority";
    } catch (MalformedFrame e) {
      return "the request cannot be read: " + e.reason();
    } catch (NodeFailed e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// @param issuer the member with the new key
  /// @return why the step was not taken, or empty
  private synchronized String take(Step step, String issuer) {
    try {
      issuance.requireComplete();
      if (step.action().equals(TRUST_BOTH)) {
        if (Credentials.load(directory).node().cluster().isEmpty()) {
          return "its certificate is from an authority of your own, so replace its files yourself";
        }
        pending = step.authority();
        Credentials.trustAlso(directory, pending);
      } else if (!step.authority().equals(pending)) {
        return "it has restarted, or another agent replaces the authority too";
      } else if (step.action().equals(RENEW)) {
        if (!issuer.equals(context.name())) {
          Authority.removeFrom(directory);
        }
        issuance.renewAt(List.of(issuer));
      } else if (step.action().equals(TRUST_NEW)) {
        // A renewal at a member that still had the old key may have come in between.
        if (!Credentials.load(directory).isSignedBy(pending)) {
          return "its certificate is not of the new authority";
        }
        Credentials.trustOnly(directory, pending);
      } else {
        return "it does not know the step " + step.action();
      }
      issuance.reload();
      return "";
    } catch (IOException | NodeFailed e) {
      return String.valueOf(e.getMessage());
    }
  }
}
