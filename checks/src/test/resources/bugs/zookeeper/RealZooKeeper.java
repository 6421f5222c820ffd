import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.event.BreakpointEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/// Three real servers on loopback. A debugger chooses the moment of a `kill -9`. A power loss is a
/// kill after which one file is put back to its state at its last sync, which you can verify with
/// `strace -f -y -e fsync,fdatasync`.
class RealZooKeeper {
  private static final int TIMEOUT_MILLIS = 600_000;
  private static final String QUORUM = "org.apache.zookeeper.server.quorum.";

  private final List<Integer> ports = new ArrayList<>();
  private final Process[] servers = new Process[4];
  private Path root;

  private enum Port {
    CLIENT,
    QUORUM,
    ELECTION,
    DEBUGGER
  }

  void main(String[] arguments) throws Exception {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
    Runnable end = () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(new Thread(end));
    root = Files.createTempDirectory(Path.of(""), "zookeeper");
    choosePorts();
    start(1);
    start(3);
    ZooKeeper leader = connect(3);
    create(leader, "/before"); // Both servers must sync it.
    switch (arguments[0]) {
      case "snapshot" -> loseSnapshot();
      case "log" -> loseRecord(leader);
      case "uncommitted" -> keepUncommitted(leader);
      case "epoch" -> missEpoch();
      default -> throw new IllegalArgumentException("expected snapshot, log, uncommitted or epoch");
    }
  }

  private void loseSnapshot() throws Exception {
    kill(1);
    Files.write(root.resolve("zk1/version-2/snapshot.0"), new byte[0]);
    printFailedStart(1);
  }

  private void loseRecord(ZooKeeper leader) throws Exception {
    Path log = root.resolve("zk1/version-2/log.100000001");
    byte[] synced = Files.readAllBytes(log);
    start(2);
    await(() -> hasRole(2, "follower"));
    VirtualMachine debugger = breakAt(1, "sun.nio.ch.FileChannelImpl", "force");
    create(leader, "/acknowledged"); // Servers 2 and 3 sync it.
    awaitBreakpoint(debugger);
    kill(1);
    kill(3);
    start(1);
    create(connect(1), "/after"); // In a new epoch and a new log file.

    kill(1);
    Files.write(log, synced);
    start(1);
    IO.println("after the power loss: " + nodes(1) + " on 1, " + nodes(2) + " on 2");

    // Server 1 becomes the leader, and sends its snapshot to each server that is far behind.
    writeMuch();
    kill(2);
    kill(1); // With only one log file to read, it would send records instead.
    start(1);
    start(3);
    writeMuch();
    start(2);
    printCopies("acknowledged");
  }

  private void keepUncommitted(ZooKeeper leader) throws Exception {
    VirtualMachine debugger = breakAt(1, QUORUM + "FollowerZooKeeperServer", "logRequest");
    leader.create(
        "/uncommitted", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, (_, _, _, _) -> {}, null);
    awaitBreakpoint(debugger);
    Path log = root.resolve("zk3/version-2/log.100000001");
    await(() -> new String(Files.readAllBytes(log)).contains("/uncommitted"));
    kill(1);
    await(() -> !hasRole(3, "leader"));

    // Server 3 is elected again, and dies after its snapshot, before it has a follower.
    debugger = breakAt(3, QUORUM + "Leader", "getEpochToPropose");
    start(1);
    awaitBreakpoint(debugger);
    kill(3);
    start(2);
    await(() -> hasRole(2, "follower"));
    start(3); // After a write in the new epoch, it would get the leader's snapshot instead.
    await(() -> hasRole(3, "follower"));
    printCopies("uncommitted");
  }

  private void missEpoch() throws Exception {
    kill(3);
    start(2);
    await(() -> hasRole(1, "leader"));
    create(connect(1), "/after"); // In a new epoch.

    // The leader waits until server 3 has its breakpoint.
    VirtualMachine leader = breakAt(1, QUORUM + "LearnerHandler", "syncFollower");
    start(3);
    awaitBreakpoint(leader);
    VirtualMachine follower = breakAt(3, QUORUM + "QuorumPeer", "setCurrentEpoch");
    leader.dispose();
    awaitBreakpoint(follower);
    kill(3);
    printFailedStart(3);
  }

