package dev.dcore.cli.messages;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.cli.command.Terminal;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.internal.base.Texts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// Converts between command-line text and message bodies, which programs exchange as JSON. A JSON
/// object or array is sent unchanged, and any other text as a JSON string.
public final class MessageText {
  private MessageText() {}

  /// Encodes a command-line argument as a message body.
  public static byte[] bytes(String argument) {
    String text = argument.strip();
    if (text.startsWith("{") || text.startsWith("[")) {
      try (JsonParser parser = JSON.std.createParser(text)) {
        var _ = JSON.std.anyFrom(parser);
        if (parser.nextToken() == null) {
          return text.getBytes(StandardCharsets.UTF_8);
        }
      } catch (IOException _) {
        // This is plain text that merely starts like JSON, such as "[WARN] disk full".
      }
    }
    try {
      return JSON.std.asBytes(argument);
    } catch (IOException e) {
      throw new UncheckedIOException("every string has a JSON form", e);
    }
  }

  /// Formats a message for display.
  public static String of(byte[] message) {
    String text = Texts.ofValid(message);
    if (text == null) {
      return Base64.getEncoder().encodeToString(message) + " (base64)";
    }
    // Escape the text only if standard output is a terminal.
    return Terminal.OUTPUT.isOne() ? ShownText.lines(unquote(text)) : unquote(text);
  }

  /// Formats a message for display in a stream of messages. If the output is a terminal, line
  /// breaks are escaped, so that each message takes one line.
  static String ofOneLine(byte[] message) {
    return Terminal.OUTPUT.isOne() ? ShownText.of(of(message)) : of(message);
  }

  /// Returns the message's content as input for another program. A JSON string is unquoted, and
  /// nothing is escaped.
  public static byte[] exact(byte[] message) {
    String text = Texts.ofValid(message);
    return text == null ? message : unquote(text).getBytes(StandardCharsets.UTF_8);
  }

  /// Removes the quoting from a JSON string. Any other text is returned unchanged.
  private static String unquote(String text) {
    if (text.startsWith("\"")) {
      try {
        return JSON.std.beanFrom(String.class, text);
      } catch (IOException _) {
        // The sender uses its own format, so keep the text unchanged.
      }
    }
    return text;
  }
}
