import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.web.bind.annotation.*;
import org.springframework.web.reactive.function.client.WebClient;

/// Runs a member inside a WebFlux application, which then calls itself.
@EnableAutoConfiguration
@RestController
class Web {
  @GetMapping("/")
  String answer() {
    return "the library answers";
  }

  public static void main(String[] arguments) throws Exception {
    try (var spring = SpringApplication.run(Web.class, "--server.address=127.0.0.1", "--server.port=0")) {
      Member.main(arguments);
      String port = spring.getEnvironment().getProperty("local.server.port");
      WebClient client = WebClient.create("http://127.0.0.1:" + port);
      IO.println(client.get().retrieve().bodyToMono(String.class).block());
    }
  }
}
