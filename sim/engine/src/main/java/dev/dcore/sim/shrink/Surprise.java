package dev.dcore.sim.shrink;

import dev.dcore.sim.runtime.RunChoices.Drawn;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Describes a *surprise*, for the timeline of a minimized run.
///
/// Each random choice of the simulator is called a *draw*. Its *quiet* value is the one that it
/// takes in a fault-free run, and a surprise is a draw with any other value. Examples are a lost
/// message, a slow disk, and a rare code path forced by a *buggify point* (a fault injection hook
/// in production code).
///
/// Injected faults and operator actions are described by [dev.dcore.sim.runtime.Fault] instead.
final class Surprise {
  private static final Pattern BUGGIFY = Pattern.compile("(\\w+)/.*buggify:(.*)");
  private static final Pattern NETWORK = Pattern.compile("network/([^:]+).*/([^/]+)");
  private static final Pattern DISK = Pattern.compile("world/(\\w+)/disk/(.*)");
  private static final Pattern THREAD_ORDER = Pattern.compile("world/([^/]+)(?:/life-\\d+)?/turn");
  private static final Pattern POOL = Pattern.compile("world/([^/]+)(?:/life-\\d+)?/common-pool");
  private static final Pattern WALL_CLOCK = Pattern.compile("world/([^/]+)/wall-clock");
  private static final Pattern SERVER =
      Pattern.compile("world/([^/]+)/server/(?:session-(\\d+)/)?(\\w+)");
  private static final String PACE = "chaos/swarm/pace";
  private static final List<String> FAULT_PREFIXES =
      List.of("chaos/", "ambush/", "leader-ambush/", "tail-ambush/", "operator/");

  private Surprise() {}

  /// Returns whether the timeline omits this draw. Draws for faults, preemptions and wake-ups are
  /// omitted because those already appear as events. The first draw of a buggify point is omitted
  /// because it only decides whether the point is enabled.
  static boolean isOmitted(Drawn draw) {
    String label = draw.label();
    return (FAULT_PREFIXES.stream().anyMatch(label::startsWith) && !label.equals(PACE))
        || label.contains("/preemption/")
        || label.contains("/wake-ups/")
        || label.contains("/clock-ticks/")
        || (draw.ordinal() == 0 && label.contains("buggify:"));
  }

  static String describe(Drawn draw) {
    String label = draw.label();
    Matcher buggify = BUGGIFY.matcher(label);
    if (buggify.matches()) {
      return buggify.group(1) + " takes a rare code path: " + buggify.group(2).replace('-', ' ');
    }
    double millis = (draw.value() - draw.quiet()) / 1e6;
    Matcher network = NETWORK.matcher(label);
    if (network.matches()) {
      String node = network.group(1);
      return switch (network.group(2)) {
        case "jitter" -> describeDelay("a message from " + node + " arrives", millis);
        case "datagram-lost" -> "a message from " + node + " is lost";
        case "datagram-duplicated" -> "a message from " + node + " arrives twice";
        case "datagram-held-back" -> "a message from " + node + " arrives out of order";
        default -> describeRawValue(draw);
      };
    }
    Matcher disk = DISK.matcher(label);
    if (disk.matches() && disk.group(2).equals("latency")) {
      return describeDelay("the disk of " + disk.group(1) + " completes an operation", millis);
    }
    Matcher turn = THREAD_ORDER.matcher(label);
    if (turn.matches()) {
      return "a thread of " + turn.group(1) + " overtakes one that was ready before it";
    }
    Matcher pool = POOL.matcher(label);
    if (pool.matches()) {
      return "the common pool of " + pool.group(1) + " has several workers";
    }
    Matcher clock = WALL_CLOCK.matcher(label);
    if (clock.matches()) {
      return String.format(
          Locale.ROOT, "the wall clock of %s is %.3f ms ahead", clock.group(1), millis);
    }
    Matcher server = SERVER.matcher(label);
    if (server.matches()) {
      String session = "session #" + server.group(2) + " of " + server.group(1);
      return switch (server.group(3)) {
        case "rows" -> session + " yields between the rows of a statement";
        case "slow" -> session + " is slow";
        case "delay" -> describeDelay(session + " continues", millis * 1_000);
        case "transition" ->
            describeDelay(server.group(1) + " finishes starting or stopping", millis);
        default -> describeRawValue(draw);
      };
    }
    return switch (label) {
      case PACE -> "the faults begin early, and in quick succession";
      case "world/client-delay" -> "a client begins its round late";
      case "world/start-delay" -> describeDelay("a node starts", millis);
      case "world/tcp/jitter" -> describeDelay("a packet arrives", millis);
      default -> describeRawValue(draw);
    };
  }

  private static String describeDelay(String event, double millis) {
    return String.format(Locale.ROOT, "%s %.3f ms later", event, millis);
  }

  private static String describeRawValue(Drawn draw) {
    return draw.name() + " is " + draw.value() + ", not " + draw.quiet();
  }
}
