package dev.dcore.cli;

import dev.dcore.cli.command.CommandFailed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Decodes the command's arguments as UTF-8, whatever the locale. The JVM decodes them in the
/// locale's charset, and substitutes a replacement character where that fails. In that case this
/// class reads the original bytes from the operating system.
final class Arguments {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
  private static final char REPLACEMENT = '\uFFFD';

  private Arguments() {}

  /// Returns the arguments, decoded as UTF-8.
  ///
  /// @param decoded the arguments as the JVM decoded them
  /// @throws CommandFailed if an argument is not valid UTF-8
  static String[] read(String[] decoded) throws CommandFailed {
    boolean utf8 = "UTF-8".equalsIgnoreCase(System.getProperty("sun.jnu.encoding"));
    boolean intact = true;
    for (String each : decoded) {
      intact &= each.chars().allMatch(c -> c < 0x80 || (utf8 && c != REPLACEMENT));
    }
    if (intact) {
      return decoded;
    }
    try {
      return ofCommandLine(Files.readAllBytes(COMMAND_LINE), decoded.length);
    } catch (IOException _) {
      return ofJvm(decoded);
    }
  }

  /// Returns the arguments as the JVM decoded them, for systems on which the original bytes are
  /// unavailable. An argument that contains a replacement character is rejected, on the assumption
  /// that decoding has lost bytes.
  static String[] ofJvm(String[] decoded) throws CommandFailed {
    for (int i = 0; i < decoded.length; i++) {
      if (decoded[i].indexOf(REPLACEMENT) >= 0) {
        throw notUtf8(i + 1);
      }
    }
    return decoded;
  }

  /// Decodes the last `count` arguments of a raw command line. The earlier ones belong to the JVM.
  ///
  /// @param bytes all arguments of the process, each terminated by a zero byte
  static String[] ofCommandLine(byte[] bytes, int count) throws CommandFailed {
    List<ByteBuffer> pieces = new ArrayList<>();
    int begin = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == 0) {
        pieces.add(ByteBuffer.wrap(bytes, begin, i - begin));
        begin = i + 1;
      }
    }
    List<String> arguments = new ArrayList<>();
    for (ByteBuffer piece : pieces.subList(pieces.size() - count, pieces.size())) {
      try {
        arguments.add(StandardCharsets.UTF_8.newDecoder().decode(piece).toString());
      } catch (CharacterCodingException _) {
        throw notUtf8(arguments.size() + 1);
      }
    }
    return arguments.toArray(String[]::new);
  }

  private static CommandFailed notUtf8(int number) {
    return CommandFailed.usage(
        "argument "
            + number
            + " is not UTF-8: write a key as base64:DATA, and pass a value on the standard input");
  }
}
