package dev.dcore.spring.orders;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.CrdtMultiMap;
import dev.dcore.node.Dcore;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/// Reports stored values as raw text, so that fields unknown to the running version are included.
@Component
public class Auditor {
  private final Dcore dcore;
  private final Outside outside;

  Auditor(Dcore dcore, Outside outside) {
    this.dcore = dcore;
    this.outside = outside;
  }

  @Scheduled(fixedDelayString = "3s")
  void audit() throws DcoreException, InterruptedException {
    int orders = outside.ordersToAudit();
    if (orders == 0) {
      return;
    }
    Map<String, String> stored = new TreeMap<>();
    CrdtMultiMap<byte[]> accounts = dcore.crdts().multiMap("accounts", byte[].class);
    for (int order = 1; order <= orders; order++) {
      read("parcels/" + order, stored);
      read("letters/" + order, stored);
      String customer = Outside.customerOf(order);
      if (!stored.containsKey(customer)) {
        for (byte[] account : accounts.get(customer, Consistency.ALL)) {
          stored.merge(customer, new String(account, UTF_8), String::concat);
        }
      }
    }
    dcore
        .configuration()
        .get("limits")
        .ifPresent(it -> stored.put("limits", new String(it.value(), UTF_8)));
    outside.onAudit(stored);
  }

  /// Reads the record that `dcore schedules` shows.
  @Scheduled(fixedDelayString = "10s")
  void watchReport() throws DcoreException, InterruptedException {
    Optional<String> tick = dcore.keyValues().get("dcore/scheduled/orders/orders.report");
    Optional<String> run = dcore.keyValues().get("dcore/scheduled-run/orders/orders.report");
    if (tick.isPresent() && run.orElseThrow().startsWith("running ")) {
      outside.onUnfinished(Instant.parse(tick.get()));
    }
  }

  private void read(String key, Map<String, String> stored)
      throws DcoreException, InterruptedException {
    dcore.keyValues().get(key).ifPresent(value -> stored.put(key, value));
  }
}
