package dev.dcore.node.internal.security;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Tracks when the credentials of clients expire, for the metrics. Certificates are issued offline,
/// so an agent knows only those that clients have presented to it. Thread-safe.
public final class CredentialExpiries {
  /// How often the certificate of an open connection must be reported to [#onCertificate].
  public static final Duration REPORT_PERIOD = Duration.ofMinutes(1);

  /// A certificate that has not been used for this long gives way to its renewal. Until then,
  /// another instance of the client may still depend on it.
  private static final Duration REPLACED_AFTER = REPORT_PERIOD.multipliedBy(5);

  /// A certificate that has not been used for this long is forgotten. It covers weekly jobs.
  private static final Duration UNUSED_AFTER = Duration.ofDays(8);

  /// Credentials with a shorter lifetime, such as those of builds, are meant to expire. It includes
  /// the day by which a certificate is backdated.
  private static final Duration LIFETIME_MIN = Duration.ofHours(49);

  /// Longer lifetimes count as this one, so that no warning comes many months early.
  private static final Duration LIFETIME_MAX = Duration.ofDays(365);

  /// How long an expired credential is still reported, to explain why its holder is refused.
  private static final Duration EXPIRED_FOR = Duration.ofDays(1);

  /// Limits the series of a metric, and the certificates in memory. The least urgent are omitted.
  static final int HOLDERS_MAX = 50;

  /// The validity of one credential.
  ///
  /// @param kind `token` or `certificate`
  public record Expiry(String kind, String holder, Instant begins, Instant ends) {
    public Duration lifetime() {
      return Collections.min(List.of(Duration.between(begins, ends), LIFETIME_MAX));
    }

    private boolean matters(Instant now) {
      return lifetime().compareTo(LIFETIME_MIN) > 0 && now.minus(EXPIRED_FOR).isBefore(ends);
    }

    private double shareLeft(Instant now) {
      return (double) (ends.getEpochSecond() - now.getEpochSecond()) / lifetime().toSeconds();
    }
  }

  private record Use(Expiry expiry, Instant at) {}

  private final Supplier<Stream<Expiry>> tokens;
  private final Map<String, Use> certificates = new TreeMap<>();

  CredentialExpiries(Supplier<Stream<Expiry>> tokens) {
    this.tokens = tokens;
  }

  /// Records that a client uses a valid certificate.
  public synchronized void onCertificate(String holder, Instant begins, Instant ends, Instant now) {
    Use last = certificates.get(holder);
    if (last == null
        || !ends.isAfter(last.expiry.ends)
        || now.isAfter(last.at.plus(REPLACED_AFTER))) {
      certificates.put(holder, new Use(new Expiry("certificate", holder, begins, ends), now));
    }
    if (certificates.size() > 2 * HOLDERS_MAX) {
      List<Expiry> kept = select(certificatesInUse(now), now);
      certificates.values().removeIf(use -> !kept.contains(use.expiry));
    }
  }

  /// Returns the credentials with the smallest share of their lifetime left.
  public synchronized List<Expiry> mostUrgent(Instant now) {
    return select(Stream.concat(tokens.get(), certificatesInUse(now)), now);
  }

  private Stream<Expiry> certificatesInUse(Instant now) {
    return certificates.values().stream()
        .filter(use -> now.isBefore(use.at.plus(UNUSED_AFTER)))
        .map(Use::expiry);
  }

  private static List<Expiry> select(Stream<Expiry> all, Instant now) {
    return all.filter(each -> each.matters(now))
        .sorted(Comparator.comparingDouble(each -> each.shareLeft(now)))
        .limit(HOLDERS_MAX)
        .toList();
  }
}
