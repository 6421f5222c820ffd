package dev.dcore.node.admin;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.io.identity.JoinToken;
import dev.dcore.kernel.cluster.MemberName;
import dev.dcore.kernel.secrets.SecretSharing;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The tokens that open an agent's admin API: its own, which may do all, and those that the cluster
/// has granted. All agents with credentials know the latter, from [Secrets]:
///
/// ```text
/// access/NAME     ROLE HASH END       the token's SHA-256 in hexadecimal digits; END may be "never"
/// ```
final class Access {
  /// Holder of the agent's own token.
  static final String OWNER = "owner";

  /// Begins every granted token, so that a client knows that only HTTPS may carry it.
  static final String GRANTED = "access-";

  /// Each wrong token is compared with all of them.
  private static final int GRANTS_MAX = 1_000;

  private static final String ABOUT = "access/";
  private static final String NEVER = "never";
  private static final String SCHEME = "Bearer ";

  /// A client on this machine without a token.
  static final Holder NEIGHBOUR = new Holder("a client without a token", Role.READ);

  /// The user of a token.
  record Holder(String name, Role role) {}

  /// @param hash of the token, as text
  /// @param ends null for a token that does not expire
  record Grant(String name, Role role, String hash, @Nullable Instant ends) {
    Grant {
      MemberName.require("a holder's name", name);
      if (name.equals(OWNER)) {
        throw new IllegalArgumentException(
            OWNER + " stands for the agent's own token: choose another name");
      }
    }

    /// @return null for one that a later version has written
    static @Nullable Grant parse(String name, byte[] value) {
      String[] parts = new String(value, StandardCharsets.UTF_8).split(" ", -1);
      try {
        return parts.length == 3
            ? new Grant(
                name,
                Role.parse(parts[0]),
                parts[1],
                parts[2].equals(NEVER) ? null : Instant.parse(parts[2]))
            : null;
      } catch (IllegalArgumentException | DateTimeException _) {
        return null;
      }
    }

    byte[] value() {
      String end = ends == null ? NEVER : ends.toString();
      return (role + " " + hash + " " + end).getBytes(StandardCharsets.UTF_8);
    }

    boolean hasEnded() {
      return ends != null && ends.isBefore(Instant.now());
    }
  }

  private final Node node;
  private final String own;
  private final boolean secured;

  /// @param own the agent's own token
  Access(Node node, String own) {
    this.node = node;
    this.own = own;
    this.secured = node.credentials().isPresent();
  }

  /// Finds the holder of a request's token.
  ///
  /// @throws RequestRefused when its token opens nothing
  Holder holder(Request request) throws RequestRefused {
    requirePrivate(request);
    String authorization = request.header("Authorization");
    if (authorization != null && authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      String token = authorization.substring(SCHEME.length()).strip();
      if (isSame(token, own)) {
        return new Holder(OWNER, Role.ADMINISTER);
      }
      String hash = hash(token);
      for (Grant grant : secured ? grants() : List.<Grant>of()) {
        if (isSame(hash, grant.hash())) {
          return holder(grant);
        }
      }
    }
    throw new RequestRefused(
        401, "the token is missing or wrong: it is in the file token of the data directory");
  }

  void requirePrivate(Request request) throws RequestRefused {
    if (secured && !request.isPrivate()) {
      throw new RequestRefused(
          400, "this agent answers other machines only when they encrypt: use https://");
    }
  }

  private static Holder holder(Grant grant) throws RequestRefused {
    if (grant.hasEnded()) {
      throw new RequestRefused(
          401, "the token of " + grant.name() + " ended at " + grant.ends() + ": get another");
    }
    return new Holder(grant.name(), grant.role());
  }

  /// Takes the same time for every wrong text of a length.
  private static boolean isSame(String text, String expected) {
    return MessageDigest.isEqual(
        text.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
  }

  static String hash(String token) {
    return JoinToken.hash(token.getBytes(StandardCharsets.UTF_8));
  }

  /// All that the cluster has granted, by name.
  List<Grant> grants() throws RequestRefused {
    requireSecured();
    List<Grant> grants = new ArrayList<>();
    Routes.await(node.ask(new SecretSharing.Read()))
        .all(ABOUT)
        .forEach(
            (name, value) -> {
              Grant grant = Grant.parse(name, value);
              if (grant != null) {
                grants.add(grant);
              }
            });
    return grants;
  }

  /// Grants what the holder has from now on, in place of what it had.
  void add(Grant grant) throws RequestRefused {
    List<Grant> others =
        grants().stream().filter(each -> !each.name().equals(grant.name())).toList();
    SortedMap<String, byte[]> changes = new TreeMap<>();
    if (others.size() >= GRANTS_MAX) {
      // Until now they stayed, so that their holders learn why they are refused.
      others.stream()
          .filter(Grant::hasEnded)
          .forEach(each -> changes.put(ABOUT + each.name(), new byte[0]));
    }
    if (others.size() - changes.size() >= GRANTS_MAX) {
      throw new RequestRefused(
          409, GRANTS_MAX + " names have access, which is the most: revoke some");
    }
    changes.put(ABOUT + grant.name(), grant.value());
    change(changes);
  }

  void remove(String name) throws RequestRefused {
    if (grants().stream().noneMatch(each -> each.name().equals(name))) {
      throw new RequestRefused(404, "no access was granted to \"" + Routes.cut(name) + "\"");
    }
    change(new TreeMap<>(Map.of(ABOUT + name, new byte[0])));
  }

  private void change(SortedMap<String, byte[]> changes) throws RequestRefused {
    String refusal = Routes.await(node.ask(new SecretSharing.Change(changes)));
    if (!refusal.isEmpty()) {
      throw new RequestRefused(409, refusal);
    }
    try {
      node.security().awaitSaved();
    } catch (NodeFailed e) {
      throw new RequestRefused(500, String.valueOf(e.getMessage()));
    }
  }

  private void requireSecured() throws RequestRefused {
    if (!secured) {
      throw new RequestRefused(
          409,
          "the cluster has no credentials, so it has no tokens but those of its agents: start it"
              + " with certificates, see docs/security.md");
    }
  }
}
