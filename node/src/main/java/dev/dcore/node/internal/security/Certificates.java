package dev.dcore.node.internal.security;

import dev.dcore.io.internal.security.JoinToken;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.membership.former.Fate;
import dev.dcore.kernel.internal.protocols.secrets.Announced;
import dev.dcore.kernel.internal.protocols.secrets.Revocations;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Security;
import dev.dcore.node.Security.Certificate;
import dev.dcore.node.internal.base.Remedies;
import dev.dcore.node.internal.context.NodeContext;
import java.math.BigInteger;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lists and revokes members' certificates, and readmits revoked names. Each member announces its
/// certificate in the cluster's [SharedSecrets]. The public methods are documented in
/// [dev.dcore.node.Security].
public final class Certificates {

  static final String NO_ISSUER = "no live member holds the CA key: " + Remedies.NO_ISSUER;

  /// Maximum number of former members whose certificates stay listed. Without a limit, short-lived
  /// members would grow the list forever. The certificates that expire first are dropped.
  private static final int FORMER_MEMBERS_MAX = 1_000;

  /// How many former holders of the CA key stay listed beyond [#FORMER_MEMBERS_MAX], so that
  /// short-lived members do not hide where the key has been.
  private static final int OLDER_ISSUERS_MAX = 100;

  private static final int STAMP_BYTES = 4;
  private static final int HEXADECIMAL = 16;
  private static final Logger LOG = LoggerFactory.getLogger(Security.class);

  private final NodeContext context;
  private final SharedSecrets secrets;

  Certificates(NodeContext context, SharedSecrets secrets) {
    this.context = context;
    this.secrets = secrets;
  }

  public List<Certificate> list() throws NodeFailed {
    Secrets currentSecrets = secrets.read();
    Revocations revocations = new Revocations(currentSecrets);
    List<Certificate> certificates = new ArrayList<>();
    for (Announced each : Announced.in(currentSecrets)) {
      try {
        Instant expiry = Instant.parse(each.expiry());
        certificates.add(
            new Certificate(
                each.member(),
                each.id(),
                each.serial(),
                expiry,
                each.issues(),
                revocations.covers(each)));
      } catch (DateTimeParseException _) {
        LOG.warn("The certificate that {} announced cannot be parsed", each.member());
      }
    }
    return certificates;
  }

  public List<String> revoke(String memberOrSerial) throws NodeFailed {
    List<Announced> certificates = Announced.in(secrets.read());
    if (certificates.stream().anyMatch(each -> each.member().equals(memberOrSerial))
        || context.members().stream().anyMatch(each -> each.name().equals(memberOrSerial))) {
      return revokeName(memberOrSerial);
    }
    String serial = serial(memberOrSerial);
    List<Announced> targets =
        certificates.stream().filter(each -> each.serial().equals(serial)).toList();
    if (targets.isEmpty()) {
      throw new NodeFailed(
          "no member \""
              + memberOrSerial
              + "\" has announced a certificate: if the name is right, revoke it with --unseen");
    }
    return revoke(targets, new TreeMap<>());
  }

  public List<String> revokeName(String name) throws NodeFailed {
    requireName(name);
    List<Announced> certificates = Announced.in(secrets.read());
    List<Announced> targets =
        certificates.stream().filter(each -> each.member().equals(name)).toList();
    String now = now();
    // The random stamp distinguishes this revocation from earlier revocations of the same name.
    String stamp = JoinToken.random(STAMP_BYTES);
    SortedMap<String, byte[]> changes = Revocations.ofName(name, stamp);
    for (Announced each : targets) {
      requireUnshared(each, certificates);
      changes.putAll(Revocations.ofName(each.subject(), stamp));
      changes.putAll(Revocations.ofNode(each.id(), now));
    }
    // Also revoke the member's current node id. It differs from the id in the announced certificate
    // if the member's data directory was replaced after the announcement.
    context.members().stream()
        .filter(each -> each.name().equals(name))
        .forEach(each -> changes.putAll(Revocations.ofNode(each.id().toString(), now)));
    return revoke(targets, changes);
  }

