import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.client.DcoreClient;

/// Runs the same service in a member and in a client of that member, with this data directory.
void main(String[] arguments) throws Exception {
  Path directory = Path.of(arguments[0]);
  try (Dcore member = Node.builder().name("shop").dataDirectory(directory).expect(1).admin().start();
      Dcore client = DcoreClient.connect(directory)) {
    OrderService inMember = new OrderService(member);
    OrderService inClient = new OrderService(client);
    Semaphore billed = new Semaphore(0);
    client.durableTopic("billed", OrderService.Billed.class).subscribe("demo", (_, _) -> billed.release());

    for (int i = 0; i < 10; i++) {
      var order = new OrderService.Order(UUID.randomUUID(), i < 4 ? "ann" : "bob", new BigDecimal("9.99"));
      inMember.place(order);
      inClient.place(order);
    }
    billed.acquire(10);
    IO.println("10 orders were placed twice each");
    IO.println("the member reports " + inMember.report());
    IO.println("the client reports " + inClient.report());
  }
}
