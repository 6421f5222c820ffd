package dev.dcore.checks.guides;

import dev.dcore.node.TextKeyValues;
import java.util.List;
import java.util.SortedMap;

/// A transaction takes effect whole and once, so the seats that are left and booked add up.
final class Seats implements Guide {
  private final Model model;
  private final Ledger bookings;

  Seats(Model model) {
    this.model = model;
    bookings = model.ledger("booking");
  }

  @Override
  public Program start(Reader reader) {
    TextKeyValues store = reader.dcore().keyValues();
    Action audit = () -> bookings.read(() -> booked(store.list("seat")));
    return new Program(
        () -> {
          bookings.record(
              id ->
                  store.transact(
                      tx -> {
                        int seats = Integer.parseInt(tx.get("seats").orElse("20")) - 1;
                        tx.put("seats", "" + seats);
                        tx.put("seat/" + id, id);
                        return seats;
                      }));
          audit.run();
        },
        audit);
  }

  private List<String> booked(SortedMap<String, String> keys) {
    List<String> ids = List.copyOf(keys.headMap("seats").values());
    int left = Integer.parseInt(keys.getOrDefault("seats", "20"));
    model.expect(left + ids.size() == 20, left + " of 20 seats are left after " + ids.size());
    return ids;
  }
}