  private List<String> revoke(List<Announced> targets, SortedMap<String, byte[]> changes)
      throws NodeFailed {
    targets.forEach(each -> changes.put(Secrets.REVOKED + each.serial(), Bytes.utf8(each.id())));
    // Invalidate all join tokens, or the revoked machine could rejoin with one.
    changes.putAll(joinTokenDeletions());
    secrets.change(changes);
    return targets.stream().map(Announced::serial).toList();
  }

  /// Fails if the revocation would also lock out a live member with the same certificate or
  /// subject.
  private void requireUnshared(Announced revoked, List<Announced> certificates) throws NodeFailed {
    Set<String> others = new TreeSet<>();
    context.members().stream()
        .filter(member -> member.state().participates() && !member.name().equals(revoked.member()))
        .forEach(member -> others.add(member.name()));
    List<String> sharing =
        certificates.stream()
            .filter(
                each ->
                    each.subject().equals(revoked.subject())
                        || each.serial().equals(revoked.serial()))
            .map(Announced::member)
            .filter(others::contains)
            .toList();
    if (!sharing.isEmpty()) {
      throw new NodeFailed(
          revoked.member()
              + " shares the name in its certificate with "
              + String.join(", ", sharing)
              + ", which would be locked out too: first give them certificates with their own"
              + " names. If only the name is shared, `dcore certs revoke "
              + revoked.serial()
              + "` revokes the current certificate, but not its renewals");
    }
  }

  public void admit(String name) throws NodeFailed {
    // Without a serial number, only certificates issued from now on are accepted.
    admitWith(name, "");
  }

  public void admit(String name, String serial) throws NodeFailed {
    String number = serial(serial);
    if (number.isEmpty()) {
      throw new NodeFailed(
          "a certificate's serial number must be hexadecimal, not \"" + serial + "\"");
    }
    if (secrets.read().get(Secrets.REVOKED + number) != null) {
      throw new NodeFailed("the certificate " + number + " is permanently revoked: get a new one");
    }
    admitWith(name, number);
  }

  private void admitWith(String name, String serial) throws NodeFailed {
    SortedMap<String, byte[]> changes = admission(name, serial, secrets.read());
    if (changes.isEmpty()) {
      throw new NodeFailed(
          "the name \"" + name + "\" is not revoked, so it can join with any valid certificate");
    }
    secrets.change(changes);
  }

  /// Returns the changes to the shared secrets that readmit a name. There are none if the name is
  /// not revoked.
  SortedMap<String, byte[]> admission(String name, String serial, Secrets currentSecrets) {
    Revocations revocations = new Revocations(currentSecrets);
    SortedMap<String, byte[]> changes = revocations.admission(name, now(), serial);
    Announced.in(currentSecrets).stream()
        .filter(each -> each.member().equals(name))
        .forEach(each -> changes.putAll(revocations.admission(each.subject(), now(), serial)));
    return changes;
  }

  /// Converts a serial number from openssl's format to that of [Certificate#serial]. Returns empty
  /// if the text is invalid.
  private static String serial(String input) {
    String digits = input.replaceFirst("^serial=", "").replace(":", "");
    return digits.matches("[0-9a-fA-F]{1,100}")
        ? new BigInteger(digits, HEXADECIMAL).toString(HEXADECIMAL)
        : "";
  }

  private static void requireName(String name) throws NodeFailed {
    try {
      MemberName.require("a member's name", name);
    } catch (IllegalArgumentException e) {
      throw new NodeFailed(String.valueOf(e.getMessage()), e);
    }
  }

