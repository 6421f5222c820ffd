package dev.dcore.node.security;

import dev.dcore.io.identity.JoinToken;
import dev.dcore.kernel.access.AccessMachine.Premise;
import dev.dcore.kernel.access.Rights;
import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.secrets.SecretSharing;
import dev.dcore.kernel.secrets.Secrets;
import dev.dcore.node.Subscription;
import dev.dcore.node.base.Tokens;
import dev.dcore.node.context.NodeContext;
import dev.dcore.node.context.Pass;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// This agent's copy of the cluster's grants: finds the [Pass] of a token, a password or a
/// certificate, and withdraws it when its grant changes. Thread-safe; no lookup blocks.
///
/// The grants are entries of the shared [Secrets], which no call to the store can reach:
///
/// ```text
/// access/NAME         a Grant
/// access/NAME/named   NAME has had rights by name, so its certificates have only what is granted
/// ```
public final class Passes {
  static final String ABOUT = "access/";
  static final String NAMED = "/named";

  private record Held(Grant grant, long version, Pass pass) {}

  /// @param named the names with the entry [#NAMED]
  private record Copy(
      SortedMap<String, Held> byName, Map<String, Pass> byHash, Set<String> named) {}

  private final NodeContext context;
  private final boolean guarded;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();

  /// Null until the secrets are known. Only the node's loop writes it.
  private volatile @Nullable Copy copy;

  /// @param guarded whether the node's store can check the versions of rights
  Passes(NodeContext context, boolean guarded) {
    this.context = context;
    this.guarded = guarded;
  }

  void start(boolean secured) {
    if (secured) {
      var _ =
          context
              .ask(new SecretSharing.Follow(this::onSecrets))
              .whenComplete((_, _) -> ready.complete(null));
    } else {
      onSecrets(Secrets.NONE);
      ready.complete(null);
    }
  }

  /// Completes moments after the node has started. Until then, nobody has any right.
  public CompletableFuture<?> ready() {
    return ready.copy();
  }

  /// Finds the holder of a granted token. The pass may have [expired][Pass#isValid].
  public Optional<Pass> ofToken(String token) {
    Copy now = copy;
    // The time that this takes can reveal only a hash, from which no token follows.
    return Optional.ofNullable(now == null ? null : now.byHash.get(hash(token)));
  }

  /// As [#ofToken], for an API that takes a name and a password. The token is the password.
  public Optional<Pass> ofPassword(String name, String password) {
    return ofToken(password).filter(pass -> pass.name().equals(name));
  }

  /// Returns whether a password has the form of a granted token, valid or not.
  public static boolean resemblesToken(String password) {
    return password.strip().startsWith(Tokens.GRANTED);
  }

  /// Finds the holder of a client certificate, if its name has ever had rights by name. After a
  /// revocation the pass allows nothing, so that a certificate never gains rights that way.
  ///
  /// @return empty for any other name; a pass for it needs [#unnamed], and [#onChange] ends it
  public Optional<Pass> ofCertificate(String commonName) {
    Copy now = copy;
    if (now != null && !now.named.contains(commonName)) {
      return Optional.empty();
    }
    Held held = now == null ? null : now.byName.get(commonName);
    return Optional.of(
        held == null ? new Pass(commonName, null, Rights.NONE, List.of(), null) : held.pass);
  }

  /// Returns the premise that a name has never had rights by name.
  public static Premise unnamed(String commonName) {
    return new Premise(ABOUT + commonName + NAMED, 0);
  }

  /// Runs an action, off the loop, after the grants have changed.
  public Subscription onChange(Runnable action) {
    listeners.add(action);
    return () -> listeners.remove(action);
  }

  /// All grants, by name.
  List<Grant> grants() {
    Copy now = copy;
    return now == null ? List.of() : now.byName.values().stream().map(Held::grant).toList();
  }

  static String hash(String token) {
    return JoinToken.hash(Bytes.utf8(token));
  }

  private void onSecrets(Secrets secrets) {
    Copy before = copy;
    SortedMap<String, Held> old = before == null ? new TreeMap<>() : before.byName;
    SortedMap<String, byte[]> entries = secrets.all(ABOUT);
    SortedMap<String, Held> byName = new TreeMap<>();
    Map<String, Pass> byHash = new HashMap<>();
    entries.forEach(
        (name, value) -> {
          Grant grant = Grant.parse(name, value);
          if (grant != null) {
            Held held = held(grant, secrets.version(ABOUT + name), old.get(name));
            byName.put(name, held);
            byHash.put(grant.hash(), held.pass);
          }
        });
    Set<String> named =
        entries.keySet().stream()
            .filter(each -> each.endsWith(NAMED))
            .map(each -> each.substring(0, each.length() - NAMED.length()))
            .collect(Collectors.toSet());
    copy = new Copy(byName, byHash, named);
    old.forEach(
        (name, held) -> {
          if (!held.equals(byName.get(name))) {
            held.pass.withdraw(context.scheduler());
          }
        });
    if (before == null || !byName.equals(old) || !named.equals(before.named)) {
      listeners.forEach(context.scheduler()::execute);
    }
  }

  private Held held(Grant grant, long version, @Nullable Held before) {
    if (before != null && before.version == version && before.grant.equals(grant)) {
      return before;
    }
    List<Premise> premises =
        guarded ? List.of(new Premise(ABOUT + grant.name(), version)) : List.of();
    return new Held(
        grant,
        version,
        new Pass(grant.name(), grant.role(), grant.rights(), premises, grant.ends()));
  }
}
