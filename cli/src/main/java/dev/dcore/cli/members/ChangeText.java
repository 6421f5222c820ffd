package dev.dcore.cli.members;

import dev.dcore.cli.command.Output;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.node.internal.members.MembersApi.Change;
import dev.dcore.node.internal.members.MembersApi.Changed;
import dev.dcore.node.internal.members.MembersApi.EventInfo;
import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// Formats a membership change as one line: `12:00:01.123 n3 suspect (accused by n1)`.
public final class ChangeText {
  private ChangeText() {}

  /// Formats a change as seen by the member named `observer`.
  public static String of(Change change, String observer) {
    return ExplainCommand.clock(change.at()) + " " + text(Output.shown(change), observer);
  }

  private static String text(Change change, String observer) {
    Changed changed = change.changed();
    EventInfo event = change.event();
    if (changed != null) {
      return member(change.kind(), changed);
    } else if (event != null) {
      return event(event);
    }
    return switch (change.kind()) {
      case "resync" -> snapshot(change.members(), observer);
      case "join-refused" -> observer + " cannot join: " + change.reason();
      default -> change.kind();
    };
  }

  private static String member(String kind, Changed changed) {
    MemberInfo member = changed.member();
    String accuser = changed.accuser();
    String accused = accuser == null ? "" : " (accused by " + accuser + ")";
    String description =
        switch (kind) {
          case "joined" -> "joined at " + member.address();
          case "suspected" -> "suspect" + accused;
          case "refuted" -> "alive (refuted, incarnation " + member.incarnation() + ")";
          case "died" -> "dead" + accused;
          case "left" -> "left";
          case "revived" -> "alive again (incarnation " + member.incarnation() + ")";
          case "restarted" -> "alive (restarted, incarnation " + member.incarnation() + ")";
          case "updated" ->
              (member.phase().equals("up") ? "updated" : member.phase())
                  + " (incarnation "
                  + member.incarnation()
                  + ")";
          default -> kind;
        };
    return member.name() + " " + description;
  }

  /// Formats an event. A binary payload is shown in base64.
  private static String event(EventInfo event) {
    String payload = event.payload();
    String payloadText = payload == null ? event.payloadBase64() + " (base64)" : payload;
    return "event "
        + event.name()
        + (payloadText.isEmpty() ? "" : " " + payloadText)
        + " (from "
        + event.origin()
        + ")";
  }

  private static String snapshot(List<MemberInfo> members, String observer) {
    String states =
        members.stream()
            .sorted(Comparator.comparing(MemberInfo::name, NaturalOrder.BY_NAME))
            .map(member -> member.name() + " " + MembersCommand.state(member))
            .collect(Collectors.joining(", "));
    return observer + " sees " + states;
  }
}
