package dev.dcore.node.internal.audit;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// The target of an audited call: a key, a key range, or another name such as a queue's. The audit
/// log writes it in one of these forms:
///
/// ```text
/// billing/a     exactly this name
/// billing/*     all names with this prefix
/// billing/…     one or more names, truncated to this prefix
/// a→m           the keys from a (inclusive) to m (exclusive)
/// a→            all keys from a onwards
/// ```
///
/// A byte that is not printable UTF-8 is written as `\xNN`. So are the bytes of `\`, `*`, `→` and
/// `…`, so that no name looks like a range.
///
/// @param to the end of a [Form#RANGE], and otherwise empty
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Name(Form form, byte[] from, byte[] to) {
  /// Length at which names are truncated. The longest keys of Kubernetes objects still fit.
  static final int BYTES_MAX = 384;

  private static final byte[] EMPTY = {};
  private static final String MARKS = "\\*→…";
  private static final int REPLACEMENT_CHARACTER = 0xFFFD;
  private static final HexFormat HEX = HexFormat.of();

  /// Used when the target is unknown. It matches every search by name.
  static final Name UNKNOWN = new Name(Form.TRUNCATED, EMPTY, EMPTY);

  enum Form {
    EXACT(""),
    PREFIX("*"),
    RANGE("→"),
    TRUNCATED("…");

    private final String mark;

    Form(String mark) {
      this.mark = mark;
    }
  }

  static Name of(byte[] name) {
    return name.length <= BYTES_MAX
        ? new Name(Form.EXACT, name, EMPTY)
        : new Name(Form.TRUNCATED, Arrays.copyOf(name, BYTES_MAX), EMPTY);
  }

  static Name of(KeyRange keys) {
    byte[] to = keys.to();
    Name whole =
        Arrays.equals(to, KeyRange.ofPrefix(keys.from()).to())
            ? new Name(Form.PREFIX, keys.from(), EMPTY)
            : new Name(Form.RANGE, keys.from(), to == null ? EMPTY : to);
    // If a bound is too long, fall back to the prefix that all keys of the range share.
    return Math.max(whole.from.length, whole.to.length) <= BYTES_MAX
        ? whole
        : whole.commonPrefix(whole);
  }

  int length() {
    return from.length + to.length;
  }

  /// Returns a truncated name that covers both this name and `other`. It consists of the prefix
  /// that all their keys share.
  Name commonPrefix(Name other) {
    int length = Math.min(sharedPrefixLength(), other.sharedPrefixLength());
    int mismatchIndex = Arrays.mismatch(from, 0, length, other.from, 0, length);
    return new Name(
        Form.TRUNCATED,
        Arrays.copyOf(from, Math.min(BYTES_MAX, mismatchIndex < 0 ? length : mismatchIndex)),
        EMPTY);
  }

  /// Returns the length of the prefix that all keys of this name or range share.
  private int sharedPrefixLength() {
    return form == Form.RANGE ? Math.max(0, Arrays.mismatch(from, to)) : from.length;
  }

  /// Returns whether this name or range may include a name with the given prefix.
  boolean touches(byte[] prefix) {
    return startsWith(from, prefix)
        || switch (form) {
          case EXACT -> false;
          case PREFIX, TRUNCATED -> startsWith(prefix, from);
          case RANGE -> new KeyRange(from, to.length == 0 ? null : to).contains(prefix);
        };
  }

  private static boolean startsWith(byte[] name, byte[] prefix) {
    int mismatchIndex = Arrays.mismatch(name, prefix);
    return mismatchIndex < 0 || mismatchIndex == prefix.length;
  }

  String text() {
    return form == Form.EXACT ? escape(from) : escape(from) + form.mark + escape(to);
  }

  /// The reverse of [#text].
  static Name parse(String text) {
    for (Form form : Form.values()) {
      int mark = form == Form.EXACT ? -1 : text.indexOf(form.mark);
      if (mark >= 0) {
        return new Name(
            form, unescape(text.substring(0, mark)), unescape(text.substring(mark + 1)));
      }
    }
    return new Name(Form.EXACT, unescape(text), EMPTY);
  }

  private static String escape(byte[] bytes) {
    int plain = 0;
    while (plain < bytes.length && isPlain(bytes[plain])) {
      plain++;
    }
    String start = new String(bytes, 0, plain, StandardCharsets.ISO_8859_1);
    if (plain == bytes.length) {
      return start;
    }
    StringBuilder text = new StringBuilder(start);
    for (int i = plain; i < bytes.length; ) {
      // The leading one bits of a UTF-8 character's first byte give the character's length.
      int leadingOnes = Integer.numberOfLeadingZeros(~bytes[i] << 24);
      int length = Math.min(Math.clamp(leadingOnes, 1, 4), bytes.length - i);
      String next = new String(bytes, i, length, StandardCharsets.UTF_8);
      if (next.indexOf(REPLACEMENT_CHARACTER) < 0
          && !MARKS.contains(next)
          && ShownText.isHarmless(next)) {
        text.append(next);
        i += length;
      } else {
        text.append("\\x").append(HEX.toHexDigits(bytes[i++]));
      }
    }
    return text.toString();
  }

  private static boolean isPlain(byte b) {
    return b >= ' ' && b <= '~' && b != '\\' && b != '*';
  }

  /// Turns each `\xNN` into its byte.
  static byte[] unescape(String text) {
    byte[] in = Bytes.utf8(text);
    ByteArrayOutputStream out = new ByteArrayOutputStream(in.length);
    for (int i = 0; i < in.length; ) {
      boolean escaped =
          in[i] == '\\'
              && i + 3 < in.length
              && in[i + 1] == 'x'
              && HexFormat.isHexDigit(in[i + 2])
              && HexFormat.isHexDigit(in[i + 3]);
      out.write(
          escaped
              ? HexFormat.fromHexDigit(in[i + 2]) << 4 | HexFormat.fromHexDigit(in[i + 3])
              : in[i]);
      i += escaped ? 4 : 1;
    }
    return out.toByteArray();
  }
}
