package dev.dcore.kernel.catalogue;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.transport.Address;
import java.util.List;
import java.util.Locale;

/// The registration of one instance of a service. It lasts until it is removed, or its agent is
/// written off.
///
/// @param service a DNS label: 1 to 63 characters from `a-z 0-9 - _`; converted to lower case
/// @param address an IP address and a port, unique among the service's instances
/// @param tags at most 16, each 1 to 63 characters from `a-z 0-9 . - _`; converted to lower case
/// @param agent the name of the agent that checks the instance's health
/// @param check `http:/PATH`, `tcp`, or `program` to call a function of the registering program. If
///   empty, the instance is healthy as long as its agent runs
/// @param intervalNanos the time between checks, from 0.1 seconds to an hour
@Api
public record Registration(
    String service,
    Address address,
    List<String> tags,
    String agent,
    String check,
    long intervalNanos) {
  /// The [#check] that passes if a TCP connection to the instance can be opened.
  public static final String TCP = "tcp";

  /// The [#check] that calls a function of the program that registered the instance.
  public static final String PROGRAM = "program";

  /// The prefix of a [#check] that requests a path over HTTP.
  public static final String HTTP = "http:";

  private static final int LABEL_MAX = 63;
  private static final int TAGS_MAX = 16;
  private static final int PATH_MAX = 1_000;
  private static final long INTERVAL_MIN = 100_000_000L;
  private static final long INTERVAL_MAX = 3_600_000_000_000L;

  public Registration {
    service = service(service);
    tags = tags.stream().map(Registration::tag).distinct().sorted().toList();
    check = normalizeCheck(check);
    if (tags.size() > TAGS_MAX) {
      throw new IllegalArgumentException("a service can have at most " + TAGS_MAX + " tags");
    }
    if (intervalNanos < INTERVAL_MIN || intervalNanos > INTERVAL_MAX) {
      throw new IllegalArgumentException("the time between checks must be from 100 ms to 1 hour");
    }
  }

  /// Returns a copy with a different address.
  ///
  /// @hidden
  @Internal
  public Registration at(Address other) {
    return new Registration(service, other, tags, agent, check, intervalNanos);
  }

  /// Returns a service name in its stored, lower-case form.
  ///
  /// @throws IllegalArgumentException if the name is invalid
  public static String service(String name) {
    return requireLabel("the name of a service", name, "-_");
  }

  private static String tag(String tag) {
    return requireLabel("a tag", tag, "-_.");
  }

  private static String requireLabel(String what, String input, String allowedPunctuation) {
    String label = input.toLowerCase(Locale.ROOT);
    boolean legal =
        !label.isEmpty()
            && label.length() <= LABEL_MAX
            && isAlphanumeric(label.charAt(0))
            && isAlphanumeric(label.charAt(label.length() - 1))
            && label.chars().allMatch(c -> isAlphanumeric(c) || allowedPunctuation.indexOf(c) >= 0);
    if (!legal) {
      throw new IllegalArgumentException(
          what
              + " must have 1 to 63 characters from a-z 0-9 "
              + String.join(" ", allowedPunctuation.split(""))
              + " and begin and end with a letter or digit, not \""
              + input
              + "\"");
    }
    return label;
  }

  private static boolean isAlphanumeric(int c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
  }

  private static String normalizeCheck(String input) {
    String kind = input.toLowerCase(Locale.ROOT);
    if (kind.isEmpty() || kind.equals(TCP) || kind.equals(PROGRAM)) {
      return kind;
    }
    if (kind.equals("http") || kind.equals(HTTP)) {
      return HTTP + "/";
    }
    String path = kind.startsWith(HTTP) ? input.substring(HTTP.length()) : "";
    boolean legal =
        path.startsWith("/")
            && !path.startsWith("//")
            && path.length() <= PATH_MAX
            && path.chars().allMatch(c -> c > ' ' && c <= '~' && c != '#');
    if (!legal) {
      throw new IllegalArgumentException(
          "a check must be http:/PATH or tcp, without a host or port, not \"" + input + "\"");
    }
    return HTTP + path;
  }
}
