package dev.dcore.sim.script;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.identity.Tag;
import dev.dcore.kernel.internal.membership.MemberName;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The commands (*directives*) that a cluster test script can contain, one per line. Each has a
/// *form*, which gives its syntax. In a form, words in capitals are placeholders (`N` is a node),
/// `...` means repetition, and brackets mark optional parts.
@Internal
public enum Directive {
  VOTERS("voters N...", "names the initial voters; put it before the first start"),
  START("start N...", "starts nodes, which all join the first node"),
  START_ALONE("start-alone N...", "starts nodes that contact no other node"),
  RESTART("restart N...", "restarts nodes on their existing data"),
  KILL("kill N...", "kills processes"),
  PAUSE("pause N...", "freezes processes"),
  RESUME("resume N...", "unfreezes processes"),
  LEAVE("leave N...", "shuts nodes down gracefully"),
  WIPE("wipe N...", "deletes the data of stopped nodes"),
  JOIN("join N MEMBER", "makes N join the cluster of MEMBER"),
  DRAIN("drain N...", "marks nodes as draining"),
  FORCE_LEAVE("force-leave MEMBER [from] N", "tells N that a dead member will not come back"),
  TAG("tag N KEY=VALUE", "gives a node a tag"),
  PASS("pass TIME", "lets time pass, such as 5s"),
  AWAIT_COUNT("await N|all see COUNT alive within TIME", "waits for that many live members"),
  AWAIT_STATE(
      "await N|all see MEMBER STATE [newer] [other] within TIME",
      "waits until MEMBER has that state; 'newer' also requires a restart since an earlier await,"
          + " and 'other' a new id"),
  AWAIT_LEADER("await leader within TIME", "waits for a leader"),
  AWAIT_VALUE(
      "await N|all reads KEY VALUE within TIME",
      "waits until the replicas have the value; '-' means that the key is absent"),
  MEMBERS("members N", "lists the members as N sees them"),
  EXPLAIN("explain MEMBER [from] N", "shows N's evidence about a member"),
  PUT("put N KEY VALUE [lease NUMBER]", "writes through N"),
  GET("get N KEY [linearizable|follower|local]", "reads through N"),
  CAS("cas N KEY EXPECTED VALUE", "writes if the value is the expected one"),
  DELETE("delete N KEY", "deletes a key"),
  GRANT("grant N NUMBER TIME", "grants a lease"),
  KEEP_ALIVE("keep-alive N NUMBER", "renews a lease"),
  REVOKE("revoke N NUMBER", "revokes a lease, and deletes its keys"),
  TRANSFER("transfer N", "makes N the leader"),
  RECONFIGURE("reconfigure N...", "makes these nodes the voters"),
  SPLIT("split N...", "partitions these nodes from the rest"),
  CUT("cut N N", "drops messages from the first node to the second"),
  HEAL("heal", "removes all splits and cuts"),
  POWER_LOSS("power-loss N...", "cuts the power, which loses unsynced data");

  private static final List<Directive> SIMULATOR_ONLY = List.of(SPLIT, CUT, HEAL, POWER_LOSS);
  private static final List<Directive> WITH_NODE_NAMES =
      List.of(VOTERS, START, START_ALONE, RESTART, RECONFIGURE);
  private static final List<Directive> WITH_STORE_RESPONSE =
      List.of(PUT, GET, CAS, DELETE, GRANT, KEEP_ALIVE, REVOKE, RECONFIGURE);

  private final String form;
  private final String description;
  private final String word;
  private final Pattern pattern;

  Directive(String form, String description) {
    this.form = form;
    this.description = description;
    this.word = form.split(" ", 2)[0];
    this.pattern =
        Pattern.compile(
            Stream.of(form.split(" ")).map(Directive::pattern).collect(Collectors.joining()));
  }

