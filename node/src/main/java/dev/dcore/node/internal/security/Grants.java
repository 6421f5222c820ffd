package dev.dcore.node.internal.security;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.audit.Actor;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.StoreFeature;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Grants and revokes access. A *grant* gives a named user or program a token and a set of rights.
/// Each change is written to two places:
///
/// 1. The grant goes into the cluster's [SharedSecrets], against which agents authenticate callers
///    (see [Passes]).
/// 2. The grant's version goes into the store's [AccessMachine], so that the store rejects the old
///    token even through an agent that has not received the change.
///
/// A change is fully validated before anything is written.
final class Grants {
  /// The maximum number of grants. The shared secrets have room for this many, if each grant lists
  /// only a few key prefixes.
  private static final int GRANTS_MAX = 1_000;

  /// Maximum number of dashboard tokens derived from one grant. Callers of any role can create such
  /// tokens, and must not be able to exhaust [#GRANTS_MAX].
  private static final int DERIVED_MAX = 16;

  /// The value of the marker entry that limits a name's client certificates to its grant.
  private static final byte[] MARK = {'1'};

  /// Timeout for recording a change in the store. It is longer than a leader election, and shorter
  /// than the HTTP client's timeout.
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);

  /// Timeout of [#confirmCaller]. Together with [#STORE_TIMEOUT], it must stay below the HTTP
  /// client's timeout.
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(2);

  /// The identity under which changes are recorded in the store. The caller's identity cannot be
  /// used: it becomes invalid midway when administrators replace their own token.
  private static final Pass AGENT = Pass.lasting(Actor.OWNER, Role.ADMINISTER);

  private final NodeContext context;
  private final StoreFeature store;
  private final Passes passes;
  private final MarkFolding folding;
  private final @Nullable SharedSecrets secrets;

  /// Creates the grant manager of one node.
  ///
  /// @param secrets the cluster's shared secrets, or null if the node has no credentials
  Grants(NodeContext context, StoreFeature store, Passes passes, @Nullable SharedSecrets secrets) {
    this.context = context;
    this.store = store;
    this.passes = passes;
    this.folding = new MarkFolding(context, store);
    this.secrets = secrets;
  }

  /// Returns all of the cluster's grants, sorted by name.
  List<Grant> list() throws RequestRefused {
    var _ = requireSecured();
    var _ = await(passes.ready());
    return passes.grants();
  }

  /// Expired grants do not count, because they make room for new ones.
  Occupancy occupancy() {
    Instant now = context.scheduler().now();
    long valid = passes.grants().stream().filter(each -> !each.hasExpired(now)).count();
    return new Occupancy("grants", valid, GRANTS_MAX);
  }

  /// Stores a grant, replacing the holder's previous one.
  void add(Grant grant) throws RequestRefused {
    List<Grant> others = list().stream().filter(each -> !each.name().equals(grant.name())).toList();
    SortedMap<String, byte[]> changes = removalsToMakeRoom(others);
    if (grant.hasRightsByName()) {
      requireFits(grant, others);
      requireUpgraded();
    }
    replace(grant.name(), grant, changes);
    var _ = folding.foldIfDue();
  }

  /// Adds a grant for the dashboard. It is derived from the current caller's grant, and ends when
  /// that grant does. Unlike other changes, this one does not wait for the store or the disk,
  /// because it replaces at most an older dashboard token.
  ///
  /// @return the grant as it was stored
  Grant derive(Grant requested) throws RequestRefused {
    List<Grant> grants = list();
    Grant parent = passes.grantOf(Pass.current()).orElse(null);
    if (parent == null && !Pass.current().name().equals(Actor.OWNER)) {
      throw new RequestRefused(403, AccessMachine.WITHDRAWN);
    }
    if (parent != null && parent.source() != null) {
      throw new RequestRefused(403, "a dashboard's token cannot create another token");
    }
    Secrets stored = read();
    String name = requested.name();
    Grant grant =
        parent == null
            ? requested
            : requested.derivedFrom(parent, reusedName(parent, grants, stored).orElse(name));
    SortedMap<String, byte[]> changes = removalsToMakeRoom(grants);
    Instant now = context.scheduler().now();
    Passes.storedIn(stored).stream()
        .filter(each -> each.isForDashboard() && each.hasExpired(now))
        .forEach(each -> changes.put(Passes.ENTRY_PREFIX + each.name(), SharedSecrets.NONE));
    changes.put(Passes.ENTRY_PREFIX + grant.name(), grant.value());
    change(changes);
    return grant;
  }

  /// Returns the name of the oldest grant derived from `parent`, if `parent` has reached
  /// [#DERIVED_MAX]. The new grant overwrites that entry, because deleting it would leave a
  /// tombstone.
  private static Optional<String> reusedName(Grant parent, List<Grant> grants, Secrets stored) {
    List<String> derivedNames =
        grants.stream()
            .filter(each -> parent.hash().equals(each.source()))
            .map(Grant::name)
            .toList();
    return derivedNames.size() < DERIVED_MAX
        ? Optional.empty()
        : derivedNames.stream()
            .min(Comparator.comparingLong(name -> stored.version(Passes.ENTRY_PREFIX + name)));
  }

  /// Revokes a name's grant. If recording the revocation in the store fails, the call can be
  /// repeated. The second call completes the revocation, although it reports the name as unknown.
  ///
  /// @return descriptions of any other access that the name still has
  List<String> remove(String name) throws RequestRefused {
    Grant existing =
        list().stream().filter(each -> each.name().equals(name)).findFirst().orElse(null);
    String entry = Passes.ENTRY_PREFIX + name;
    Secrets before = read();
    boolean alreadyRestricted = before.binds(name);
    String notFoundMessage = "no access was granted to \"" + Server.cut(name) + "\"";
    if (name.contains("/") || (before.version(entry) == 0 && !alreadyRestricted)) {
      throw new RequestRefused(
          404,
          notFoundMessage
              + "; to withdraw a client certificate with that name, use dcore certs revoke");
    }
    replace(name, null, new TreeMap<>());
    // If the name had no grant, this call normally revoked nothing, so report the name as unknown.
    // The exception is a stored revocation without a marker. It left the name's client certificates
    // unrestricted, and this call has now restricted them, so it reports success.
    if (existing == null && (alreadyRestricted || Grant.isDashboardName(name))) {
      throw new RequestRefused(404, notFoundMessage);
    }
    return new Leftovers(context, store)
        .of(
            name,
            existing != null && existing.source() == null && existing.role() == Role.ADMINISTER);
  }

  /// Writes or deletes a name's grant. Also invalidates the join tokens created under that name,
  /// and limits the name's client certificates to the new grant.
  ///
  /// @param newGrant the new grant, or null to revoke
  /// @param changes other changes to make at the same time
  private void replace(String name, @Nullable Grant newGrant, SortedMap<String, byte[]> changes)
      throws RequestRefused {
    confirmCaller();
    String entry = Passes.ENTRY_PREFIX + name;
    changes.put(entry, newGrant == null ? SharedSecrets.NONE : newGrant.value());
    changes.putAll(Issuance.joinTokenDeletionsFor(name, read()));
    boolean restrictsCertificates = newGrant != null || !Grant.isDashboardName(name);
    if (restrictsCertificates) {
      changes.put(entry + Passes.MARKER_SUFFIX, MARK);
    }
    change(changes);
    record(entry, restrictsCertificates);
  }

  /// Rejects the current caller if the store knows of a revocation that this agent has missed. If
  /// the store is unavailable, the caller is accepted, because an administrator may need access to
  /// repair the store.
  void confirmCaller() throws RequestRefused {
    // The guard is an encoded query that asks the store whether the caller's grant is still
    // current. A non-empty answer means that it is not. Pass.none() sends it without the caller's
    // identity.
    byte[] guard = Pass.currentGuard();
    if (guard != null) {
      var outdated =
          Pass.none(() -> store.homeReplica().ask(guard, ReadLevel.LINEARIZABLE, CONFIRM_TIMEOUT));
      if (await(outdated.handle((reason, failure) -> failure == null && reason.length > 0))) {
        throw new RequestRefused(403, AccessMachine.WITHDRAWN);
      }
    }
  }

  /// Returns the removals that make room for one more grant.
  private SortedMap<String, byte[]> removalsToMakeRoom(List<Grant> others) throws RequestRefused {
    SortedMap<String, byte[]> removals = new TreeMap<>();
    if (others.size() >= GRANTS_MAX) {
      // Expired grants are kept until space runs out, so that their holders learn why they are
      // refused.
      Instant now = context.scheduler().now();
      others.stream()
          .filter(each -> each.hasExpired(now))
          .forEach(each -> removals.put(Passes.ENTRY_PREFIX + each.name(), SharedSecrets.NONE));
    }
    if (others.size() - removals.size() >= GRANTS_MAX) {
      throw new RequestRefused(
          409,
          ErrorCode.LIMIT_EXCEEDED,
          GRANTS_MAX + " names have access, which is the limit: revoke some");
    }
    return removals;
  }

  private static void requireFits(Grant grant, List<Grant> others) throws RequestRefused {
    if (grant.value().length > Secrets.ENTRY_BYTES_MAX) {
      throw new RequestRefused(
          400,
          ErrorCode.LIMIT_EXCEEDED,
          "a grant can have at most " + Secrets.ENTRY_BYTES_MAX + " bytes: use fewer prefixes");
    }
    // Each name owns a range of lease ids that is derived from its hash, so reject a collision.
    for (Grant other : others) {
      if (Rights.firstLeaseOf(other.name()) == Rights.firstLeaseOf(grant.name())) {
        throw new RequestRefused(
            409, "this name would share its leases with " + other.name() + ": choose another");
      }
    }
  }

  /// Checks that the store can enforce grants for specific prefixes, with a harmless write. It
  /// refuses that write until it has learned the release of every replica.
  private void requireUpgraded() throws RequestRefused {
    try {
      var _ = raiseStoreVersion(Passes.ENTRY_PREFIX, 1);
    } catch (RequestRefused e) {
      throw e.code() == ErrorCode.UNSUPPORTED
          ? new RequestRefused(
              409, e.code(), "rights by name are not available yet: " + e.sentence())
          : e;
    }
  }

  private void change(SortedMap<String, byte[]> changes) throws RequestRefused {
    String refusal = await(context.ask(new SecretSharing.Change(changes)));
    if (!refusal.isEmpty()) {
      if (!await(folding.foldIfDue())) {
        throw new RequestRefused(
            409,
            "former holders fill the space for tokens, which is freed once all members respond:"
                + " start or remove the others, and retry later");
      }
      refusal = await(context.ask(new SecretSharing.Change(changes)));
    }
    if (!refusal.isEmpty()) {
      throw new RequestRefused(409, refusal);
    }
  }

  /// Records a change in the store, and then waits until the secrets are saved locally. The store
  /// comes first so that it learns of a revocation even if this agent's disk is full.
  ///
  /// @param restrictsCertificates whether client certificates with this name lose their default
  ///   rights, and from now on have only the rights of the name's grant
  private void record(String entry, boolean restrictsCertificates) throws RequestRefused {
    try {
      try {
        recordInStore(entry, restrictsCertificates);
      } finally {
        requireSecured().awaitSaved();
      }
    } catch (NodeFailed e) {
      throw new RequestRefused(500, String.valueOf(e.getMessage()));
    }
  }

  /// Records the grant's version in the store. This is needed even for a name that appears to be
  /// new: this agent may have missed an earlier grant, whose token is still in use at other agents.
  private void recordInStore(String entry, boolean restrictsCertificates) throws RequestRefused {
    long written = read().version(entry);
    long recorded;
    try {
      recorded = raiseStoreVersion(entry, written);
      if (restrictsCertificates) {
        var _ = raiseStoreVersion(entry + Passes.MARKER_SUFFIX, 1);
      }
    } catch (RequestRefused e) {
      // Ignore UNSUPPORTED: a store that is not upgraded yet does not check versions.
      if (e.code() != ErrorCode.UNSUPPORTED) {
        throw new RequestRefused(
            500,
            ErrorCode.INDETERMINATE,
            ("agents reachable from %s now reject any old token, but the store has not"
                    + " recorded the change (%s): repeat the command when the store has a majority")
                .formatted(context.name(), e.sentence()));
      }
      return;
    }
    if (recorded > written) {
      // The store has a higher version, so this agent missed an earlier change. Raise this change's
      // version, so that the earlier change cannot override it.
      var _ = await(context.ask(new SecretSharing.Raise(entry, written, recorded)));
    }
  }

  /// Raises the store's version of the secrets entry `subject` to at least `atLeast`, and returns
  /// the resulting version. Returns `atLeast` if there is no shared store.
  private long raiseStoreVersion(String subject, long atLeast) throws RequestRefused {
    if (!store.sharesMachines()) {
      return atLeast;
    }
    byte[] command =
        NamedMachines.request(AccessMachine.NAME, AccessMachine.advance(subject, atLeast));
    Duration timeout = store.homeReplica().timing().outlastingFailover(STORE_TIMEOUT);
    return Bytes.getLong(await(AGENT.call(() -> store.homeReplica().submit(command, timeout))), 0);
  }

  private Secrets read() throws RequestRefused {
    return await(context.ask(new SecretSharing.Read()));
  }

  private SharedSecrets requireSecured() throws RequestRefused {
    if (secrets == null) {
      throw new RequestRefused(
          409,
          "the cluster has no credentials, so only its agents' own tokens work: start it"
              + " with certificates, see docs/operation/security.md");
    }
    return secrets;
  }
}
