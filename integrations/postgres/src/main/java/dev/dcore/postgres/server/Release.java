package dev.dcore.postgres.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The installed PostgreSQL, as a stand-in for a Docker image. An older server fails on what it
/// lacks, which the test shows. A newer one would accept SQL that the image rejects, and a custom
/// image may contain anything, so those need the user's word.
///
/// @param isChosen whether the user has named this server
public record Release(int major, boolean isChosen) {
  /// An official image, from any registry. The group is its tag.
  private static final Pattern OFFICIAL =
      Pattern.compile("(?:.*/)?(?:postgres|pgvector/pgvector)(?::([^@/]*))?(?:@.*)?");

  private static final Pattern MAJOR = Pattern.compile("(?:.*\\bpg)?(\\d{1,9}).*");

  /// An image whose tag names Alpine as its variant. That C library has no collations.
  private static final Pattern ALPINE = Pattern.compile(".*:([^/]*-)?alpine[\\d.]*(@.*)?");

  /// Returns why this server cannot stand in for the image, if it cannot.
  public Optional<String> objection(String image) {
    boolean fits = OFFICIAL.matcher(image).matches() && majorOf(image).orElse(major) >= major;
    return fits || isChosen
        ? Optional.empty()
        : Optional.of(
            "starts a container of %s, but PostgreSQL %d is installed: set %s to the directory of the programs that should stand in for it"
                .formatted(image, major, Programs.VARIABLE));
  }

  /// Describes how this server differs from the image, if it does.
  public Optional<String> difference(String image) {
    List<String> differences = new ArrayList<>();
    if (!majorOf(image).equals(Optional.of(major))) {
      differences.add("is the installed PostgreSQL " + major);
    }
    if (!ALPINE.matcher(image).matches()) {
      differences.add("sorts text by code point instead of as en_US");
    }
    return differences.isEmpty()
        ? Optional.empty()
        : Optional.of("the container of " + image + " " + String.join(", and ", differences));
  }

  private static Optional<Integer> majorOf(String image) {
    Matcher official = OFFICIAL.matcher(image);
    return Optional.ofNullable(official.matches() ? official.group(1) : null)
        .map(MAJOR::matcher)
        .filter(Matcher::matches)
        .map(tag -> Integer.valueOf(tag.group(1)));
  }
}
