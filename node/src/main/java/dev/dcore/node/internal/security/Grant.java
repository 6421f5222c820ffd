package dev.dcore.node.internal.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.internal.store.access.Scope;
import dev.dcore.node.internal.audit.Actor;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The permissions that `dcore access grant` gave to the named holder of a token. A role applies to
/// everything. *Rights by name* apply only within scopes, such as the keys with a given prefix. A
/// grant is stored as one line:
///
/// ```text
/// ROLE HASH END                                 a role alone
/// ROLE|- HASH END read=SCOPE… write=SCOPE…      rights by name; scopes are percent-encoded
/// ROLE HASH END from=HASH                       derived from the token with that hash
/// ```
///
/// END is the expiry time, or `never`.
///
/// @param role the holder's role, or null if the holder has only rights by name
/// @param write the scopes that may be both written and read
/// @param hash the token's SHA-256 in hexadecimal digits
/// @param ends when the token expires, or null if it never does
/// @param source the hash of the parent token, or null if there is none. A derived token becomes
///   invalid when its parent does
record Grant(
    String name,
    @Nullable Role role,
    List<Scope> read,
    List<Scope> write,
    String hash,
    @Nullable Instant ends,
    @Nullable String source) {
  static final String DASHBOARD = "dashboard-";

  private static final String NEVER = "never";
  private static final String NO_ROLE = "-";
  private static final String READ = "read=";
  private static final String WRITE = "write=";
  private static final String FROM = "from=";

  Grant {
    MemberName.require("a holder's name", name);
    if (name.equals(Actor.OWNER)) {
      throw new IllegalArgumentException(
          Actor.OWNER + " stands for the agent's own token: choose another name");
    }
    boolean hasScopes = !read.isEmpty() || !write.isEmpty();
    if (role == null && !hasScopes) {
      throw new IllegalArgumentException("give a role, or prefixes to read or write");
    }
    if (hasScopes && role != null && (role != Role.READ || !read.isEmpty())) {
      throw new IllegalArgumentException(
          "the role "
              + role
              + (role == Role.METRICS ? " applies to no names" : " applies to all names")
              + ", so it cannot be combined with these prefixes");
    }
  }

  /// Parses a stored grant. Returns null if the format is not recognized, as when a later release
  /// wrote it.
  static @Nullable Grant parse(String name, byte[] value) {
    List<String> words = List.of(new String(value, UTF_8).split(" ", -1));
    if (words.size() < 3) {
      return null;
    }
    try {
      List<Scope> read = new ArrayList<>();
      List<Scope> write = new ArrayList<>();
      String source = null;
      for (String word : words.subList(3, words.size())) {
        if (word.startsWith(FROM)) {
          source = word.substring(FROM.length());
          continue;
        }
        if (!word.startsWith(READ) && !word.startsWith(WRITE)) {
          return null;
        }
        String scope = URLDecoder.decode(word.substring(word.indexOf('=') + 1), UTF_8);
        (word.startsWith(READ) ? read : write).add(Scope.parse(scope));
      }
      String role = words.getFirst();
      return new Grant(
          name,
          role.equals(NO_ROLE) ? null : Role.valueOf(role.toUpperCase(Locale.ROOT)),
          read,
          write,
          words.get(1),
          words.get(2).equals(NEVER) ? null : Instant.parse(words.get(2)),
          source);
    } catch (IllegalArgumentException | DateTimeException _) {
      return null;
    }
  }

  byte[] value() {
    StringJoiner line = new StringJoiner(" ");
    line.add(role == null ? NO_ROLE : role.toString());
    line.add(hash).add(ends == null ? NEVER : ends.toString());
    read.forEach(each -> line.add(READ + URLEncoder.encode(each.toString(), UTF_8)));
    write.forEach(each -> line.add(WRITE + URLEncoder.encode(each.toString(), UTF_8)));
    if (source != null) {
      line.add(FROM + source);
    }
    return line.toString().getBytes(UTF_8);
  }

  boolean hasExpired(Instant now) {
    return ends != null && ends.isBefore(now);
  }

  /// Returns whether `dcore dashboard` created this grant. This has to be inferred from the name,
  /// because the stored line does not say so.
  boolean isForDashboard() {
    return ends != null && !hasRightsByName() && isDashboardName(name);
  }

  static boolean isDashboardName(String name) {
    return name.matches(DASHBOARD + "[0-9a-f]{8}");
  }

  /// Returns a copy of this grant, named `storedAs`, that ends when the parent grant expires or is
  /// revoked.
  Grant derivedFrom(Grant parent, String storedAs) {
    Instant until = ends == null || parent.hasExpired(ends) ? parent.ends : ends;
    return new Grant(storedAs, role, read, write, hash, until, parent.hash);
  }

  boolean hasRightsByName() {
    return !read.isEmpty() || !write.isEmpty();
  }

  Rights rights() {
    Rights.Builder rights = Pass.rightsOf(role);
    read.forEach(each -> rights.names(Action.READ, each));
    write.forEach(each -> rights.names(Action.READ, each).names(Action.WRITE, each));
    return (write.isEmpty() ? rights : rights.leases(name)).build();
  }
}
