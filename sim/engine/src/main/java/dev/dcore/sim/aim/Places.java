package dev.dcore.sim.aim;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.sockets.Connection;
import dev.dcore.sim.threads.Stacks;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Names the places of one run. Like Filibuster (Meiklejohn et al., SoCC 2021), it identifies a
/// call by its target and its call stack. It masks numbers and ids, so that all orders, all
/// segments of a log and all replicas of a service share their places.
final class Places {
  /// How many of the user's own frames identify a place. The innermost ones are often a helper that
  /// all calls share.
  static final int FRAMES = 3;

  /// Beyond this many places, new ones lose their details and lines. No campaign could cover more.
  static final int PLACES_MAX = 500;

  /// How many different requests to one server, or files of one machine, are told apart. More than
  /// that are probably data that masking has missed, as in `/users/alice`.
  static final int DETAILS_MAX = 32;

  private static final int HEAD_BYTES = 100;

  /// Matches an HTTP method with its path, a Redis command, or the first word of a text protocol. A
  /// longer word before a path is no common method, but a command such as `SUBSCRIBE /topic`.
  private static final Pattern COMMAND =
      Pattern.compile(
          "([A-Z]{3,7} /[!-~&&[^?;]]*)|\\*\\d+\r\n\\$\\d+\r\n([A-Za-z]+)\r"
              + "|([A-Z]{3,16}|[a-z]{3,16})[ \r\n]");

  private static final Pattern ID = Pattern.compile("(?<![\\w%-])[\\w%-]*\\d[\\w%-]*");
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  private final Map<String, Place> byName = new TreeMap<>();
  private final Map<String, Set<String>> details = new TreeMap<>();
  private final Map<Integer, Integer> countsByHash = new TreeMap<>();

  /// Describes a request by its command. If neither that nor a line is known, as with TLS on an
  /// event loop, its rough size still separates heartbeats from work.
  static String describe(ByteBuffer request, boolean hasLine) {
    byte[] head = new byte[Math.min(HEAD_BYTES, request.remaining())];
    request.get(request.position(), head);
    Matcher command = COMMAND.matcher(new String(head, StandardCharsets.ISO_8859_1));
    if (!command.lookingAt()) {
      int bytes = Integer.highestOneBit(request.remaining());
      return hasLine ? "a request" : bytes + " to " + (2L * bytes - 1) + " bytes";
    }
    return command.group(1) != null
        ? withoutIds(command.group(1))
        : command.group(command.group(2) != null ? 2 : 3);
  }

  /// Whether a result of [#describe] is an HTTP method and path.
  static boolean isHttp(String request) {
    return request.contains(" /");
  }

  /// Whether a result of [#describe] is a `GET`, as in HTTP, Redis or memcached.
  static boolean isRead(String request) {
    return request.startsWith("GET /") || request.equalsIgnoreCase("GET");
  }

  /// Omits the directory, which may differ between the computers that replay a seed.
  static String describeFile(String path) {
    return withoutIds(path.substring(Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1));
  }

  /// Masks each word of a path that contains a digit.
  private static String withoutIds(String path) {
    return ID.matcher(path).replaceAll("*");
  }

  /// Returns the name that a machine shares with its replicas.
  static String role(String machine) {
    return NUMBER.matcher(machine).replaceAll("*");
  }

  /// Returns the start of a request's place, such as `orders sends`.
  static String action(Connection connection, String verb) {
    return role(connection.clientHost()) + " " + verb;
  }

  /// Returns the end of a request's place, such as ` to payments:80`.
  static String server(Connection connection, String preposition) {
    String port = connection.hasEphemeralServerPort() ? "" : ":" + connection.serverPort();
    return preposition + role(connection.serverHost()) + port;
  }

  /// Returns the place whose name consists of these parts.
  ///
  /// @param action such as `orders sends`
  /// @param detail such as `POST /charge`
  /// @param destination such as ` to payments:80`; empty for a file
  Place of(String action, String detail, String destination, List<StackTraceElement> frames) {
    Set<String> known = details.computeIfAbsent(action + destination, _ -> new TreeSet<>());
    if (known.size() < DETAILS_MAX) {
      known.add(detail);
    }
    String other = action + " something else" + destination;
    String what = known.contains(detail) ? action + " " + detail + destination : other;
    String name = frames.isEmpty() ? what : what + " at " + lines(frames);
    if (byName.size() >= PLACES_MAX && !byName.containsKey(name)) {
      return byName.computeIfAbsent(other, _ -> create(other, other, List.of()));
    }
    return byName.computeIfAbsent(name, _ -> create(name, what, frames));
  }

  private static String lines(List<StackTraceElement> frames) {
    return frames.stream().map(Stacks::lineOf).distinct().collect(Collectors.joining(" from "));
  }

  /// Places that differ only in their lines are numbered in the order of their first visits.
  private Place create(String name, String what, List<StackTraceElement> frames) {
    int hash = (what + frames.stream().map(StackTraceElement::getMethodName).toList()).hashCode();
    int number = countsByHash.merge(hash, 1, Integer::sum);
    return new Place(ShownText.of(name), Integer.toUnsignedString(hash) + "-" + number);
  }
}
