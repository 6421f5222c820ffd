package dev.dcore.testbed.cluster;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Agents of HashiCorp's Serf with its defaults, for a LAN, and a key, watched through what they
/// log.
public final class SerfCluster extends RealCluster {
  private static final Pattern EVENT =
      Pattern.compile("EventMember(Join|Failed|Leave|Update): (\\S+)");

  /// Any 32 bytes, in base 64.
  private static final String KEY = Base64.getEncoder().encodeToString(new byte[32]);

  private final Place place;
  private final Path directory;
  private final String command;
  private final List<String> names;

  /// @throws TestbedFailed when there is no serf on this machine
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
    for (int i = 1; i <= names.size(); i++) {
      String name = names.get(i - 1);
      List<String> words = new ArrayList<>(place.prefix());
      words.addAll(List.of(command, "agent", "-node=" + name));
      words.add("-bind=127.0.0.1:" + (MEMBER_PORT + i));
      words.add("-encrypt=" + KEY);
      words.add("-rpc-addr=127.0.0.1:" + (ADMIN_PORT + i));
      if (i > 1) {
        words.add("-join=127.0.0.1:" + (MEMBER_PORT + 1));
      }
      Child process =
          Child.start(name, words, directory.resolve(name + ".out"), line -> read(name, line));
      process.whenEnded(() -> board.fail(name, "it has ended"));
      running.put(name, process);
      if (i == 1) {
        Bound.await(process, 1);
      }
    }
  }

  private void read(String observer, String line) {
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