  private String now() {
    return context.scheduler().now().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /// The live members that have the authority's key, which may include this node.
  List<String> issuers() throws NodeFailed {
    Set<String> liveMemberIds = liveMemberIds();
    return list().stream()
        .filter(each -> each.issues() && !each.revoked() && liveMemberIds.contains(each.id()))
        .map(Certificate::member)
        .toList();
  }

  /// Returns the ids of the members that are not dead and have not left.
  Set<String> liveMemberIds() {
    return context.members().stream()
        .filter(each -> each.state().participates())
        .map(each -> each.id().toString())
        .collect(Collectors.toSet());
  }

  void endJoinTokens() throws NodeFailed {
    secrets.change(joinTokenDeletions());
  }

  private SortedMap<String, byte[]> joinTokenDeletions() throws NodeFailed {
    SortedMap<String, byte[]> changes = new TreeMap<>();
    secrets
        .read()
        .all(JoinToken.ABOUT)
        .keySet()
        .forEach(id -> changes.put(JoinToken.ABOUT + id, SharedSecrets.NONE));
    return changes;
  }

  /// Removes the certificates of former members that are surplus or written off. Only the live
  /// member with the lowest id does this.
  void forgetFormerMembers() throws NodeFailed {
    List<Member> members = context.members();
    NodeId self = members.getFirst().id();
    if (members.stream().noneMatch(each -> each.alive() && each.id().compareTo(self) < 0)) {
      Set<String> names = members.stream().map(Member::name).collect(Collectors.toSet());
      SortedMap<String, byte[]> changes = new TreeMap<>();
      Stream.concat(surplus(list(), names, liveNames(members)).stream(), writtenOff(names).stream())
          .forEach(name -> changes.put(Secrets.CERTIFICATE + name, SharedSecrets.NONE));
      if (!changes.isEmpty()) {
        secrets.change(changes);
      }
    }
  }

  private static Set<String> liveNames(List<Member> members) {
    return members.stream()
        .filter(each -> each.state().participates())
        .map(Member::name)
        .collect(Collectors.toSet());
  }

  /// Returns the written-off members that are no longer listed. A certificate with another subject
  /// stays, because only its entry lets the revocation of the member's name cover it.
  private List<String> writtenOff(Set<String> listed) throws NodeFailed {
    Secrets current = secrets.read();
    Revocations revocations = new Revocations(current);
    Set<String> former =
        Announced.in(current).stream()
            .filter(each -> each.subject().equals(each.member()) && !revocations.covers(each))
            .map(Announced::member)
            .filter(name -> !listed.contains(name))
            .collect(Collectors.toCollection(TreeSet::new));
    try {
      Map<String, Fate> fates =
          former.isEmpty() ? Map.of() : context.ask(new Fate.Ask(former)).join();
      return fates.entrySet().stream()
          .filter(each -> each.getValue().kind() == Fate.Kind.WRITTEN_OFF)
          .map(Map.Entry::getKey)
          .toList();
    } catch (CompletionException e) {
      throw new NodeFailed("the node is stopping or overloaded", e);
    }
  }

  /// Applies the limit separately to reaped members, and to those that are gone but still listed.
  /// The latter would fill the secrets if a large cluster were replaced several times a day.
  static List<String> surplus(List<Certificate> all, Set<String> listed, Set<String> live) {
    List<Certificate> ofListed = all.stream().filter(it -> listed.contains(it.member())).toList();
    return Stream.concat(surplus(all, listed).stream(), surplus(ofListed, live).stream()).toList();
  }

  /// Returns the former members to drop in order to stay within [#FORMER_MEMBERS_MAX]. Revoked
  /// members are never dropped.
  static List<String> surplus(List<Certificate> certificates, Set<String> members) {
    List<Certificate> older =
        certificates.stream()
            .filter(each -> !members.contains(each.member()) && !each.revoked())
            .sorted(Comparator.comparing(Certificate::ends).reversed())
            .skip(FORMER_MEMBERS_MAX)
            .toList();
    return Stream.concat(
            older.stream().filter(each -> !each.issues()),
            older.stream().filter(Certificate::issues).skip(OLDER_ISSUERS_MAX))
        .map(Certificate::member)
        .toList();
  }
}
