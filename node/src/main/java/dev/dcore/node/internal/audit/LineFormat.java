package dev.dcore.node.internal.audit;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.internal.endpoints.Server;
import java.net.InetAddress;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Formats the audit log's lines. A line is either an entry (see [AuditApi.Line]) or one of three
/// notices about lost entries:
///
/// ```json
/// {"at":"…","dropped":12}              12 calls before this time were not logged
/// {"at":"…","discardedUntil":"…"}      the oldest file was deleted; it ended at that time
/// {"at":"…","gap":"…"}                 lines before this time may be missing; "gap" says why
/// ```
///
/// This code runs for every write to the store, so it builds the JSON by hand, and caches the text
/// of the last timestamp and actor. Not thread-safe.
final class LineFormat {
  static final String OK = "OK";
  static final String DROPPED = "dropped";
  static final String DISCARDED = "discardedUntil";
  static final String GAP = "gap";

  private static final HexFormat HEX = HexFormat.of();

  private long cachedSecond = Long.MIN_VALUE;
  private @Nullable String secondText;
  private @Nullable Actor actor;
  private @Nullable String actorText;

  void entry(StringBuilder out, AuditEntry entry) {
    appendTimestamp(out, entry.at);
    out.append(actorText(Objects.requireNonNull(entry.actor)));
    out.append(",\"status\":").append(entry.status);
    quote(out.append(",\"operation\":"), Server.cut(entry.operation));
    out.append(",\"names\":[");
    for (int i = 0; i < entry.names.size(); i++) {
      quote(i == 0 ? out : out.append(','), entry.names.get(i).text());
    }
    out.append(']');
    if (entry.omitted > 0) {
      out.append(",\"omitted\":").append(entry.omitted);
    }
    for (int i = 0; i < entry.details.size(); i++) {
      quote(out.append(i == 0 ? ",\"details\":[" : ","), entry.details.get(i));
    }
    if (!entry.details.isEmpty()) {
      out.append(']');
    }
    ErrorCode failure = entry.failure;
    out.append(",\"result\":\"").append(failure == null ? OK : failure.name()).append("\"}\n");
  }

  static String dropped(Instant at, long lines) {
    return "{\"at\":\"" + at + "\",\"" + DROPPED + "\":" + lines + "}\n";
  }

  static String discarded(Instant at, Instant until) {
    return "{\"at\":\"" + at + "\",\"" + DISCARDED + "\":\"" + until + "\"}\n";
  }

  static String gap(Instant at, String reason) {
    StringBuilder out = new StringBuilder("{\"at\":\"" + at + "\",\"" + GAP + "\":");
    quote(out, reason);
    return out.append("}\n").toString();
  }

  private void appendTimestamp(StringBuilder out, Instant at) {
    if (at.getEpochSecond() != cachedSecond) {
      cachedSecond = at.getEpochSecond();
      secondText = "{\"at\":\"" + Instant.ofEpochSecond(cachedSecond).toString().replace('Z', '.');
    }
    out.append(secondText);
    int micros = at.getNano() / 1_000;
    for (int unit = 100_000; unit > 0; unit /= 10) {
      out.append((char) ('0' + micros / unit % 10));
    }
    out.append("Z\"");
  }

  private String actorText(Actor caller) {
    if (actorText == null || !caller.equals(actor)) {
      StringBuilder out = new StringBuilder(160);
      String holder = caller.holder();
      InetAddress client = caller.client();
      quote(out.append(",\"holder\":"), holder == null ? null : Server.cut(holder));
      quote(out.append(",\"role\":"), Objects.toString(caller.role(), null));
      quote(out.append(",\"client\":"), client == null ? null : client.getHostAddress());
      quote(out.append(",\"via\":"), caller.via().name().toLowerCase(Locale.ROOT));
      quote(out.append(",\"method\":"), caller.method());
      quote(out.append(",\"path\":"), caller.path());
      actor = caller;
      actorText = out.toString();
    }
    return actorText;
  }

  /// Appends a JSON string. Control characters and most non-ASCII characters are escaped, so that
  /// the log is safe to print on a terminal. The exceptions are letters, digits, and the symbols
  /// `→` and `…`, which [Name] uses.
  private static void quote(StringBuilder out, @Nullable String text) {
    if (text == null) {
      out.append("null");
      return;
    }
    out.append('"');
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append(text, copied, i).append('\\');
        copied = i;
      } else if (c < ' ' || (c > '~' && !Character.isLetterOrDigit(c) && c != '→' && c != '…')) {
        out.append(text, copied, i).append("\\u").append(HEX.toHexDigits(c));
        copied = i + 1;
      }
    }
    (copied == 0 ? out.append(text) : out.append(text, copied, text.length())).append('"');
  }
}
