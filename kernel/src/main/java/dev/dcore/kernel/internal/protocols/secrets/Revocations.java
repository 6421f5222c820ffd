package dev.dcore.kernel.internal.protocols.secrets;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.access.FormerHolders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides which certificates and names a cluster refuses, from these entries of its [Secrets].
/// Immutable.
///
/// - `revoked/SERIAL` revokes one certificate. The value is the id of the certificate's node.
/// - `revoked/ID` holds a time. It revokes that node's certificates issued before that time.
/// - `revoked/member/ID` holds the same id. The node's datagrams are refused until it announces a
///   certificate that is not revoked.
/// - `revoked/name/NAME/STAMP` holds `revoked` if every certificate for the name is refused. Once
///   the name is admitted again, it holds `admitted TIME [SERIAL]`. Then only certificates issued
///   before TIME are refused, except the one with that SERIAL.
///
/// STAMP is random, so each revocation of a name has its own entry. Readmitting a name overwrites
/// only the entries that the admitting node has seen, so it never undoes a concurrent revocation.
/// Times are ISO 8601 in whole seconds, and are compared as text.
public final class Revocations {
  private static final String NAME = "name/";
  private static final String MEMBER = "member/";
  private static final String REVOKED = "revoked";
  private static final String ADMITTED = "admitted";

  /// The entries whose names start with `revoked/`, keyed by the rest of the name.
  private final SortedMap<String, String> entries = new TreeMap<>();

  private final List<Announced> announced;

  /// The revoked names. A certificate's subject may differ from its member's name, so this also
  /// includes each subject that is used only by revoked members.
  private final SortedSet<String> names = new TreeSet<>();

  public Revocations(Secrets secrets) {
    SortedMap<String, byte[]> stored = secrets.all(Secrets.REVOKED);
    stored.keySet().removeIf(name -> FormerHolders.isBlock(Secrets.REVOKED + name));
    stored.forEach((name, value) -> entries.put(name, new String(value, StandardCharsets.UTF_8)));
    // Announcements only extend revocations, and a large cluster has many to parse.
    announced = entries.isEmpty() ? List.of() : Announced.in(secrets);
    entries.forEach(
        (entry, value) -> {
          if (!nameOf(entry).isEmpty() && !value.startsWith(ADMITTED)) {
            names.add(nameOf(entry));
          }
        });
    SortedSet<String> subjects = new TreeSet<>();
    announced.stream().filter(this::isOfRevokedName).forEach(each -> subjects.add(each.subject()));
    announced.stream()
        .filter(each -> !isOfRevokedName(each))
        .forEach(each -> subjects.remove(each.subject()));
    names.addAll(subjects);
  }

  /// Extracts NAME from an entry `name/NAME/STAMP`. Returns an empty string for other entries.
  private static String nameOf(String entry) {
    int stamp = entry.lastIndexOf('/');
    return entry.startsWith(NAME) && stamp > NAME.length()
        ? entry.substring(NAME.length(), stamp)
        : "";
  }

  private SortedMap<String, String> entriesFor(String name) {
    // Select the prefix `name/NAME/`. The upper bound ends in '0', the character after '/'.
    SortedMap<String, String> found =
        new TreeMap<>(entries.subMap(NAME + name + "/", NAME + name + "0"));
    found.keySet().removeIf(entry -> !nameOf(entry).equals(name));
    return found;
  }

  private boolean isOfRevokedName(Announced certificate) {
    return names.contains(certificate.member()) || names.contains(certificate.subject());
  }

  /// Whether a member's certificate is revoked, by serial number or by name.
  public boolean covers(Announced certificate) {
    return entries.containsKey(certificate.serial()) || isOfRevokedName(certificate);
  }

  /// Whether a certificate is permanently revoked, so that no later admission can restore it.
  public boolean isFinal(String serial, NodeId id, String issuedAt) {
    String until = entries.get(id.toString());
    return entries.containsKey(serial) || (until != null && issuedAt.compareTo(until) < 0);
  }

