package dev.dcore.node.internal.security;

import dev.dcore.io.internal.loop.NodeLoop;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.Messages;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Security;
import dev.dcore.node.internal.context.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;

/// The security components of a node that has credentials. [Security] is their public API.
final class MemberSecurity extends Security {
  private final NodeContext context;
  private final Keys keys;
  final NodeLoop loop;
  final SharedSecrets secrets;
  final Certificates certificates;
  final Issuance issuance;
  final CertificateUpkeep upkeep;
  final AuthorityChange authority;

  MemberSecurity(
      NodeContext context, NodeLoop loop, Messages messages, SecurityFeature.Setup setup) {
    this.context = context;
    this.loop = loop;
    secrets = new SharedSecrets(context, loop);
    certificates = new Certificates(context, secrets);
    issuance = new Issuance(context, loop, messages, secrets, certificates, setup);
    keys = new Keys(context.scheduler(), secrets);
    upkeep = new CertificateUpkeep(context, loop, certificates, issuance, setup);
    authority = new AuthorityChange(context, messages, secrets, certificates, issuance, setup);
  }

  @Override
  public SSLEngine server() {
    return loop.server();
  }

  @Override
  public List<Key> keys() throws NodeFailed {
    return keys.list();
  }

  @Override
  public int installKey() throws NodeFailed {
    return keys.install();
  }

  @Override
  public void useKey(int number) throws NodeFailed {
    keys.use(number);
  }

  @Override
  public void removeKey(int number) throws NodeFailed {
    keys.remove(number);
  }

  @Override
  public List<Certificate> certificates() throws NodeFailed {
    return certificates.list();
  }

  @Override
  public List<String> revoke(String memberOrSerial) throws NodeFailed {
    return certificates.revoke(memberOrSerial);
  }

  @Override
  public List<String> revokeName(String name) throws NodeFailed {
    return certificates.revokeName(name);
  }

  @Override
  public void admit(String name) throws NodeFailed {
    certificates.admit(name);
  }

  @Override
  public void admit(String name, String serial) throws NodeFailed {
    certificates.admit(name, serial);
  }

  @Override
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

  @Override
  public List<String> replaceAuthority() throws NodeFailed {
    return authority.replace();
  }

  @Override
  public void renew() throws NodeFailed {
    issuance.renew();
  }

  @Override
  public String createToken(Duration valid) throws NodeFailed {
    return issuance.createToken(valid);
  }

  @Override
  public void awaitSaved() throws NodeFailed {
    secrets.awaitSaved();
  }
}
