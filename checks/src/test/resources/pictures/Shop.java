import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.program.Register;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executors;

/// The lost update of the manual's picture: an order saves the whole user, with a stale address.
public class Shop {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  public static void main(String[] arguments) throws Exception {
    Simulated.heal();
    SimulatedPostgres db =
        SimulatedPostgres.on(Simulated.machine("db"))
            .sql("create table users as select 7 as id, 'Oak St.' as address, 0 as orders")
            .start();
    Simulated.machine("shop").start(Service.class, db.jdbcUrl()).awaitPort(80);
    Register<String> address = Register.of("address", "Oak St.");
    SimulatedClient.run(
        20,
        n -> address.write(n + " Elm St.", () -> send("PUT", "?address=" + n + "+Elm+St.")),
        n -> send("POST", "/orders"),
        n -> address.read(() -> send("GET", "")));
  }

  private static String send(String method, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://shop/users/7" + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofSeconds(2))
            .build();
    return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  public static class Service {
    public static void main(String[] arguments) throws IOException {
      HttpServer server = HttpServer.create(new InetSocketAddress(80), 0);
      server.setExecutor(Executors.newFixedThreadPool(3));
      server.createContext("/", call -> handle(call, arguments[0]));
      server.start();
    }

    private static void handle(HttpExchange call, String url) throws IOException {
      try (call;
          Connection db = DriverManager.getConnection(url)) {
        db.setAutoCommit(false);
        ResultSet user = db.createStatement().executeQuery("select * from users where id = 7");
        user.next();
        String address = user.getString("address");
        if (call.getRequestMethod().equals("GET")) {
          call.sendResponseHeaders(200, address.length());
          call.getResponseBody().write(address.getBytes());
          return;
        }
        String move = call.getRequestURI().getQuery();
        var save = db.prepareStatement("update users set address = ?, orders = ? where id = 7");
        save.setString(1, move == null ? address : move.split("=")[1].replace('+', ' '));
        save.setInt(2, user.getInt("orders") + (move == null ? 1 : 0));
        save.execute();
        db.commit();
        call.sendResponseHeaders(204, -1);
      } catch (SQLException e) {
        throw new IOException(e);
      }
    }
  }
}
