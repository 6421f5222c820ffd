package dev.dcore.node.internal.base;

import dev.dcore.kernel.internal.store.Fence;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The grants that `dcore lock` passes to its command, which sends them with each HTTP write. The
/// text has one entry for each enclosing lock, separated by commas:
///
/// ```text
/// STORE.KEY.CREATED
///
/// STORE     the id of the store that has the grant, in hexadecimal; 0 if it is unknown
/// KEY       the holder's key, in Base64 for URLs
/// CREATED   the revision at which that key was created
/// ```
public final class InheritedGrants {
  public static final String VARIABLE = "DCORE_GRANTS";
  public static final String HEADER = "Dcore-Grants";
  public static final String UNKNOWN_STORE = "0";

  private static final Pattern ENTRY =
      Pattern.compile("([0-9a-f]{1,16})\\.([\\w-]+)\\.(\\d{1,18})");

  private InheritedGrants() {}

  /// Returns the grants that this process has inherited, or an empty string.
  ///
  /// @throws IllegalArgumentException if the variable is malformed
  public static String ofThisProcess() {
    String text = System.getenv(VARIABLE);
    var _ = fence(text, UNKNOWN_STORE);
    return text == null ? "" : text.strip();
  }

  /// Returns the text with one more grant.
  public static String with(String text, String store, Fence grant) {
    StringJoiner entries = new StringJoiner(",", text.isEmpty() ? "" : text + ",", "");
    for (Fence.Key key : grant.keys()) {
      String name = Base64.getUrlEncoder().withoutPadding().encodeToString(key.name());
      entries.add(store + "." + name + "." + key.created());
    }
    return entries.toString();
  }

  /// Returns the fence for writes to a store. It omits only grants that are known to be another's.
  ///
  /// @throws IllegalArgumentException if the text is malformed
  public static Fence fence(@Nullable String text, String store) {
    if (text == null || text.isBlank()) {
      return Fence.NONE;
    }
    List<Fence.Key> keys = new ArrayList<>();
    for (String each : text.strip().split(",", -1)) {
      Matcher entry = ENTRY.matcher(each);
      if (!entry.matches() || entry.group(2).length() % 4 == 1) {
        throw new IllegalArgumentException(
            "the grants are malformed: pass on " + VARIABLE + " as `dcore lock` has set it");
      }
      String own = entry.group(1);
      if (own.equals(store) || own.equals(UNKNOWN_STORE) || store.equals(UNKNOWN_STORE)) {
        byte[] name = Base64.getUrlDecoder().decode(entry.group(2));
        keys.add(new Fence.Key(name, Long.parseLong(entry.group(3))));
      }
    }
    return Fence.of(keys).requireOnlyLocks();
  }
}