  /// Checks whether a certificate is revoked because of its subject. Returns the reason as a clause
  /// that continues a message such as "the certificate is revoked, …". Returns an empty string if
  /// the subject is accepted.
  public String refusal(String subject, String serial, String issuedAt) {
    if (names.contains(subject)) {
      return "as is every certificate for this name until `dcore certs admit`";
    }
    for (String admission : entriesFor(subject).values()) {
      String[] parts = admission.split(" ", -1);
      boolean excepted = parts.length > 2 && parts[2].equals(serial);
      if (parts.length > 1 && issuedAt.compareTo(parts[1]) < 0 && !excepted) {
        return "since it dates from before the name was admitted again at " + parts[1];
      }
    }
    return "";
  }

  /// The nodes whose datagrams are refused.
  SortedSet<NodeId> nodes() {
    SortedSet<NodeId> nodes = new TreeSet<>();
    SortedSet<NodeId> accepted = new TreeSet<>();
    // Only some of the values are node ids. The others do not parse, and are skipped.
    entries.values().forEach(value -> add(value, nodes));
    announced.forEach(each -> add(each.id(), covers(each) ? nodes : accepted));
    nodes.removeAll(accepted);
    return nodes;
  }

  private static void add(String id, SortedSet<NodeId> target) {
    NodeId node = NodeId.parse(id);
    if (node != null) {
      target.add(node);
    }
  }

  /// Returns the number of revoked names plus the number of certificates revoked only by serial.
  public int count() {
    SortedSet<String> revoked = new TreeSet<>();
    entries.forEach(
        (entry, value) -> {
          if (names.contains(nameOf(entry))) {
            revoked.add(NAME + nameOf(entry));
          } else if (!entry.contains("/") && !value.contains(":")) {
            // This is a `revoked/SERIAL` entry. A `revoked/ID` entry holds a time, which has a
            // colon.
            revoked.add(entry);
          }
        });
    announced.stream().filter(this::isOfRevokedName).forEach(each -> revoked.remove(each.serial()));
    return revoked.size();
  }

  /// Returns whether this object and `other` refuse the same certificates.
  public boolean isSameAs(Revocations other) {
    return entries.equals(other.entries) && names.equals(other.names);
  }

  // -------------------------------------------------------------------------- changes of [Secrets]

  /// Returns the entries to write in order to revoke every certificate for a name, including future
  /// ones.
  ///
  /// @param stamp random digits that make the entry unique
  public static SortedMap<String, byte[]> ofName(String name, String stamp) {
    SortedMap<String, byte[]> changes = new TreeMap<>();
    changes.put(Secrets.REVOKED + NAME + name + "/" + stamp, Bytes.utf8(REVOKED));
    return changes;
  }

  /// Returns the entries to write in order to revoke all certificates issued for a node's id before
  /// `now`.
  public static SortedMap<String, byte[]> ofNode(String id, String now) {
    SortedMap<String, byte[]> changes = new TreeMap<>();
    changes.put(Secrets.REVOKED + id, Bytes.utf8(now));
    changes.put(Secrets.REVOKED + MEMBER + id, Bytes.utf8(id));
    return changes;
  }

  /// Returns the entries to write in order to readmit a revoked name, for certificates issued from
  /// `now` on. Revocations that were already lifted keep their original admission time.
  ///
  /// @param serial the serial number of one certificate to accept regardless of its date, or empty
  /// @return the changes; empty if the name was never revoked
  public SortedMap<String, byte[]> admission(String name, String now, String serial) {
    SortedMap<String, byte[]> changes = new TreeMap<>();
    entriesFor(name)
        .forEach(
            (entry, value) -> {
              String[] parts = value.split(" ", -1);
              String since = parts.length > 1 ? parts[1] : now;
              String text = String.join(" ", ADMITTED, since, serial).strip();
              boolean keepsException =
                  parts.length > 2 && serial.isEmpty() && !names.contains(name);
              changes.put(Secrets.REVOKED + entry, Bytes.utf8(keepsException ? value : text));
            });
    return changes;
  }
}
