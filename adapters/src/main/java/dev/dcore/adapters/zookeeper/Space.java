package dev.dcore.adapters.zookeeper;

import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvItem;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.apache.zookeeper.Op;

/// Maps the keys of one namespace (a *space*) to znode paths, and back. The mapping is one-to-one
/// for arbitrary bytes, and each slash in a key becomes a directory.
///
/// ```text
/// /dcore/SPACE/keys/a/b=       the key a/b; directories are container znodes
/// /dcore/SPACE/clock           written as a read barrier, and to obtain a zxid
/// /dcore/SPACE/guards/0…63     detect concurrent key creation; see GUARDS below
/// /dcore/SPACE/leases/7        lease 7
/// /dcore/SPACE/leases/7-ended  the tombstone of lease 7, while its keys are being deleted
/// /dcore/SPACE/members/7/H     lists a key under lease 7; H is the hash of the key's path
/// /dcore/SPACE/bindings/H      the key's most recent lease; see LeasedKeys
/// ```
///
/// Znode names keep visible ASCII characters and most Unicode letters and digits. All other bytes,
/// and the characters `=` and `%`, are escaped as `%XX`. The name of a key's znode ends with `=`.
/// This distinguishes it from a directory, so that the keys `a` and `a/b` can both exist.
record Space(String root) {
  /// The number of guard znodes. Each key hashes to one guard, and creating the key also writes
  /// that guard. A transaction can thus detect concurrent creations by checking guard versions.
  /// More guards mean fewer false conflicts between creations, but a range deletion must check them
  /// all.
  static final int GUARDS = 64;

  private static final String ROOT = "/dcore";
  private static final String KEY_SUFFIX = "=";

  /// Stands for an empty path segment, because a znode name cannot be empty.
  private static final String EMPTY = "%";

  private static final String TOMBSTONE_SUFFIX = "-ended";

  /// A SHA-256 hash is truncated to this length, which still makes collisions infeasible.
  private static final int HASH_BYTES = 20;

  static Space of(String name) {
    return new Space(ROOT + "/" + escape(name.getBytes(StandardCharsets.UTF_8)));
  }

  /// The znodes that every space has, parents first. All spaces share the first one.
  List<String> fixed() {
    List<String> nodes = new ArrayList<>(List.of(ROOT, root, keys(), clock(), root + "/guards"));
    nodes.addAll(List.of(leases(), root + "/members", root + "/bindings"));
    for (int i = 0; i < GUARDS; i++) {
      nodes.add(guard(i));
    }
    return nodes;
  }

  String clock() {
    return root + "/clock";
  }

  /// Returns an operation that writes the clock znode. Callers put it last in a `multi`, because
  /// its result tells them the zxid of the transaction ([Call#revision]).
  Op tick() {
    return Op.setData(clock(), Call.NO_BYTES, -1);
  }

  String guard(byte[] key) {
    // The multiplication (Fibonacci hashing) spreads similar keys across the guards.
    return guard(Math.floorMod((Arrays.hashCode(key) * 0x9E3779B9) >>> 16, GUARDS));
  }

  String guard(int number) {
    return root + "/guards/" + number;
  }

  String keys() {
    return root + "/keys";
  }

  String leases() {
    return root + "/leases";
  }

  String leaseNode(long lease) {
    return leases() + "/" + lease;
  }

  String tombstone(long lease) {
    return leaseNode(lease) + TOMBSTONE_SUFFIX;
  }

  /// Parses the lease id from the path of a lease or tombstone. Returns 0 if the znode's name is
  /// not a lease id.
  static long leaseOf(String path) {
    try {
      return Long.parseLong(
          path.substring(path.lastIndexOf('/') + 1).replace(TOMBSTONE_SUFFIX, ""));
    } catch (NumberFormatException _) {
      return 0;
    }
  }

  String members(long lease) {
    return root + "/members/" + lease;
  }

  /// Returns the path of the znode that lists a key as a member of the lease.
  ///
  /// @param node the path of the key
  String member(long lease, String node) {
    return members(lease) + "/" + hash(node);
  }

  /// Returns the path of the znode that records a key's lease.
  ///
  /// @param node the path of the key
  String binding(String node) {
    return root + "/bindings/" + hash(node);
  }

  private static String hash(String node) {
    try {
      byte[] name = node.getBytes(StandardCharsets.UTF_8);
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(name), 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JVM", e);
    }
  }

  /// The `long` at the start of a znode's data; 0 if the data is too short.
  static long number(byte[] data) {
    return data.length < Long.BYTES ? 0 : ByteBuffer.wrap(data).getLong();
  }

  /// The path of a key's znode.
  String node(byte[] key) {
    int slash = lastSlash(key, key.length);
    return directory(Arrays.copyOf(key, slash + 1))
        + "/"
        + escape(Arrays.copyOfRange(key, slash + 1, key.length))
        + KEY_SUFFIX;
  }

