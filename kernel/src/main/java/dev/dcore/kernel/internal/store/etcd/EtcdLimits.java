package dev.dcore.kernel.internal.store.etcd;

/// The limits that one member sets for requests of etcd's API.
///
/// @param requestBytesMax the maximum size of an encoded command
/// @param operationsMax the most comparisons in a transaction, and the most operations in each
///   branch
public record EtcdLimits(int requestBytesMax, int operationsMax) {
  /// The upper bound for `requestBytesMax`. A request and its headers must stay below 4 MiB in
  /// order to fit into a log segment, into the smallest memory budget for log entries in flight,
  /// and into the default message limit of gRPC clients.
  private static final int REQUEST_BYTES_MAX = 3_584 << 10;

  /// The upper bound for `operationsMax`. Replicas must cope with this many operations anyway,
  /// because nested transactions can reach this number under the default limit.
  private static final int OPERATIONS_MAX = 32_768;

  /// etcd's defaults, which every replica accepts.
  public static final EtcdLimits DEFAULT =
      new EtcdLimits(EtcdRules.REQUEST_BYTES_MAX, EtcdRules.OPERATIONS_MAX);

  /// The highest configurable limits. Replicas check a command against them if its sender has
  /// marked it as [oversized][EtcdMessages#oversized].
  public static final EtcdLimits LARGEST = new EtcdLimits(REQUEST_BYTES_MAX, OPERATIONS_MAX);

  /// @throws IllegalArgumentException if a limit is out of range
  public EtcdLimits {
    require("bytes in a request", requestBytesMax, EtcdRules.REQUEST_BYTES_MAX, REQUEST_BYTES_MAX);
    require("operations in a transaction", operationsMax, EtcdRules.OPERATIONS_MAX, OPERATIONS_MAX);
  }

  private static void require(String quantity, int limit, int min, int max) {
    if (limit < min || limit > max) {
      throw new IllegalArgumentException(
          "the limit of "
              + quantity
              + " must be from "
              + min
              + " to "
              + max
              + ", the most that the store accepts");
    }
  }
}
