package dev.dcore.node.internal.security;

import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.store.access.AccessMachine.Premise;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.ProofApi;
import dev.dcore.node.internal.base.Tokens;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.security.CredentialExpiries.Expiry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// This agent's copy of the cluster's access grants. It maps a token, password or client
/// certificate to a [Pass] (the caller's identity and rights), and withdraws the pass when its
/// grant changes. Thread-safe; no lookup blocks.
///
/// The grants are stored in the shared [Secrets], out of reach of the key-value API:
///
/// ```text
/// access/NAME         a Grant
/// access/NAME/named   a marker: client certificates for NAME have only the granted rights
/// ```
///
/// The marker is written when access for a name is granted or revoked. A stored grant of a whole
/// role may lack it. [Secrets#binds] still knows a name after its marker was folded.
///
/// A grant can be derived from another grant, its *source*, for example to give a dashboard access.
/// A derived grant is valid only as long as its source is, and its pass carries the source's name.
public final class Passes {
  /// The prefix of the grants' entries in the secrets.
  static final String ENTRY_PREFIX = "access/";

  static final String MARKER_SUFFIX = "/named";

  /// A valid grant and its pass.
  ///
  /// @param premises the versions of the grant and of its source. They are sent with each store
  ///   call, and the store rejects the call if either version is outdated
  private record ActiveGrant(Grant grant, List<Premise> premises, Pass pass) {}

  /// A snapshot of all valid grants.
  ///
  /// @param byTokenId the grants by [ProofApi#tokenId]
  /// @param secrets the secrets that the grants were read from
  private record Snapshot(
      SortedMap<String, ActiveGrant> byName, Map<String, ActiveGrant> byTokenId, Secrets secrets) {}

  private final NodeContext context;
  private final boolean storeChecksVersions;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();

  /// The current grants, or null until the secrets have been loaded. Only the node's event loop
  /// writes this field.
  private volatile @Nullable Snapshot snapshot;

