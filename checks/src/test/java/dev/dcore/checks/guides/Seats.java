package dev.dcore.checks.guides;

import dev.dcore.node.Records;
import dev.dcore.node.TextKeyValues;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/// A transaction takes effect whole and once, and its listing is current. So each booking gets the
/// next seat, and leaves its idempotency key.
final class Seats implements Guide {
  private record Seat(String guest) {}

  private final Model model;
  private final Ledger bookings;

  Seats(Model model) {
    this.model = model;
    bookings = model.ledger("booking");
  }

  @Override
  public Program start(Reader reader) {
    TextKeyValues store = reader.dcore().keyValues();
    Records<Seat> seats = store.records("seat/", Seat.class);
    Action audit = () -> bookings.read(() -> booked(store.list("seat")));
    return new Program(
        () -> {
          bookings.record(
              id ->
                  store.transact(
                      tx -> {
                        int taken = seats.listIn(tx, "").size();
                        if (tx.get("seated/" + id).isEmpty()) {
                          seats.putIn(tx, "" + taken, new Seat(id));
                          tx.put("seated/" + id, id, Duration.ofDays(1));
                        }
                        return taken;
                      }));
          audit.run();
        },
        audit);
  }

  private List<String> booked(SortedMap<String, String> keys) {
    List<String> ids = List.copyOf(keys.tailMap("seated/").values());
    int seats = keys.size() - ids.size();
    model.expect(seats == ids.size(), seats + " seats are taken after " + ids.size() + " bookings");
    return ids;
  }
}
