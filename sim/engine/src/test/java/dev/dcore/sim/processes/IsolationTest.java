package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.passes;
import static dev.dcore.sim.processes.Trials.saidBy;
import static dev.dcore.sim.processes.Trials.say;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import java.beans.Introspector;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.ObjectInputFilter;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.rmi.Remote;
import java.rmi.RemoteException;
import java.rmi.registry.LocateRegistry;
import java.rmi.server.UnicastRemoteObject;
import java.security.Security;
import java.sql.DriverManager;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import javax.management.NotificationEmitter;
import javax.management.ObjectName;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The JDK's static state and its properties are a process's own, or the run warns.
@Tag("slow")
class IsolationTest {
  static final class Settings {
    public static void main(String[] arguments) {
      say(Security.getProperty("example.key"));
      say(HttpURLConnection.getFollowRedirects());
      say(DriverManager.getLoginTimeout());
      Security.setProperty("example.key", "set");
      HttpURLConnection.setFollowRedirects(false);
      DriverManager.setLoginTimeout(7);
      ObjectInputFilter.Config.setSerialFilter(ObjectInputFilter.Config.createFilter("maxdepth=5"));
      say(ObjectInputFilter.Config.getSerialFilter());
    }
  }

  @Test
  void aSettingOfTheJdkEndsWithItsProcess() {
    for (int run = 0; run < 2; run++) {
      assertEquals(List.of("null", "true", "0", "maxdepth=5"), saidBy(Settings.class));
    }
    assertNull(ObjectInputFilter.Config.getSerialFilter());
  }

  static final class Configured {
    public static void main(String[] arguments) throws Exception {
      say(Locale.getDefault() + " " + ZoneId.systemDefault() + " " + Charset.defaultCharset());
      say(ObjectInputFilter.Config.getSerialFilter());
      say(List.of(SSLContext.getDefault().getDefaultSSLParameters().getProtocols()));
      try (var _ = new ServerSocket(80)) {
        URI.create("http://localhost/").toURL().openStream().close();
      } catch (SocketTimeoutException _) {
        say("timed out");
      }
      HttpServer server = HttpServer.create(new InetSocketAddress(81), 0);
      server.start();
      var request = HttpRequest.newBuilder(URI.create("http://localhost:81/")).header("Host", "x");
      try (HttpClient client = HttpClient.newHttpClient()) {
        say(client.send(request.build(), HttpResponse.BodyHandlers.ofString()).statusCode());
      }
      server.stop(0);
    }
  }

  @Test
  void theJdkReadsThePropertiesOfTheProcess() {
    passes(
        said -> {
          Simulated.machine("one")
              .property("user.language", "fr")
              .property("user.country", "CA")
              .property("user.timezone", "Europe/Paris")
              .property("file.encoding", "ISO-8859-1")
              .property("jdk.serialFilter", "maxrefs=9")
              .property("jdk.tls.client.protocols", "TLSv1.2")
              .property("sun.net.client.defaultReadTimeout", "2000")
              .property("sun.net.httpserver.nodelay", "true")
              .property("jdk.httpclient.allowRestrictedHeaders", "host")
              .start(Configured.class)
              .awaitExit();
          assertEquals(
              List.of(
                  "fr_CA Europe/Paris ISO-8859-1", "maxrefs=9", "[TLSv1.2]", "timed out", "404"),
              said);
          assertEquals(List.of(), World.current().warnings());
        });
  }

  static final class Sharing {
    public static void main(String[] arguments) throws Exception {
      Introspector.setBeanInfoSearchPath(Introspector.getBeanInfoSearchPath());
      System.setProperty("jdk.tls.maxHandshakeMessageSize", "1");
      var _ = SSLContext.getDefault().createSSLEngine();
    }
  }

