import dev.dcore.node.Dcore;
import dev.dcore.spring.JobWorker;
import dev.dcore.spring.OnOneInstance;
import dev.dcore.spring.TopicSubscriber;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@EnableAutoConfiguration
@EnableScheduling
class Boot {
  record Order(int id) {}

  final CompletableFuture<List<Order>> job = new CompletableFuture<>();
  final CompletableFuture<Order> message = new CompletableFuture<>();
  final CompletableFuture<String> tick = new CompletableFuture<>();

  @JobWorker(queue = "orders")
  void work(List<Order> orders) {
    job.complete(orders);
  }

  @TopicSubscriber(topic = "orders", name = "reports")
  void report(Order order) {
    message.complete(order);
  }

  @Scheduled(fixedDelay = 100)
  @OnOneInstance
  void tick() {
    tick.complete("tick");
  }

  public static void main(String[] arguments) throws Exception {
    Thread.currentThread().setContextClassLoader(Boot.class.getClassLoader());
    try (var context =
        new SpringApplicationBuilder(Boot.class)
            .properties("spring.application.name=boot")
            .properties("spring.main.banner-mode=off", "logging.level.root=error")
            .run(
                "--dcore.expect=1", "--dcore.codec=jackson", "--spring.main.lazy-initialization=true")) {
      Dcore dcore = context.getBean(Dcore.class);
      dcore.queue("orders", Object.class).put(List.of(new Order(1))).get();
      dcore.durableTopic("orders", Order.class).publish(new Order(2)).get();
      Boot app = context.getBean(Boot.class);
      IO.println(app.job.get()); // [Order[id=1]]
      IO.println(app.message.get()); // Order[id=2]
      IO.println(app.tick.get()); // tick
    }
  }
}
