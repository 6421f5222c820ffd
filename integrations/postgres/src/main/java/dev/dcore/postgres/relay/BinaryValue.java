package dev.dcore.postgres.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.StringJoiner;
import java.util.UUID;

/// Decodes a value that a driver or the server has sent in PostgreSQL's binary format.
final class BinaryValue {
  // The object ids of types.
  private static final int BOOL = 16;
  private static final int BYTEA = 17;
  private static final int INT8 = 20;
  private static final int INT2 = 21;
  private static final int INT4 = 23;
  private static final int OID = 26;
  private static final int FLOAT4 = 700;
  private static final int FLOAT8 = 701;
  private static final int DATE = 1082;
  private static final int TIME = 1083;
  private static final int TIMESTAMP = 1114;
  private static final int TIMESTAMPTZ = 1184;
  private static final int INTERVAL = 1186;
  private static final int TIMETZ = 1266;
  private static final int NUMERIC = 1700;
  private static final int UUID_TYPE = 2950;
  private static final int JSONB = 3802;

  private static final int DIMENSIONS_MAX = 6;
  private static final Instant EPOCH = Instant.parse("2000-01-01T00:00:00Z");

  private BinaryValue() {}

  /// Returns the value as text, or in hex if it cannot be decoded.
  static String text(ByteBuffer value, int type) {
    try {
      return decode(value.slice(), type, false);
    } catch (BufferUnderflowException | IndexOutOfBoundsException | DateTimeException _) {
      return hex(value);
    }
  }

  private static String decode(ByteBuffer value, int type, boolean isElement) {
    return switch (type) {
      case BOOL -> value.get() != 0 ? "t" : "f";
      case BYTEA -> hex(value);
      case INT2 -> Short.toString(value.getShort());
      case INT4 -> Integer.toString(value.getInt());
      case OID -> Integer.toUnsignedString(value.getInt());
      case INT8 -> Long.toString(value.getLong());
      case FLOAT4 -> Float.toString(value.getFloat());
      case FLOAT8 -> Double.toString(value.getDouble());
      case NUMERIC -> numeric(value);
      case DATE -> date(value.getInt());
      case TIME -> time(value.getLong());
      case TIMETZ -> time(value.getLong()) + ZoneOffset.ofTotalSeconds(-value.getInt());
      case TIMESTAMP -> timestamp(value.getLong()).replace("Z", "");
      case TIMESTAMPTZ -> timestamp(value.getLong());
      case INTERVAL -> interval(value.getLong(), value.getInt(), value.getInt());
      case UUID_TYPE -> new UUID(value.getLong(), value.getLong()).toString();
      case JSONB -> string(value.slice(1, value.remaining() - 1));
      // Enums and their arrays have no fixed ids. Unlike a string, an array begins with a zero.
      default ->
          !isElement && value.hasRemaining() && value.get(0) == 0 ? array(value) : string(value);
    };
  }

  private static String date(int days) {
    return switch (days) {
      case Integer.MAX_VALUE -> "infinity";
      case Integer.MIN_VALUE -> "-infinity";
      default -> LocalDate.ofInstant(EPOCH, ZoneOffset.UTC).plusDays(days).toString();
    };
  }

  private static String time(long micros) {
    return LocalTime.ofNanoOfDay(micros * 1_000).toString();
  }

  private static String timestamp(long micros) {
    if (micros == Long.MAX_VALUE || micros == Long.MIN_VALUE) {
      return micros > 0 ? "infinity" : "-infinity";
    }
    return EPOCH.plus(micros, ChronoUnit.MICROS).toString();
  }

  private static String interval(long micros, int days, int months) {
    String time = Duration.of(micros, ChronoUnit.MICROS).toString().substring(1);
    return "P" + (months == 0 ? "" : months + "M") + (days == 0 ? "" : days + "D") + time;
  }

  /// Formats a binary NUMERIC. Its header has four 16-bit fields: digit count, weight of the first
  /// digit, sign and scale. The digits follow, in base 10,000.
  private static String numeric(ByteBuffer value) {
    int digits = value.getChar();
    int weight = value.getShort();
    int sign = value.getChar();
    int scale = value.getChar();
    BigDecimal sum = BigDecimal.ZERO;
    for (int i = 0; i < digits; i++) {
      sum = sum.add(BigDecimal.valueOf(value.getShort(), 4 * (i - weight)));
    }
    String magnitude = sum.setScale(scale, RoundingMode.DOWN).toPlainString();
    return switch (sign) {
      case 0 -> magnitude;
      case 0x4000 -> "-" + magnitude;
      case 0xd000 -> "Infinity";
      case 0xf000 -> "-Infinity";
      default -> "NaN";
    };
  }

  /// Lists an array's elements, without nesting. Its header has 32-bit fields: the number of
  /// dimensions, whether there are nulls, the elements' type, and two bounds for each dimension.
  private static String array(ByteBuffer value) {
    int dimensions = value.getInt(0);
    int type = value.getInt(8);
    if (dimensions > DIMENSIONS_MAX || value.getInt(4) >>> 1 != 0 || type == 0) {
      return hex(value);
    }
    StringJoiner text = new StringJoiner(",", "{", "}");
    int offset = 12 + 8 * dimensions;
    while (offset < value.limit()) {
      int length = value.getInt(offset);
      text.add(length < 0 ? "NULL" : decode(value.slice(offset + 4, length), type, true));
      offset += 4 + Math.max(0, length);
    }
    return text.toString();
  }

  private static String string(ByteBuffer value) {
    String text = new String(value.array(), value.arrayOffset(), value.limit(), UTF_8);
    return text.chars().anyMatch(each -> each < '\t' || each == 0xfffd) ? hex(value) : text;
  }

  private static String hex(ByteBuffer value) {
    return "\\x"
        + HexFormat.of()
            .formatHex(value.array(), value.arrayOffset(), value.arrayOffset() + value.limit());
  }
}