  @Test
  void everyRunWarnsOfWhatIsNotSeparated() {
    for (int run = 0; run < 2; run++) {
      passes(
          _ -> {
            Simulated.machine("one")
                .property("java.lang.Integer.IntegerCache.high", "999")
                .property("java.of.the.program", "1")
                .start(Sharing.class)
                .awaitExit();
            assertLinesMatch(
                List.of(
                    "IsolationTest.java:\\d+ calls Introspector.setBeanInfoSearchPath, .*",
                    "a process sets the property java.lang.Integer.IntegerCache.high, .*",
                    "a process sets the property jdk.tls.maxHandshakeMessageSize, .*"),
                World.current().warnings().stream().sorted().toList());
          });
    }
  }

  static final class Redirecting {
    public static void main(String[] arguments) throws Exception {
      say(System.in.read());
      System.setIn(new ByteArrayInputStream(new byte[] {'i', 'n'}));
      var captured = new ByteArrayOutputStream();
      PrintStream before = System.out;
      System.setOut(new PrintStream(captured, true, StandardCharsets.UTF_8));
      System.setErr(System.out);
      Thread.sleep(5_000);
      before.println("not captured");
      System.out.print(arguments[0]);
      IO.print(IO.readln());
      new Exception().printStackTrace();
      say(captured.toString(StandardCharsets.UTF_8).lines().findFirst().orElseThrow());
    }
  }

  @Test
  void eachProcessHasItsOwnStandardStreams() {
    passes(
        said -> {
          var first = Simulated.machine("a").start(Redirecting.class, "a ");
          Simulated.machine("b").start(Redirecting.class, "b ").awaitExit();
          first.awaitExit();
          assertEquals(
              List.of("-1", "-1", "a injava.lang.Exception", "b injava.lang.Exception"),
              said.stream().sorted().toList());
        });
  }

  public interface Named extends Remote {
    String name() throws RemoteException;
  }

  record Server(String name) implements Named {
    public static void main(String[] arguments) throws Exception {
      Server server = new Server(arguments[0]);
      var registry = LocateRegistry.createRegistry(1099);
      registry.bind("named", UnicastRemoteObject.exportObject(server, 0));
      Thread.sleep(10_000);
      Named peer = (Named) LocateRegistry.getRegistry(arguments[1]).lookup("named");
      say(server.name + " calls " + peer.name());
      Thread.sleep(10_000);
      UnicastRemoteObject.unexportObject(server, true);
    }
  }

  @Test
  void eachProcessHasItsOwnRmiRegistry() {
    Trials.Test test =
        said -> {
          var first = Simulated.machine("a").start(Server.class, "a", "b");
          Simulated.machine("b").start(Server.class, "b", "a").awaitExit();
          first.awaitExit();
          assertEquals(List.of("a calls b", "b calls a"), said.stream().sorted().toList());
        };
    Simulated.Outcome first = Trials.calmly(test);

    Trials.assertPassed(first);
    assertEquals(first.traceHash(), Trials.calmly(test).traceHash());
  }

  @Test
  @SuppressWarnings("serial")
  void aLogLevelOfMainEndsWithItsRun() {
    passes(_ -> assertEquals(new Level("AUDIT", 850) {}, Level.parse("AUDIT")));
    passes(_ -> assertThrows(IllegalArgumentException.class, () -> Level.parse("AUDIT")));
  }

  @Test
  void whatMainLogsIsNoPartOfTheTrace() {
    assertEquals(traceAt(Level.OFF), traceAt(Level.ALL));
  }

  private static String traceAt(Level level) {
    Trials.Test logs =
        _ -> {
          var console = new StreamHandler(System.out, new SimpleFormatter());
          console.setLevel(level);
          console.publish(new LogRecord(Level.INFO, "started"));
          console.flush();
        };
    return Trials.calmly(logs).traceHash();
  }

  static final class EditsProperties {
    void main(String[] arguments) {
      String key = "java.lang.Integer.IntegerCache.high";
      Properties all = System.getProperties();
      switch (arguments[0]) {
        case "put" -> all.put(key, "999");
        case "putAll" -> all.putAll(Map.of(key, "999"));
        case "compute" -> all.computeIfAbsent(key, _ -> "999");
        default -> new Properties(all).put(key, "999");
      }
    }
  }

