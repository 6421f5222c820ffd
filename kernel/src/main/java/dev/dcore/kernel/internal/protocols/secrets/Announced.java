package dev.dcore.kernel.internal.protocols.secrets;

import dev.dcore.kernel.internal.base.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A member's announcement of the certificate that it uses, stored as an entry of [Secrets].
///
/// ```text
/// key                  value
/// certificate/MEMBER   SERIAL ID EXPIRY issues|- [SUBJECT]
/// ```
///
/// @param serial the certificate's serial number, in hexadecimal
/// @param id the member's node id
/// @param issues whether the member can issue certificates, because it has the certificate
///   authority's key. It is stored as the word `issues`, or as `-` if false
/// @param subject the name in the certificate; stored only if it differs from the member's name
public record Announced(
    String member, String serial, String id, String expiry, boolean issues, String subject) {
  private static final String ISSUES = "issues";
  private static final int FIELDS = 5;

  /// Parses all members' announcements, in name order. Entries without a serial and an id are
  /// skipped.
  public static List<Announced> in(Secrets secrets) {
    List<Announced> announcements = new ArrayList<>();
    secrets
        .all(Secrets.CERTIFICATE)
        .forEach(
            (member, value) -> {
              String[] parts = new String(value, StandardCharsets.UTF_8).split(" ", FIELDS);
              if (parts.length > 1) {
                announcements.add(
                    new Announced(
                        member,
                        parts[0],
                        parts[1],
                        parts.length > 2 ? parts[2] : "",
                        parts.length > 3 && parts[3].equals(ISSUES),
                        parts.length > 4 ? parts[4] : member));
              }
            });
    return announcements;
  }

  /// Returns the key under which this announcement is stored.
  String entry() {
    return Secrets.CERTIFICATE + member;
  }

  byte[] value() {
    String text = String.join(" ", serial, id, expiry, issues ? ISSUES : "-");
    return Bytes.utf8(subject.equals(member) ? text : text + " " + subject);
  }
}