  /// Creates an instance that knows no grants yet.
  ///
  /// @param storeChecksVersions whether the node's store can refuse calls that rely on an outdated
  ///   version of a grant
  Passes(NodeContext context, boolean storeChecksVersions) {
    this.context = context;
    this.storeChecksVersions = storeChecksVersions;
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

  /// Returns a future that completes when the grants are loaded, shortly after the node starts.
  /// Until then, lookups grant no rights.
  public CompletableFuture<?> ready() {
    return ready.copy();
  }

  /// Returns the pass that belongs to a token. The pass may have [expired][Pass#isValid].
  public Optional<Pass> ofToken(String token) {
    return find(ProofApi.tokenId(Tokens.hash(token))).map(ActiveGrant::pass);
  }

  /// Returns the hash of the token with this id, if it has a pass.
  Optional<String> hashOf(String tokenId) {
    return find(tokenId).map(active -> active.grant.hash());
  }

  private Optional<ActiveGrant> find(String tokenId) {
    Snapshot current = snapshot;
    // This lookup need not take constant time. A timing attack could learn only an id, which does
    // not reveal the token.
    return Optional.ofNullable(current == null ? null : current.byTokenId.get(tokenId));
  }

  /// As [#ofToken], for an API that takes a name and a password. The token is the password.
  public Optional<Pass> ofPassword(String name, String password) {
    return ofToken(password).filter(pass -> pass.name().equals(name));
  }

  /// Returns whether a password has the form of a granted token, valid or not.
  public static boolean resemblesToken(String password) {
    return password.strip().startsWith(Tokens.GRANTED);
  }

  /// Returns the pass for a client certificate, if access for its name has ever been granted or
  /// revoked. A revoked name gets a pass without rights, so that it cannot fall back to the default
  /// rights of certificates.
  ///
  /// For any other name, the result is empty, and the caller may create a pass with the default
  /// rights. That pass must become invalid if access is later granted or revoked. The caller must
  /// therefore attach the condition from [#unnamed] to it, and withdraw it from an [#onChange]
  /// listener.
  public Optional<Pass> ofCertificate(String commonName) {
    Snapshot current = snapshot;
    if (current != null && !current.secrets.binds(commonName)) {
      return Optional.empty();
    }
    ActiveGrant active = current == null ? null : current.byName.get(commonName);
    return Optional.of(
        active == null ? new Pass(commonName, null, Rights.NONE, List.of(), null) : active.pass);
  }

  /// Returns a condition that the store can check. It holds as long as access for this name has
  /// never been granted or revoked.
  public static Premise unnamed(String commonName) {
    return new Premise(ENTRY_PREFIX + commonName + MARKER_SUFFIX, 0);
  }

  /// Registers an action that runs whenever the grants may have changed. The action does not run on
  /// the event loop.
  public Subscription onChange(Runnable action) {
    listeners.add(action);
    return () -> listeners.remove(action);
  }

  /// Returns all valid grants, sorted by name.
  List<Grant> grants() {
    return activeGrants().map(ActiveGrant::grant).toList();
  }

  /// Returns the validity of the tokens that expire. A grant's version is the time of its creation.
  /// If a stored version is a counter instead, the token appears to have a long lifetime.
  Stream<Expiry> expiries() {
    return activeGrants()
        .filter(active -> !active.grant.isForDashboard())
        .flatMap(
            active -> {
              Instant begins = Instant.ofEpochMilli(active.premises.getLast().version());
              return Stream.ofNullable(active.grant.ends())
                  .map(ends -> new Expiry("token", active.grant.name(), begins, ends));
            });
  }

  private Stream<ActiveGrant> activeGrants() {
    Snapshot current = snapshot;
    return current == null ? Stream.empty() : current.byName.values().stream();
  }

  /// Finds the grant behind a pass; empty for the agent's own pass, and for a withdrawn one.
  Optional<Grant> grantOf(Pass pass) {
    return activeGrants()
        .filter(active -> active.pass.equals(pass))
        .map(ActiveGrant::grant)
        .findFirst();
  }

  /// Reads all stored grants, including the derived ones whose source is gone. Sources come first.
  static List<Grant> storedIn(Secrets secrets) {
    return secrets.all(ENTRY_PREFIX).entrySet().stream()
        .filter(entry -> !entry.getKey().endsWith(MARKER_SUFFIX))
        .flatMap(entry -> Stream.ofNullable(Grant.parse(entry.getKey(), entry.getValue())))
        .sorted(Comparator.comparing(grant -> grant.source() != null))
        .toList();
  }

  private void onSecrets(Secrets secrets) {
    Snapshot previous = snapshot;
    SortedMap<String, ActiveGrant> old = previous == null ? new TreeMap<>() : previous.byName;
    SortedMap<String, ActiveGrant> byName = new TreeMap<>();
    Map<String, ActiveGrant> byTokenId = new HashMap<>();
    for (Grant grant : storedIn(secrets)) {
      String parent = grant.source();
      ActiveGrant source = parent == null ? null : byTokenId.get(ProofApi.tokenId(parent));
      if (parent == null || source != null) {
        ActiveGrant active =
            activate(
                grant, secrets.version(ENTRY_PREFIX + grant.name()), source, old.get(grant.name()));
        byName.put(grant.name(), active);
        byTokenId.put(ProofApi.tokenId(grant.hash()), active);
      }
    }
    snapshot = new Snapshot(byName, byTokenId, secrets);
    old.forEach(
        (name, active) -> {
          if (!active.equals(byName.get(name))) {
            active.pass.withdraw(context.scheduler());
          }
        });
    listeners.forEach(context.scheduler()::execute);
  }

  /// Creates the pass for a grant, or reuses the previous one if nothing has changed.
  private ActiveGrant activate(
      Grant grant, long version, @Nullable ActiveGrant source, @Nullable ActiveGrant previous) {
    List<Premise> premises = new ArrayList<>(source == null ? List.of() : source.premises);
    premises.add(new Premise(ENTRY_PREFIX + grant.name(), version));
    if (previous != null && previous.premises.equals(premises) && previous.grant.equals(grant)) {
      return previous;
    }
    String holder = source == null ? grant.name() : source.grant.name();
    return new ActiveGrant(
        grant,
        premises,
        new Pass(
            holder,
            grant.role(),
            grant.rights(),
            storeChecksVersions ? premises : List.of(),
            grant.ends()));
  }
}
