package dev.dcore.testbed.cluster;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A cluster of HashiCorp Serf agents with the LAN defaults and encryption, observed through their
/// logs.
public final class SerfCluster extends RealCluster {
  private static final Pattern EVENT =
      Pattern.compile("EventMember(Join|Failed|Leave|Update): (\\S+)");

  /// The gossip encryption key in Base64. Any 32 bytes will do.
  private static final String KEY = Base64.getEncoder().encodeToString(new byte[32]);

  private static final String SEED_ADDRESS = "127.0.0.1:" + (MEMBER_PORT + 1);
  private static final int RPC_VERSION = 1;

  // MessagePack type bytes for a one-entry map, a one-element array and an empty string.
  private static final char ONE_ENTRY = 0x81;
  private static final char ONE_ELEMENT = 0x91;
  private static final char EMPTY_TEXT = 0xa0;

  private final Place place;
  private final Path directory;
  private final String command;
  private final List<String> names;

  /// Creates the cluster without starting it.
  ///
  /// @throws TestbedFailed if Serf is not installed
  public SerfCluster(Place place, Path directory, int members) throws TestbedFailed {
    this.place = place;
    this.directory = directory;
    this.names = names(1, members);
    this.command =
        Machine.find("serf")
            .orElseThrow(
                () -> new TestbedFailed("the command `serf` is missing: install the package serf"));
  }

  @Override
  public void start() throws TestbedFailed, InterruptedException {
    Bound.await(start(1, List.of()), 1);
    for (int number = 2; number <= names.size(); number++) {
      start(number, List.of("-join=" + SEED_ADDRESS));
    }
  }

  /// Starts the agents without joining them to each other, and returns the start time.
  @Override
  public long startApart() throws TestbedFailed {
    long began = System.nanoTime();
    for (int number = 1; number <= names.size(); number++) {
      start(number, List.of());
    }
    return began;
  }

  /// Makes the named agent join the first one. This calls Serf's RPC port directly, because running
  /// `serf join` would add process startup to the measured time. Each request is a header and a
  /// body, both MessagePack maps.
  @Override
  public void join(String name) throws TestbedFailed {
    String handshake = ONE_ENTRY + text("Command") + text("handshake");
    String version = ONE_ENTRY + text("Version") + (char) RPC_VERSION;
    String join = ONE_ENTRY + text("Command") + text("join");
    String members = ONE_ENTRY + text("Existing") + ONE_ELEMENT + text(SEED_ADDRESS);
    byte[] requests = (handshake + version + join + members).getBytes(StandardCharsets.ISO_8859_1);
    int port = ADMIN_PORT + names.indexOf(name) + 1;
    try (Socket rpc = place.inside(() -> new Socket(InetAddress.getLoopbackAddress(), port))) {
      rpc.setSoTimeout((int) JOIN_MAX.toMillis());
      rpc.getOutputStream().write(requests);
      rpc.shutdownOutput();
      // Ignore the reply. Callers detect a successful join by watching the agents' member lists.
      var _ = rpc.getInputStream().readAllBytes();
    } catch (IOException e) {
      throw new TestbedFailed(
          "the join request to Serf agent " + name + " failed: " + e.getMessage(), e);
    }
  }

  /// A MessagePack string of up to 31 ASCII characters.
  private static String text(String ascii) {
    return (char) (EMPTY_TEXT + ascii.length()) + ascii;
  }

  private Child start(int number, List<String> options) throws TestbedFailed {
    String name = names.get(number - 1);
    List<String> commandLine = new ArrayList<>(place.prefix());
    commandLine.addAll(List.of(command, "agent", "-node=" + name));
    commandLine.add("-bind=127.0.0.1:" + (MEMBER_PORT + number));
    commandLine.add("-encrypt=" + KEY);
    commandLine.add("-rpc-addr=127.0.0.1:" + (ADMIN_PORT + number));
    commandLine.addAll(options);
    Child process =
        Child.start(
            name, commandLine, directory.resolve(name + ".out"), line -> onLogLine(name, line));
    process.whenEnded(() -> board.fail(name, "the process has exited"));
    running.put(name, process);
    return process;
  }

  private void onLogLine(String observer, String line) {
    Matcher event = EVENT.matcher(line);
    if (event.find()) {
      Seen seen =
          switch (event.group(1)) {
            case "Failed" -> Seen.DEAD;
            case "Leave" -> Seen.LEFT;
            default -> Seen.ALIVE;
          };
      board.saw(observer, event.group(2), seen);
    }
  }
}
