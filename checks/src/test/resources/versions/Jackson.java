import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.dcore.jackson.JacksonCodec;
import dev.dcore.node.Codec;

sealed interface Event {}

record Paid(Instant at, Month month) implements Event {}

record Cancelled(String why) implements Event {}

static class Order {
  public List<Event> events;
  public Date placed;
  @JsonIgnore public String cache;
}

void main() throws Exception {
  Codec codec = JacksonCodec.create();
  Order order = new Order();
  order.events = List.of(new Paid(Instant.ofEpochSecond(0, 1), Month.MAY), new Cancelled("late"));
  order.placed = new Date(1_001);
  order.cache = "excluded";
  Order copy = codec.decode(codec.encode(order, Order.class), Order.class);
  IO.println(copy.events.equals(order.events)); // true
  IO.println(copy.placed.getTime() + " " + copy.cache); // 1001 null

  Event paid = order.events.getFirst();
  IO.println(paid.equals(codec.decode(Codec.JSON_RECORDS.encode(paid), Event.class))); // true
  IO.println(paid.equals(Codec.JSON_RECORDS.decode(codec.encode(paid), Event.class))); // true
}
