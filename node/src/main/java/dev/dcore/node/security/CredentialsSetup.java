package dev.dcore.node.security;

import dev.dcore.io.identity.Authority;
import dev.dcore.io.identity.Credentials;
import dev.dcore.io.identity.Enrolment;
import dev.dcore.io.identity.JoinToken;
import dev.dcore.io.identity.Peer;
import dev.dcore.io.identity.Tls;
import dev.dcore.io.runtime.IdentityDirectory;
import dev.dcore.io.runtime.LocalMembers;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.NodeFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// How a node comes by its credentials, before it starts.
///
/// @param directory the node's data directory
/// @param named the directory of credentials that the user has named, or null
/// @param hosts for the certificate
public record CredentialsSetup(
    String cluster,
    String member,
    Path directory,
    @Nullable Path named,
    boolean insecure,
    @Nullable JoinToken token,
    List<String> hosts) {
  /// Finds the node's credentials, or gets them where it can.
  ///
  /// @param bootstraps whether it is the first node of a cluster that other machines reach
  /// @return null for a node without
  public @Nullable Path obtain(Supplier<List<Address>> seeds, boolean bootstraps)
      throws NodeFailed {
    Path own = directory.resolve(Credentials.DIRECTORY);
    try {
      if (named != null || insecure) {
        return named;
      }
      // After a long time away it has one that has ended, and a token for another.
      if (Credentials.areIn(own)
          && (token == null || Tls.distrust(Credentials.load(own), cluster).isEmpty())) {
        if (token != null) {
          Enrolment.followAuthority(seeds, token, hosts, own);
        }
        return own;
      }
      List<Address> members = seeds.get();
      Path authority = LocalMembers.authority(members);
      if (token == null && authority == null && !bootstraps) {
        Credentials.requireNoneLost(own);
        return null;
      }
      Peer peer = new Peer(cluster, member, IdentityDirectory.settle(directory));
      if (token != null) {
        enrol(token, peer, members, own);
        return own;
      }
      if (authority == null) {
        authority = own;
        // It is there after a start that was interrupted.
        if (!Authority.isIn(own)) {
          Credentials.makeAuthority(own, cluster);
        }
      }
      new IssuedNames(authority).requireFreeForAgent(member);
      Credentials.issue(authority, peer, hosts, own);
      return own;
    } catch (IOException e) {
      throw new NodeFailed("the node gets no certificate: " + e.getMessage(), e);
    }
  }

  private void enrol(JoinToken token, Peer peer, List<Address> members, Path own)
      throws IOException {
    IOException last =
        new IOException("no seed is named or found, so there is no member to ask for it");
    for (Address seed : members) {
      try {
        Enrolment.enrol(seed, token, peer, hosts, own);
        return;
      } catch (IOException e) {
        last = e;
      }
    }
    throw last;
  }
}
