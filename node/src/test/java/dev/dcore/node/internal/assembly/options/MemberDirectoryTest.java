package dev.dcore.node.internal.assembly.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.disk.DirectoryLock;
import dev.dcore.io.internal.loop.IdentityDirectory;
import dev.dcore.node.internal.diagnostics.AgentLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class MemberDirectoryTest {
  private static final String HOST = ThisMachine.hostName();

  @TempDir private Path parent;

  private MemberDirectory.Choice unnamed(Integer... ports) {
    return new MemberDirectory.Choice(parent, null, List.of(), List.of(ports));
  }

  private MemberDirectory.Choice named(String name, String... voters) {
    return new MemberDirectory.Choice(parent, name, List.of(voters), List.of(7000));
  }

  private MemberDirectory home(String name) {
    return new MemberDirectory(parent.resolve(name), name);
  }

  /// Creates a directory without a saved name, as release 0.7 did.
  private MemberDirectory used(String name) throws IOException {
    var _ = IdentityDirectory.settle(parent.resolve(name));
    return home(name);
  }

  private static void assertRefused(Executable choice, String... mentions) {
    String message = assertThrows(Misconfigured.class, choice).getMessage();
    for (String each : mentions) {
      assertTrue(message.contains(each), message);
    }
  }

  @Test
  void eachInstanceFindsItsDirectoryAndNameUnderANewHostName() throws Exception {
    MemberDirectory first = used("old-7000");
    MemberDirectory second = used("old-7001");

    assertEquals(first, unnamed(7000, 7001, 7002).byDefault(7000));
    assertEquals(second, unnamed(7000, 7001, 7002).byDefault(7001));
    assertEquals(home(HOST + "-7002"), unnamed(7000, 7001, 7002).byDefault(7002));
  }

  @Test
  void soDoesASoleInstanceWithoutAPort() throws Exception {
    used("embedded");
    MemberDirectory old = used("old");
    old.saveName();

    assertEquals(old, unnamed(0).byDefault(0));
  }

  @Test
  void ofSeveralDirectoriesOnlyThatOfThisHostIsChosen() throws Exception {
    used("one-7000");
    MemberDirectory other = used("other-7000");
    assertRefused(() -> unnamed(7000).byDefault(7000), "one-7000", "other-7000", "dcore.name");
    assertEquals(other, named("other-7000").byDefault(7000));

    assertEquals(used(HOST + "-7000"), unnamed(7000).byDefault(7000));
  }

  @Test
  void aNewNameOrPortDoesNotLeaveDataBehind() throws Exception {
    used("old-7000");

    assertRefused(() -> named("new").byDefault(7000), "old-7000");
    assertRefused(() -> unnamed(8000).byDefault(8000), "old-7000");
    assertRefused(() -> unnamed(0).byDefault(0), "old-7000");
  }

  @Test
  void theDirectoriesOfOtherVotersOfAgentsAndOfRunningMembersAreNoObstacle() throws Exception {
    used("a");
    Files.createFile(used("n1").path().resolve(AgentLog.FILE));
    DirectoryLock running = DirectoryLock.acquire(used("running").path());
    try {
      assertEquals(home("b"), named("b", "a", "b").byDefault(7000));
    } finally {
      running.release();
    }
  }

  @Test
  void aHostThatIsAVoterLendsItsName() throws Exception {
    var choice = new MemberDirectory.Choice(parent, null, List.of(HOST), List.of(7000));

    assertEquals(home(HOST), choice.byDefault(7000));
  }

  @Test
  void aVoterWhoseNameWouldChangeWithItsDiskIsRefused() throws Exception {
    var _ = used(HOST + "-7000");
    var choice = new MemberDirectory.Choice(parent, null, List.of(HOST), List.of(7000));

    assertRefused(() -> choice.byDefault(7000), "such as " + HOST + "-7000");
  }

  @Test
  void aGivenDirectoryKeepsItsName() throws Exception {
    MemberDirectory volume = new MemberDirectory(used("volume").path(), "old-7000");
    volume.saveName();

    assertEquals(volume, unnamed(7001).given(volume.path(), 7001));
    assertRefused(() -> named("new").given(volume.path(), 7000), "old-7000", "dcore.name");
  }
}
