package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.secrets.Protection;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Security;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Routes about the keys and certificates of the cluster.
final class SecurityRoutes {
  private static final Duration TOKEN_MAX = Duration.ofDays(365);

  private final Node node;

  /// What is asked of the node, and fails in one sentence.
  @FunctionalInterface
  private interface Asked<T> {
    T of(Security security) throws NodeFailed;
  }

  /// What is done with one key.
  @FunctionalInterface
  private interface KeyChange {
    void make(Security security, int key) throws NodeFailed;
  }

  SecurityRoutes(Node node, Routes routes) {
    this.node = node;
    List<String> number = List.of("number");
    routes.get("/v1/keys", List.of(), _ -> json(keys()));
    routes
        .post("/v1/keys", List.of(), _ -> json(keyed(ask(Security::installKey))))
        .needs(Role.ADMINISTER);
    routes.post("/v1/keys/use", number, change(Security::useKey)).needs(Role.ADMINISTER);
    routes.delete("/v1/keys", number, change(Security::removeKey)).needs(Role.ADMINISTER);
    routes.get("/v1/certificates", List.of(), _ -> json(certificates()));
    routes.post("/v1/certificates/renew", List.of(), _ -> ask(this::renew)).needs(Role.ADMINISTER);
    routes
        .post(
            "/v1/certificates/revoke",
            List.of("certificate", "unseen"),
            request -> json(revoke(request)))
        .needs(Role.ADMINISTER);
    routes
        .post("/v1/certificates/admit", List.of("name", "serial"), this::admit)
        .needs(Role.ADMINISTER);
    routes
        .post("/v1/certificates/authority", List.of(), _ -> ask(this::replaceAuthority))
        .needs(Role.ADMINISTER);
    routes.post("/v1/tokens", List.of("expires"), this::token).needs(Role.ADMINISTER);
    routes.post("/v1/protection", List.of("level"), this::protect).needs(Role.ADMINISTER);
  }

  private <T> T ask(Asked<T> asked) throws RequestRefused {
    try {
      return asked.of(node.security());
    } catch (NodeFailed | IllegalStateException e) {
      throw new RequestRefused(409, String.valueOf(e.getMessage()));
    }
  }

  private static JsonObject keyed(int number) {
    return new JsonObject().with("number", number);
  }

  private Routes.Handler change(KeyChange change) {
    return request -> {
      String refusal = "number must be the number of a key";
      int key = (int) request.number("number", 0, Integer.MAX_VALUE, refusal);
      return ask(
          security -> {
            change.make(security, key);
            return json(keyed(key));
          });
    };
  }

  private JsonObject keys() throws RequestRefused {
    return new JsonObject()
        .withEach(
            "keys",
            ask(Security::keys),
            key ->
                keyed(key.number())
                    .with("used", key.used())
                    .with("members", key.holders())
                    .with("missing", key.missing()));
  }

  private JsonObject certificates() throws RequestRefused {
    return new JsonObject()
        .withEach(
            "certificates",
            ask(Security::certificates),
            each ->
                new JsonObject()
                    .with("member", each.member())
                    .with("serial", each.serial())
                    .with("ends", each.ends().toString())
                    .with("issues", each.issues())
                    .with("revoked", each.revoked()));
  }

  private Answer renew(Security security) throws NodeFailed {
    security.renew();
    return json(new JsonObject().with("renewed", node.name()));
  }

  private JsonObject revoke(Request request) throws RequestRefused {
    String meant = request.text("certificate");
    String unseen = request.textOr("unseen", "false");
    if (!unseen.equals("true") && !unseen.equals("false")) {
      throw new RequestRefused(400, "unseen must be true or false");
    }
    List<String> serials =
        ask(
            security ->
                unseen.equals("true") ? security.revokeName(meant) : security.revoke(meant));
    return new JsonObject().with("revoked", serials);
  }

  private Answer admit(Request request) throws RequestRefused {
    String name = request.text("name");
    String serial = request.textOrNull("serial");
    return ask(
        security -> {
          if (serial == null) {
            security.admit(name);
          } else {
            security.admit(name, serial);
          }
          return json(new JsonObject().with("admitted", name));
        });
  }

  private Answer replaceAuthority(Security security) throws NodeFailed {
    List<String> renewed = security.replaceAuthority();
    return json(new JsonObject().with("issuer", node.name()).with("renewed", renewed));
  }

  /// `expires` is in milliseconds.
  private Answer token(Request request) throws RequestRefused {
    String refusal = "expires must be a number of milliseconds, at most a year";
    Duration valid = Duration.ofMillis(request.number("expires", 1, TOKEN_MAX.toMillis(), refusal));
    return json(new JsonObject().with("token", ask(security -> security.createToken(valid))));
  }

  private Answer protect(Request request) throws RequestRefused {
    String text = request.text("level");
    try {
      Protection level = Protection.valueOf(text.toUpperCase(Locale.ROOT));
      return ask(
          _ -> {
            node.protect(level);
            return json(new JsonObject().with("level", level.toString()));
          });
    } catch (IllegalArgumentException _) {
      throw new RequestRefused(
          400, "a level is prepared, sending or complete, not \"" + text + "\"");
    }
  }
}
