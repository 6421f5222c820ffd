package dev.dcore.node.internal.security;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Enrolment;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.node.Messages;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.NodeContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Replaces the certificate authority (CA) of a running cluster. The node that drives the change
/// holds the new CA's key.
///
/// There are three steps: trust both CAs, get a certificate from the new CA, and trust only the new
/// CA. Every live member completes a step before any member starts the next. The members therefore
/// still trust each other if the change is interrupted, and it can safely be started again.
///
/// If two nodes drive changes at the same time, each member follows the change that reached it last
/// and refuses the other's remaining steps. Concurrent changes therefore cannot split the cluster.
public final class AuthorityChange {
  private static final String SUBJECT = "dcore-authority";

  /// The timeout of a step, during which the member may request a certificate from this node.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// The pause before the last step. Renewing certificates reopens all connections, and members
  /// need time to finish reading from the old ones.
  private static final Duration DRAIN_PAUSE = Duration.ofMillis(500);

  /// Maximum number of attempts at the last step, [#TRUST_NEW]. That step closes connections that
  /// still use an old certificate. A member may still be replying over such a connection, so its
  /// reply can be lost.
  private static final int ATTEMPTS = 5;

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(20);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);

  private static final String TRUST_BOTH = "trust both";
  private static final String RENEW = "renew";
  private static final String TRUST_NEW = "trust new";

  private static final byte[] REPLACED = Bytes.utf8("replaced");

  /// Asks a member to perform one step of the change.
  ///
  /// @param authority the new CA's certificate, as PEM
  /// @param proof evidence that the sender is a member, and not merely a client of a member's admin
  ///   API
  private record Step(String action, String authority, String proof) {
    private static final RecordCodec<Step> CODEC =
        RecordCodec.<Step>of("step to a new authority")
            .text(1, Step::action)
            .text(2, Step::authority)
            .text(3, Step::proof)
            .build(in -> new Step(in.text(1), in.text(2), in.text(3)));

    // Returns the bytes that a step's proof authenticates.
    static byte[] proofInput(String action, String authority) {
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
  private final @Nullable AuthorityDirectory authority;

  /// Held while this node drives a change. A concurrent change would overwrite the new CA's key.
  private final Object changeLock = new Object();

  /// The new CA's certificate, as PEM. It identifies the change that this node currently follows,
  /// and is null before the first change.
  private @Nullable String pendingCaPem;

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
    this.authority = setup.authority();
  }

  /// Starts handling the steps that other members request.
  void start() {
    var _ = messages.on(SUBJECT, byte[].class, this::onStep);
  }

  /// Replaces the CA with one that this node generates.
  ///
  /// @return the names of the members that now have a certificate from the new CA
  public List<String> replace() throws NodeFailed {
    if (authority != null) {
      throw new NodeFailed(
          context.name()
              + " takes its CA from a directory, which would no longer match: create the new CA with"
              + " `dcore certs init DIR`, and add `--authority-dir DIR` to this command");
    }
    try {
      return replace(Authority.generate(cluster), false);
    } catch (IOException e) {
      throw new NodeFailed("cannot create a CA: " + e.getMessage(), e);
    }
  }

  /// Replaces the CA with the given one. If the change was interrupted or stopped early, calling
  /// this again completes it.
  ///
  /// @param keepsOld whether to stop before the last step, so that clients have time to switch
  List<String> replace(Authority newCa, boolean keepsOld) throws NodeFailed {
    synchronized (changeLock) {
      Credentials oldCredentials = issuance.load();
      requireSuitable(newCa, oldCredentials);
      return runSteps(newCa, oldCredentials, keepsOld);
    }
  }

  private void requireSuitable(Authority newCa, Credentials credentials) throws NodeFailed {
    if (!newCa.cluster().isEmpty() && !newCa.cluster().equals(cluster)) {
      throw new NodeFailed(
          "the new CA is for the cluster %s: create one with `dcore certs init DIR --cluster %s`"
              .formatted(newCa.cluster(), cluster));
    }
    if (AuthorityDirectory.isOlder(newCa, credentials)
        || secrets.read().get(Authority.revocation(newCa.certificate())) != null) {
      throw new NodeFailed(
          "the new CA is older than the current one, or was replaced before: create another with"
              + " `dcore certs init DIR`");
    }
    if (newCa.certificate().getBasicConstraints() < 0) {
      throw new NodeFailed("the new CA's certificate does not allow it to sign certificates");
    }
  }

  private List<String> runSteps(Authority newCa, Credentials oldCredentials, boolean keepsOld)
      throws NodeFailed {
    List<String> members = liveMembers();
    try {
      prepareSecrets(oldCredentials);
      runOnAll(members, TRUST_BOTH, newCa);
      certificates.endJoinTokens();
      issuance.signWith(newCa);
      runOnAll(members, RENEW, newCa);
      // Renew a second time, because a renewal also reopens the member's connections. In the first
      // round, some were reopened to peers that still had an old certificate.
      runOnAll(members, RENEW, newCa);
      if (!members.containsAll(liveMembers())) {
        throw new IOException("a member joined during the replacement");
      }
      if (!keepsOld) {
        context.scheduler().pause(DRAIN_PAUSE);
        revokeAllBut(newCa, oldCredentials);
        runOnAll(members, TRUST_NEW, newCa);
      }
      return members;
    } catch (IOException e) {
      throw new NodeFailed(
          ErrorCode.INDETERMINATE, // Some members may trust the new authority already.
          "the old authority may still be trusted, since "
              + e.getMessage()
              + ": replace it again when all members are healthy and run this release",
          e);
    }
  }

  private void prepareSecrets(Credentials credentials) throws NodeFailed {
    Secrets currentSecrets = secrets.read();
    Map<String, byte[]> changes = new TreeMap<>();
    // The cluster's datagram encryption keys are numbered and versioned. The new CA's directory
    // contains a different key 1, and a node that starts from that directory could spread it to the
    // cluster. Rewrite the current key 1 to raise its version, so that it wins that merge.
    byte[] first = currentSecrets.get(Secrets.key(1));
    if (first != null) {
      changes.put(Secrets.key(1), first);
    }
    // Members must trust the current CA until the last step, so lift any revocation of it. Such a
    // revocation can come from a restored backup, if the backed-up cluster had already replaced the
    // CA that these machines use.
    String current = Authority.revocation(AuthorityDirectory.issuerOf(credentials));
    if (currentSecrets.get(current) != null) {
      changes.put(current, SharedSecrets.NONE);
    }
    secrets.change(changes);
  }

  /// Revokes the old CAs in the cluster's shared secrets, so that members that are down now also
  /// stop trusting them when they return. This must happen before the last step. That step removes
  /// the old CAs from this node's trust file, so a retry could no longer find them.
  private void revokeAllBut(Authority newCa, Credentials oldCredentials) throws NodeFailed {
    Map<String, byte[]> changes = new TreeMap<>();
    oldCredentials.trusted().forEach(each -> changes.put(Authority.revocation(each), REPLACED));
    changes.remove(Authority.revocation(newCa.certificate()));
    secrets.change(changes);
  }

  /// Returns the names of the live members, this node first.
  private List<String> liveMembers() {
    return context.members().stream()
        .filter(member -> member.state().participates())
        .map(Member::name)
        .toList();
  }

  private void runOnAll(List<String> members, String action, Authority newCa)
      throws IOException, NodeFailed {
    String proof = Enrolment.proof(secrets.read(), Step.proofInput(action, newCa.pem()));
    Step step = new Step(action, newCa.pem(), proof);
    for (String member : members) {
      try {
        if (member.equals(context.name())) {
          perform(step, member);
        } else {
          requestStep(member, step);
        }
      } catch (IOException | NodeFailed e) {
        throw new IOException(member + " failed (" + e.getMessage() + ")", e);
      }
    }
  }

  private void requestStep(String member, Step step) throws IOException {
    byte[] body = Step.CODEC.encode(step);
    Backoff backoff = context.scheduler().backoff(BACKOFF_FIRST, BACKOFF_MAX);
    int attemptsMax = step.action().equals(TRUST_NEW) ? ATTEMPTS : 1;
    for (int attempt = 1; ; attempt++) {
      try {
        byte[] refusal = messages.request(member, SUBJECT, body, byte[].class, TIMEOUT).join();
        if (refusal.length > 0) {
          throw new IOException(new String(refusal, StandardCharsets.UTF_8));
        }
        return;
      } catch (CompletionException e) {
        if (attempt == attemptsMax) {
          throw new IOException(Failures.causeOf(e).getMessage(), e);
        }
        context.scheduler().pause(backoff.next());
      }
    }
  }

  /// Handles a step requested by another member. Returns an empty array on success, or the error
  /// message in UTF-8.
  private byte[] onStep(byte[] bytes, Member from) {
    try {
      Step step = Step.CODEC.decode(bytes);
      byte[] proofInput = Step.proofInput(step.action(), step.authority());
      if (!Enrolment.isProof(step.proof(), secrets.read(), proofInput)) {
        throw new NodeFailed("only a member can replace the authority");
      }
      perform(step, from.name());
      return new byte[0];
    } catch (MalformedFrame e) {
      return Bytes.utf8("the request cannot be read: " + e.reason());
    } catch (IOException | NodeFailed e) {
      return Bytes.utf8(String.valueOf(e.getMessage()));
    }
  }

  /// Performs one step on this node.
  ///
  /// @param issuer the member that holds the new CA's key
  private synchronized void perform(Step step, String issuer) throws IOException, NodeFailed {
    issuance.requireComplete();
    if (step.action().equals(TRUST_BOTH)) {
      // dcore can replace only certificates that it issued. Those are "bound": they name the
      // cluster.
      if (!CredentialsSetup.isBound(Credentials.load(directory))) {
        throw new NodeFailed(
            "the member's certificate was not issued by dcore; replace its files yourself");
      }
      pendingCaPem = step.authority();
      Credentials.trustAlso(directory, step.authority());
    } else if (!step.authority().equals(pendingCaPem)) {
      throw new NodeFailed(
          "the member has restarted, or another agent is also replacing the authority");
    } else if (step.action().equals(RENEW)) {
      issuance.renewInReplacement(issuer);
    } else if (step.action().equals(TRUST_NEW)) {
      // After the RENEW step, a member with the old CA key may have issued this node another
      // certificate.
      if (!Credentials.load(directory).isSignedBy(step.authority())) {
        throw new NodeFailed("the member's certificate is not from the new authority");
      }
      Credentials.trustOnly(directory, step.authority());
    } else {
      throw new NodeFailed("the member does not support the step " + step.action());
    }
    issuance.reload();
  }
}