  /// Returns the regular expression for one word of a form, including a trailing space.
  private static String pattern(String part) {
    boolean optional = part.startsWith("[") || part.endsWith("]");
    String token = part.replaceAll("[\\[\\].]", "");
    String words =
        switch (token) {
          case "see" -> "sees? ";
          case "NUMBER", "COUNT" -> "\\d{1,18} ";
          case "STATE" -> "(?:alive|suspect|dead|left) ";
          case "TIME" -> "(?:\\d[\\d.]*(?:ms|[smhd])?)+ ";
          case "KEY=VALUE" -> "[^= ]+=\\S* ";
          default -> token.equals(token.toLowerCase(Locale.ROOT)) ? "(?:" + token + ") " : "\\S+ ";
        };
    if (part.endsWith("...")) {
      return "(?:" + words + ")+";
    }
    boolean opens = part.startsWith("[") && !part.endsWith("]");
    boolean closes = part.endsWith("]") && !part.startsWith("[");
    return opens ? "(?:" + words : closes ? words + ")?" : optional ? "(?:" + words + ")?" : words;
  }

  /// Returns the directive's syntax.
  public String form() {
    return form;
  }

  /// Returns a short description of the directive's effect.
  public String does() {
    return description;
  }

  /// Returns the directive's first word, which several directives may share.
  public String word() {
    return word;
  }

  /// Returns whether the directive works only in the simulator.
  public boolean simulated() {
    return SIMULATOR_ONLY.contains(this);
  }

  /// Returns whether the directive prints a response from the store. Such output is the same on
  /// real and simulated nodes, and for every seed.
  boolean printsStoreResponse() {
    return WITH_STORE_RESPONSE.contains(this);
  }

  /// Returns the directive that a line matches.
  ///
  /// @throws ScriptFailed if none matches; the message lists the forms that start with the line's
  ///   first word
  public static Directive of(String line) {
    String words = String.join(" ", words(line)) + " ";
    String first = words.substring(0, words.indexOf(' '));
    List<Directive> candidates =
        Arrays.stream(values()).filter(each -> each.word.equals(first)).toList();
    if (candidates.isEmpty()) {
      throw new ScriptFailed("unknown directive \"" + line.strip() + "\"");
    }
    Directive matched =
        candidates.stream()
            .filter(each -> each.pattern.matcher(words).matches())
            .findFirst()
            .orElseThrow(
                () ->
                    new ScriptFailed(
                        "\"" + line.strip() + "\" is malformed; expected: " + forms(candidates)));
    matched.validateArguments(words(line));
    return matched;
  }

  /// Validates the arguments that are node names or tags.
  private void validateArguments(List<String> words) {
    try {
      if (WITH_NODE_NAMES.contains(this)) {
        // Skip placeholders such as `@leader`, which are resolved when the script runs.
        words.stream()
            .skip(1)
            .filter(name -> !name.startsWith("@"))
            .forEach(name -> MemberName.require("a node's name", name));
      } else if (this == TAG) {
        String[] pair = words.getLast().split("=", 2);
        var _ = new Tag(pair[0], pair[1]);
      }
    } catch (IllegalArgumentException e) {
      throw new ScriptFailed(String.valueOf(e.getMessage()));
    }
  }

  /// Returns whether a line is a valid directive with at least one argument. Real output never
  /// looks like that. The parser uses this to detect a directive that was accidentally put in a
  /// script's expected output.
  static boolean isDirectiveWithArguments(String line) {
    String words = String.join(" ", words(line)) + " ";
    return words.indexOf(' ') < words.length() - 1
        && Arrays.stream(values()).anyMatch(each -> each.pattern.matcher(words).matches());
  }

  private static String forms(List<Directive> candidates) {
    String forms = candidates.stream().map(Directive::form).collect(Collectors.joining(", or: "));
    return forms + (forms.contains("TIME") ? ", with a time like 30s or 500ms" : "");
  }

  /// Splits a line into words, and converts the first to lower case.
  static List<String> words(String line) {
    String[] words = line.strip().split("\\s+");
    words[0] = words[0].toLowerCase(Locale.ROOT);
    return List.of(words);
  }
}
