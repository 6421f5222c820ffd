package dev.dcore.node.internal.audit;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/// Writes audit entries for issued certificates. The CLI issues certificates without an agent, so
/// these entries go to a separate log in the directory of the CA key. Agents that use that
/// directory include this log in audit searches.
public final class IssuedCertificates {
  static final String OPERATION = "certificate.issue";

  private static final int HEXADECIMAL = 16;

  private IssuedCertificates() {}

  /// Creates the audit entry for issuing a certificate.
  ///
  /// @param kind who the certificate is for: `agent` or `client`
  public static AuditEntry entry(String kind, String name) {
    return new AuditEntry(OPERATION, true).name(name).detail("for", kind);
  }

  static AuditEntry describe(AuditEntry entry, X509Certificate certificate) {
    return entry
        .detail("serial", certificate.getSerialNumber().toString(HEXADECIMAL))
        .detail("ends", certificate.getNotAfter().toInstant());
  }

  /// Appends the same line to the log in each directory. Logs a warning if one is not writable.
  public static void record(
      List<Path> directories, String kind, String name, X509Certificate issued, Instant now) {
    AuditEntry entry = describe(entry(kind, name), issued);
    entry.actor = Actor.MACHINE;
    entry.at = now;
    StringBuilder line = new StringBuilder();
    new LineFormat().entry(line, entry);
    for (Path directory : directories) {
      LogFiles files = in(directory);
      files.add(line, now);
      files.flush(now);
      files.closeNewest();
    }
  }

  static LogFiles in(Path directory) {
    return new LogFiles(directory.resolve("audit-certificates.log"), 2, AuditLog.FILE_BYTES_MAX);
  }
}