  @Test
  void aPropertyIsNoticedHoweverItIsSet() {
    for (String how : List.of("put", "putAll", "compute", "copy")) {
      passes(
          _ -> {
            Simulated.machine("one").start(EditsProperties.class, how).awaitExit();
            assertEquals(how.equals("copy") ? 0 : 1, World.current().warnings().size(), how);
          });
    }
  }

  @Test
  void aRealBeanThatTheTestReadsIsReported() {
    passes(
        _ -> {
          var memory = new ObjectName(ManagementFactory.MEMORY_MXBEAN_NAME);
          var _ = ManagementFactory.getPlatformMBeanServer().getAttribute(memory, "Verbose");
          assertLinesMatch(
              List.of("IsolationTest.java:\\d+ reads a management bean of the real JVM: .*"),
              World.current().warnings());
        });
  }

  static final class AsksForUser {
    void main(String[] arguments) throws Exception {
      Path real = Path.of(arguments[0]);
      Class<?> unix = Class.forName("com.sun.security.auth.module.UnixSystem");
      Object user = unix.getConstructor().newInstance();
      say(unix.getMethod("getUsername").invoke(user));
      say(Arrays.toString((long[]) unix.getMethod("getGroups").invoke(user)));
      say(PosixFilePermissions.toString(Files.getPosixFilePermissions(real)));
      say(Files.readAttributes(real, "unix:uid,owner"));
      say(Files.getOwner(real).equals(Files.getOwner(Files.createTempFile("own", ""))));
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void realFilesBelongToTheUserOfTheProcess(@TempDir Path directory) throws Exception {
    Path real = Files.createFile(directory.resolve("real"));
    Files.setPosixFilePermissions(real, PosixFilePermissions.fromString("rw-rw-r--"));

    passes(
        said -> {
          Simulated.machine("one")
              .property("user.name", "shop")
              .start(AsksForUser.class, real.toString())
              .awaitExit();
          assertEquals(List.of("shop", "[0]", "rw-r--r--", "{owner=shop, uid=0}", "true"), said);
          assertEquals(List.of(), World.current().warnings());
        });
  }

  static final class AsksForHost {
    void main(String[] files) throws Exception {
      say(System.getProperty("os.version"));
      for (String file : files) {
        say(Files.readAttributes(Path.of(file), "unix:dev,ino"));
      }
      say(Files.readAttributes(Path.of(files[0]), BasicFileAttributes.class).fileKey());
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theKernelAndTheInodesOfTheHostAreHidden(@TempDir Path directory) throws Exception {
    Path real = Files.createFile(directory.resolve("real"));
    Path link = Files.createLink(directory.resolve("link"), real);
    String first = "{dev=2, ino=1073741824}";

    assertEquals(
        List.of("6.1.0", first, first, "{dev=2, ino=1073741825}", "(dev=2,ino=1073741824)"),
        Trials.saidBy(AsksForHost.class, real.toString(), link.toString(), directory.toString()));
  }

  @Test
  void theCollectorOffersTheNotificationsOfARealOne() {
    var real = (NotificationEmitter) ManagementFactory.getGarbageCollectorMXBeans().getFirst();
    var offered = List.of(real.getNotificationInfo());

    passes(
        _ -> {
          var own = (NotificationEmitter) ManagementFactory.getGarbageCollectorMXBeans().getFirst();
          assertEquals(offered, List.of(own.getNotificationInfo()));
        });
  }

  static final class CausesFaults {
    void main() throws Exception {
      Simulated.preempt(Preemption.NONE);
      Simulated.machine("one").pause(Duration.ofMinutes(1));
      Thread.sleep(1);
      say(Duration.ofNanos(Simulated.nanos()).toMinutes());
      Simulated.machine("one").kill();
      say("survived");
    }
  }

  @Test
  void aProcessCanCauseFaults() {
    assertEquals(List.of("1"), Trials.saidBy(CausesFaults.class));
  }
}
