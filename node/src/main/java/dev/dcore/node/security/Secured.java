package dev.dcore.node.security;

import dev.dcore.io.runtime.NodeLoop;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.Messages;
import dev.dcore.node.context.NodeContext;
import java.util.Optional;

/// The security components of a node that has credentials. [dev.dcore.node.Security] is their
/// public API.
public record Secured(
    NodeContext context,
    NodeLoop loop,
    SharedSecrets secrets,
    Keys keys,
    Certificates certificates,
    Issuance issuance,
    CertificateUpkeep upkeep,
    AuthorityChange authority) {

  static Secured of(
      NodeContext context, NodeLoop loop, Messages messages, SecurityFeature.Setup setup) {
    SharedSecrets secrets = new SharedSecrets(context, loop);
    Certificates certificates = new Certificates(context, secrets);
    Issuance issuance = new Issuance(context, loop, messages, secrets, certificates, setup);
    return new Secured(
        context,
        loop,
        secrets,
        new Keys(context.scheduler(), secrets),
        certificates,
        issuance,
        new CertificateUpkeep(context, loop, certificates, issuance, setup),
        new AuthorityChange(context, messages, secrets, certificates, issuance, setup));
  }

  /// Returns an error message if this node is isolated and a peer has rejected its certificate.
  public Optional<String> rejection() {
    return loop.rejectedBy()
        // The first member is this node.
        .filter(_ -> context.members().stream().skip(1).noneMatch(Member::alive))
        .map(
            peer ->
                "the member at "
                    + peer
                    + " refuses the certificate of "
                    + context.name()
                    + ", which is revoked, has expired, or is from a replaced authority: `dcore"
                    + " certs show` on another agent shows the cause. See"
                    + " docs/reference/certificates.md for how to admit "
                    + context.name()
                    + " again");
  }
}
