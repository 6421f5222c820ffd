package dev.dcore.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.node.internal.security.CertificateHosts;
import dev.dcore.node.internal.security.IssuedNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Redacts a local cluster's secrets from the files that `dcore dump` collects.
final class Secrets {
  private static final String HIDDEN = "(secret)";

  /// Minimum length of a secret. Redacting a shorter word would also hide much unrelated text.
  private static final int CHARS_MIN = 6;

  /// Splits a file into secret words. It matches whitespace, a byte order mark, and also the BEGIN
  /// and END lines of PEM files, which are not secret.
  private static final Pattern SEPARATOR = Pattern.compile("[\\s\\uFEFF]+|-----[A-Z ]+-----");

  /// Patterns that recognize a secret by its form, even if it is not in any local file. The first
  /// group of each pattern is a prefix that is not redacted.
  private static final List<Pattern> PATTERNS =
      List.of(
          Pattern.compile(
              "()-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(-----END [A-Z ]*PRIVATE KEY-----|\\z)",
              Pattern.DOTALL),
          Pattern.compile("(?i)(authorization[\"']?\\s*[:=]\\s*[\"']?)[^\"'\\r\\n]+"),
          Pattern.compile("(?i)(bearer\\s+)[\\w.~+/=-]+"),
          Pattern.compile(
              "(?i)((?:password|passwd|secret|token)[\"']?\\s*[:=]\\s*[\"']?)[^\\s\"',;]+"),
          Pattern.compile("()\\b((?:start|access)-[0-9a-f]{32}|join-[0-9a-f]{8}-[0-9a-f-]{90,})"),
          // Key material in Base64. Ordinary names are too short to match.
          Pattern.compile("()[A-Za-z0-9+/]{40,}={0,2}"),
          Pattern.compile("(://)[^/\\s:@]+:[^/\\s@]+(?=@)"));

  /// Matches tokens. Member ids have the same format, so matches that are in `ids` are not
  /// redacted.
  private static final Pattern TOKEN = Pattern.compile("\\b[0-9a-f]{32}\\b");

  private final Set<String> ids = new TreeSet<>();

  /// The known secrets, longest first, so that a secret that contains another is redacted whole.
  private final TreeSet<String> words =
      new TreeSet<>(
          Comparator.comparingInt(String::length).reversed().thenComparing(String::toString));

  /// Treats every word in a file, or in a directory's files, as secret. Ignores a missing file.
  void addFile(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      try (Stream<Path> files = Files.list(file)) {
        for (Path each : files.toList()) {
          addFile(each);
        }
      }
    } else if (Files.exists(file)
        && !file.endsWith(Path.of(Credentials.DIRECTORY, IssuedNames.FILE))
        && !file.endsWith(Path.of(Credentials.DIRECTORY, CertificateHosts.FILE))) {
      add(new String(Files.readAllBytes(file), UTF_8));
    }
  }

  void add(String text) {
    SEPARATOR.splitAsStream(text).filter(word -> word.length() >= CHARS_MIN).forEach(words::add);
  }

  /// Exempts a member id from redaction.
  void keepId(String id) {
    ids.add(id);
  }

  /// Returns the text with all secrets redacted.
  String hide(String text) {
    String redacted = text;
    for (Pattern pattern : PATTERNS) {
      redacted = pattern.matcher(redacted).replaceAll("$1" + Matcher.quoteReplacement(HIDDEN));
    }
    for (String word : words) {
      redacted = redacted.replace(word, HIDDEN);
    }
    return TOKEN
        .matcher(redacted)
        .replaceAll(
            found ->
                ids.contains(found.group()) ? found.group() : Matcher.quoteReplacement(HIDDEN));
  }
}