  /// The path of a directory's znode.
  ///
  /// @param prefix the prefix of its keys: empty, or ending with a slash
  String directory(byte[] prefix) {
    StringBuilder path = new StringBuilder(keys());
    int from = 0;
    for (int at = 0; at < prefix.length; at++) {
      if (prefix[at] == '/') {
        String name = escape(Arrays.copyOfRange(prefix, from, at));
        path.append('/').append(name.isEmpty() ? EMPTY : name);
        from = at + 1;
      }
    }
    return path.toString();
  }

  /// The key prefix of the deepest directory that contains the whole range.
  static byte[] commonPrefix(KeyRange range) {
    byte[] from = range.from();
    for (int slash = lastSlash(from, from.length); slash >= 0; slash = lastSlash(from, slash)) {
      byte[] prefix = Arrays.copyOf(from, slash + 1);
      byte[] end = KeyRange.ofPrefix(prefix).to();
      byte[] to = range.to();
      if (end == null || (to != null && Arrays.compareUnsigned(to, end) <= 0)) {
        return prefix;
      }
    }
    return new byte[0];
  }

  private static int lastSlash(byte[] bytes, int before) {
    int at = before - 1;
    while (at >= 0 && bytes[at] != '/') {
      at--;
    }
    return at;
  }

  static boolean isKey(String node) {
    return node.endsWith(KEY_SUFFIX);
  }

  /// The inverse of [#node].
  byte[] key(String node) {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    String[] names = node.substring(keys().length() + 1).split("/", -1);
    for (int i = 0; i < names.length; i++) {
      boolean last = i == names.length - 1;
      key.writeBytes(unescape(last ? names[i].substring(0, names[i].length() - 1) : names[i]));
      if (!last) {
        key.write('/');
      }
    }
    return key.toByteArray();
  }

  /// Decodes the name of a child znode, and appends it to its directory's key prefix. The result is
  /// a whole key, or a longer prefix if the child is a subdirectory.
  static byte[] childKey(byte[] prefix, String child) {
    boolean key = isKey(child);
    byte[] name = unescape(key ? child.substring(0, child.length() - 1) : child);
    byte[] whole = Arrays.copyOf(prefix, prefix.length + name.length + (key ? 0 : 1));
    System.arraycopy(name, 0, whole, prefix.length, name.length);
    if (!key) {
      whole[whole.length - 1] = '/';
    }
    return whole;
  }

  /// The ancestors of a znode, deepest first, ending with the root of all keys.
  List<String> ancestors(String node) {
    List<String> ancestors = new ArrayList<>();
    String at = node;
    while (at.length() > keys().length()) {
      at = at.substring(0, at.lastIndexOf('/'));
      ancestors.add(at);
    }
    return ancestors;
  }

  KvItem item(byte[] key, Znode node) {
    return new KvItem(
        key,
        node.data(),
        node.stat().getCzxid(),
        node.stat().getMzxid(),
        version(node.stat().getVersion()),
        node.lease());
  }

  /// Converts a znode's version, which starts at 0, to a key's, which starts at 1.
  static int version(int dataVersion) {
    return dataVersion < 0 ? Integer.MAX_VALUE : dataVersion + 1;
  }

  /// Escapes one slash-separated segment of a key, so that it is a valid znode name.
  private static String escape(byte[] part) {
    int plain = 0;
    while (plain < part.length && isPlain(part[plain])) {
      plain++;
    }
    if (plain == part.length && plain > 0 && part[0] != '.') {
      return new String(part, StandardCharsets.US_ASCII);
    }
    String text = new String(part, StandardCharsets.UTF_8);
    boolean validUtf8 = Arrays.equals(text.getBytes(StandardCharsets.UTF_8), part);
    Charset charset = validUtf8 ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
    StringBuilder name = new StringBuilder();
    new String(part, charset).codePoints().forEach(each -> append(name, each, charset));
    // ZooKeeper reserves these two names.
    return text.equals(".") || text.equals("..") ? "%2E" + name.substring(1) : name.toString();
  }

  private static boolean isPlain(int ascii) {
    return ascii > ' ' && ascii < 0x7F && ascii != '%' && ascii != '=';
  }

  private static void append(StringBuilder name, int character, Charset charset) {
    boolean plain =
        character < 0x80
            ? isPlain(character)
            : charset.equals(StandardCharsets.UTF_8)
                && Character.isBmpCodePoint(character)
                && Character.isLetterOrDigit(character);
    if (plain) {
      name.appendCodePoint(character);
      return;
    }
    for (byte each : Character.toString(character).getBytes(charset)) {
      name.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
    }
  }

  /// Unescapes a znode name into the original bytes.
  private static byte[] unescape(String name) {
    if (name.equals(EMPTY)) {
      return new byte[0];
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int at = 0; at < name.length(); at++) {
      if (name.charAt(at) == '%') {
        bytes.write(HexFormat.fromHexDigits(name, at + 1, at + 3));
        at += 2;
      } else {
        bytes.writeBytes(name.substring(at, at + 1).getBytes(StandardCharsets.UTF_8));
      }
    }
    return bytes.toByteArray();
  }
}