  private void printFailedStart(int id) throws Exception {
    start(id);
    IO.println("server " + id + " exits with " + servers[id].waitFor());
    IO.println(Files.readString(root.resolve("zk" + id + "/output")));
  }

  private void printCopies(String node) throws Exception {
    List<List<String>> all = List.of(nodes(1), nodes(2), nodes(3));
    long copies = all.stream().filter(nodes -> nodes.contains(node)).count();
    IO.println(copies + " of 3 servers have the " + node + " node: " + all);
  }

  /// Asks without a session, which would add a record to the logs.
  private boolean hasRole(int id, String role) {
    try (Socket socket = new Socket("127.0.0.1", port(id, Port.CLIENT))) {
      socket.getOutputStream().write("srvr".getBytes());
      return new String(socket.getInputStream().readAllBytes()).contains(role);
    } catch (IOException _) {
      return false;
    }
  }

  private VirtualMachine breakAt(int id, String type, String method) throws Exception {
    var connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(each -> each.name().endsWith("SocketAttach"))
            .findFirst()
            .orElseThrow();
    var arguments = connector.defaultArguments();
    arguments.get("hostname").setValue("127.0.0.1");
    arguments.get("port").setValue("" + port(id, Port.DEBUGGER));
    VirtualMachine server = connector.attach(arguments);
    var start = server.classesByName(type).getFirst().methodsByName(method).getFirst().location();
    server.eventRequestManager().createBreakpointRequest(start).enable();
    return server;
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(100);
    }
  }

  private static void awaitBreakpoint(VirtualMachine debugger) throws InterruptedException {
    while (debugger.eventQueue().remove().stream().noneMatch(BreakpointEvent.class::isInstance)) {}
  }

  private void writeMuch() throws Exception {
    ZooKeeper client = connect(1);
    for (int i = 0; i < 600; i++) {
      client.setData("/after", null, -1, (_, _, _, _) -> {}, null);
    }
    client.setData("/after", null, -1);
  }

  private List<String> nodes(int id) throws Exception {
    return connect(id).getChildren("/", false); // A new session sees all earlier writes.
  }

  private static void create(ZooKeeper client, String path) throws Exception {
    client.create(path, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
  }

  private ZooKeeper connect(int id) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    ZooKeeper client =
        new ZooKeeper(
            "127.0.0.1:" + port(id, Port.CLIENT),
            TIMEOUT_MILLIS,
            event -> {
              if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
              }
            });
    connected.await();
    return client;
  }

  private void start(int id) throws IOException {
    Path directory = Files.createDirectories(root.resolve("zk" + id)).toAbsolutePath();
    Files.writeString(directory.resolve("myid"), "" + id);
    List<String> lines = new ArrayList<>(List.of("tickTime=2000", "initLimit=30", "syncLimit=30"));
    lines.add("admin.enableServer=false");
    lines.add("maxSessionTimeout=" + TIMEOUT_MILLIS);
    lines.add("dataDir=" + directory);
    for (int i = 1; i <= 3; i++) {
      lines.add(
          "server.%d=127.0.0.1:%d:%d;127.0.0.1:%d"
              .formatted(i, port(i, Port.QUORUM), port(i, Port.ELECTION), port(i, Port.CLIENT)));
    }
    servers[id] =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1",
                "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:"
                    + port(id, Port.DEBUGGER),
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                "-cp",
                System.getProperty("java.class.path"),
                "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                Files.write(directory.resolve("zoo.cfg"), lines).toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
  }

  private void kill(int id) throws InterruptedException {
    servers[id].destroyForcibly().waitFor();
  }

  private int port(int id, Port use) {
    return ports.get(3 * use.ordinal() + id - 1);
  }

  private void choosePorts() throws IOException {
    while (ports.size() < 3 * Port.values().length) {
      try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        if (!ports.contains(free.getLocalPort())) {
          ports.add(free.getLocalPort());
        }
      }
    }
  }
}
