package dev.dcore.node.admin;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.store.KvApi;
import java.util.Locale;

/// Parameters of routes that are not declared as endpoints yet.
final class KvRoutes {
  static final int LIST_BYTES = KvApi.PAGE_BYTES;
  private static final int LIST_MAX = 1_000;

  private KvRoutes() {}

  /// Number of keys or leases that a page may have.
  static int limit(Request request) throws RequestRefused {
    return (int)
        request.numberOr("limit", LIST_MAX, 1, Integer.MAX_VALUE, "limit must be a number above 0");
  }

  static long lease(Request request, String parameter) throws RequestRefused {
    return request.number(parameter, 1, Long.MAX_VALUE, "lease must be the number of a lease");
  }

  static ReadLevel level(Request request) throws RequestRefused {
    try {
      return ReadLevel.valueOf(request.textOr("read", "linearizable").toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException _) {
      throw new RequestRefused(400, "read must be linearizable, follower or local");
    }
  }
}
