package dev.dcore.spring.orders;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The application's customers, operators and external systems. They are not subject to faults.
public interface Outside {
  /// The discount that version 2 adds to the setting.
  int DISCOUNT = 7;

  /// Returns the key of the account that an order belongs to.
  static String customerOf(int order) {
    return "customer-" + order % 5;
  }

  /// Returns the coupon that version 2 adds to an order and to its account.
  static String couponOf(int order) {
    return "coupon-" + order % 5;
  }

  /// Returns the number of an order to place, or 0 for none.
  int nextOrder(int version);

  /// Reports that the order's job, its message and its account are stored.
  void onPlaced(int order);

  /// Reports an order as it was received by a worker or subscriber.
  void onReceived(int version, int order, @Nullable String coupon);

  /// Returns a limit to set that is higher than all earlier limits, or 0 for none.
  int nextLimit(int version);

  void onLimitSet(int limit);

  void onLimitRead(String instance, int limit);

  void onTick(Instant tick);

  /// Reports a tick whose run is recorded in the store as started but not finished.
  void onUnfinished(Instant tick);

  void onSweep(String instance, long fencingToken);

  /// Returns the number of orders to audit, or 0 if no audit is due.
  int ordersToAudit();

  /// @param stored the stored values as text, by key
  void onAudit(Map<String, String> stored);
}
