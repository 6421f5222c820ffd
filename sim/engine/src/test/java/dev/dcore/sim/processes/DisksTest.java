package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.say;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;
import static java.nio.file.StandardWatchEventKinds.OVERFLOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how crashes, power losses and disk faults affect a process's files.
@Tag("slow")
final class DisksTest {
  private static final int SEEDS = 20;

  /// Keeps a counter in a file, optionally with a durability bug, and verifies it at each start.
  static final class Saves {
    private static final Path FILE = Path.of("/data/count");
    private static final Path NEXT = Path.of("/data/count.next");

    void main(String[] how) throws Exception {
      int[] acknowledged = Simulated.shared("acknowledged", int[].class);
      String found = Files.readString(FILE, StandardCharsets.ISO_8859_1);
      assert found.matches("\\d+\\.") : "the file is torn";
      int count = Integer.parseInt(found.replace(".", ""));
      assert count >= acknowledged[0] : "an acknowledged count is lost";
      while (true) {
        save(how[0], ++count + ".");
        acknowledged[0] = count;
        Thread.sleep(400);
      }
    }

    private static void save(String mistake, String text) throws IOException {
      Path target = mistake.equals("in-place") ? FILE : NEXT;
      try (FileChannel file = FileChannel.open(target, CREATE, WRITE, TRUNCATE_EXISTING)) {
        file.write(UTF_8.encode(text));
        if (!mistake.equals("rename-first") && !mistake.equals("no-sync")) {
          file.force(true);
        }
        Files.move(target, FILE, StandardCopyOption.ATOMIC_MOVE);
        if (mistake.equals("rename-first")) {
          file.force(true);
        }
      }
      if (!mistake.equals("no-directory-sync")) {
        try (FileChannel directory = FileChannel.open(FILE.getParent())) {
          directory.force(true);
        }
      }
    }
  }

  private static Set<String> failures(String mistake, FaultKind... kinds) {
    Set<String> reasons = new TreeSet<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      Trials.Test test =
          _ -> {
            Simulated.share("acknowledged", new int[1]);
            Simulated.machine("one").write("/data/count", "0.").start(Saves.class, mistake);
            for (int round = 0; round < 4; round++) {
              Simulated.faults(Duration.ofSeconds(3));
              Thread.sleep(3_000);
              Simulated.heal();
            }
            Thread.sleep(1_000);
          };
      reasons.add(Trials.attempt(seed, Trials.heavy(kinds), test).why().replaceFirst(" \\(.*", ""));
    }
    reasons.remove("");
    return reasons;
  }

  @ParameterizedTest
  @CsvSource({
    "in-place, CRASH, the file is torn",
    "no-sync, POWER_LOSS, the file is torn",
    "rename-first, POWER_LOSS, the file is torn",
    "no-directory-sync, POWER_LOSS, an acknowledged count is lost"
  })
  void aMistakeInASaveIsFound(String mistake, FaultKind kind, String why) {
    Set<String> found = failures(mistake, kind);

    assertTrue(found.contains(why), found::toString);
  }

  @Test
  void aCrashAloneLosesNothingAndACarefulSaveSurvivesAll() {
    assertEquals(Set.of(), failures("no-sync", FaultKind.CRASH));
    assertEquals(
        Set.of(), failures("none", FaultKind.CRASH, FaultKind.POWER_LOSS, FaultKind.DISK_STALLS));
  }

  static final class Appends {
    void main() throws Exception {
      try (var out = new FileOutputStream("/log")) {
        while (true) {
          try {
            out.write(new byte[4_096]);
            out.getFD().sync();
          } catch (IOException e) {
            say(e.getMessage());
          }
          Thread.sleep(20);
        }
      }
    }
  }

  static final class Idles {
    void main() throws InterruptedException {
      Thread.sleep(Duration.ofDays(1));
    }
  }

  private static Simulated.Outcome onFailingDisk(Class<?> main, Set<String> errors) {
    return Trials.attempt(
        1,
        Trials.heavy(FaultKind.DISK_FAILURES, FaultKind.DISK_FULL, FaultKind.PARTITION),
        said -> {
          Simulated.faults(Duration.ofSeconds(30));
          Simulated.machine("one").start(main);
          Simulated.machine("two").start(main);
          Thread.sleep(30_000);
          errors.addAll(said);
        });
  }

  @Test
  void callsFailAndOnlyFaultsWithAnEffectAreCounted() {
    Set<String> errors = new TreeSet<>();
    Simulated.Outcome busy = onFailingDisk(Appends.class, errors);
    Simulated.Outcome idle = onFailingDisk(Idles.class, errors);

    assertEquals(Set.of("Input/output error", "No space left on device", "sync failed"), errors);
    assertTrue(busy.faults().get(FaultKind.DISK_FAILURES) > 0);
    assertEquals(0, busy.faults().get(FaultKind.PARTITION));
    assertEquals(Set.of(0), Set.copyOf(idle.faults().values()));
  }

  static final class Writes {
    void main(String[] names) throws IOException {
      for (String name : names) {
        say(Files.exists(Path.of(name)) ? Files.readString(Path.of(name)) : "none");
        Files.writeString(Path.of(name), "changed");
      }
    }
  }

  @Test
  void eachMachineChangesOnlyItsOwnViewOfTheRealFiles(@TempDir Path real) throws IOException {
    String old = Files.writeString(real.resolve("old"), "real").toString();
    String fresh = real.resolve("new").toString();

    Trials.passes(
        said -> {
          for (String name : List.of("one", "two", "one")) {
            Simulated.machine(name).start(Writes.class, old, fresh).awaitExit();
          }
          assertEquals(List.of("real", "none", "real", "none", "changed", "changed"), said);
        });

    assertEquals("real", Files.readString(Path.of(old)));
    assertFalse(Files.exists(Path.of(fresh)));
  }

  /// Creates a file, then looks it up by its canonical and real paths.
  static final class Resolves {
    void main(String[] directory) throws IOException {
      Path file = Files.createFile(Path.of(directory[0], "new"));
      say(file.toFile().getCanonicalFile().exists());
      say(Files.exists(file.getParent().toRealPath().resolve("new")));
    }
  }

  /// On macOS, the temporary directory is below a symbolic link.
  @Test
  @Needs("posix")
  void aFileBelowARealLinkIsFoundByItsResolvedName(@TempDir Path real) throws IOException {
    Path link =
        Files.createSymbolicLink(
            real.resolve("link"), Files.createDirectory(real.resolve("target")));

    assertEquals(List.of("true", "true"), Trials.saidBy(Resolves.class, link.toString()));
  }

  /// Prepares a data directory the way a node does at startup.
  static final class KeepsPrivate {
    void main(String[] directory) throws IOException {
      Path home = Path.of(directory[0]);
      say(Files.readAttributes(home, PosixFileAttributes.class).isDirectory());
      PrivateFiles.createDirectories(home.resolve("data"));
      say(PrivateFiles.openToOthers(home.resolve("data")));
      say(PosixFilePermissions.toString(Files.getPosixFilePermissions(home.resolve("data"))));
    }
  }

  @Test
  void filesHaveModesOnEverySystem(@TempDir Path real) {
    assertEquals(
        List.of("true", "[]", "rwx------"), Trials.saidBy(KeepsPrivate.class, real.toString()));
  }

  private static boolean survives(long seed, Duration age) {
    boolean[] whole = {false};
    Trials.attempt(
        seed,
        Trials.heavy(FaultKind.CRASH),
        _ -> {
          Simulated.heal();
          SimulatedMachine one = Simulated.machine("one").start(Writes.class, "/unsynced");
          Thread.sleep(age);
          one.losePower();
          whole[0] = new String(one.read("/unsynced"), UTF_8).equals("changed");
        });
    return whole[0];
  }

  @Test
  void theSystemWritesBackAfterHalfAMinute() {
    assertFalse(LongStream.range(0, 10).allMatch(seed -> survives(seed, Duration.ofSeconds(29))));
    assertTrue(LongStream.range(0, 10).allMatch(seed -> survives(seed, Duration.ofSeconds(31))));
  }

  static final class Lists {
    static void main() throws IOException {
      Path directory = Files.createTempDirectory("segments");
      for (int i = 0; i < 10; i++) {
        Files.createFile(directory.resolve("segment-" + i));
      }
      say(List.of(directory.toFile().list()));
    }
  }

  private static List<String> listings(long seed) {
    List<String> all = new ArrayList<>();
    Trials.assertPassed(
        Trials.attempt(
            seed,
            Trials.heavy(FaultKind.CRASH),
            said -> {
              Simulated.heal();
              Lists.main();
              Simulated.machine("one").start(Lists.class).awaitExit();
              all.addAll(said);
            }));
    return all;
  }

  @Test
  void theSeedDecidesTheOrderOfADirectory() {
    List<String> first = listings(1);
    List<String> second = listings(2);

    assertEquals(first, listings(1));
    assertNotEquals(first.getFirst(), second.getFirst());
    assertNotEquals(first.getLast(), second.getLast());
  }

  static final class Reloads {
    void main() throws Exception {
      WatchService watcher = FileSystems.getDefault().newWatchService();
      Path.of("/settings").register(watcher, ENTRY_MODIFY);
      say(watcher.take().pollEvents().getFirst().context());
    }
  }

  @Test
  void aWatchEndsWithItsProcessAndSeesWhatTheTestWrites() {
    Trials.passes(
        said -> {
          SimulatedMachine one = Simulated.machine("one").write("/settings/port", "1");
          one.start(Reloads.class);
          Thread.sleep(5_000);
          one.losePower();
          one.start(Reloads.class);
          Thread.sleep(5_000);
          one.write("/settings/port", "2").awaitExit();
          assertEquals(List.of("port"), said);
        });
  }

  @Test
  void theTestsOwnFilesHaveUrisWatchesAndCreationTimes() {
    Trials.passes(
        _ -> {
          Path directory = Files.createTempDirectory("own");
          Object created = Files.getAttribute(directory, "creationTime");
          WatchService watcher = directory.getFileSystem().newWatchService();
          WatchKey key = directory.register(watcher, ENTRY_CREATE);
          Thread.sleep(1_000);
          for (int i = 0; i < 513; i++) {
            Files.writeString(directory.resolve("file-" + i), "text");
          }
          assertEquals("text", Files.readString(Path.of(directory.toUri().resolve("file-0"))));
          assertEquals(OVERFLOW, key.pollEvents().getFirst().kind());
          assertEquals(created, Files.getAttribute(directory, "creationTime"));
          assertNotEquals(created, Files.getLastModifiedTime(directory));
        });
  }

  static final class Links {
    void main() throws IOException {
      Path first = Files.writeString(Path.of("/first"), "text");
      Files.setAttribute(first, "user:origin", new byte[] {7});
      Files.setAttribute(first, "dos:hidden", true);
      Path link =
          Files.createSymbolicLink(Path.of("/link"), Files.createLink(Path.of("/second"), first));
      Files.delete(first);
      say(((byte[]) Files.getAttribute(link, "user:origin"))[0]);
      say(Files.getAttribute(link, "dos:hidden"));
      try (FileChannel file = FileChannel.open(link)) {
        file.force(true);
      }
    }
  }

  @Test
  void linksShareAttributesAndSurviveAPowerLossOnceSynced() {
    Trials.passes(
        said -> {
          SimulatedMachine one = Simulated.machine("one").start(Links.class);
          one.awaitExit();
          one.losePower();
          assertEquals(List.of("7", "true"), said);
          assertEquals("text", new String(one.read("/link"), UTF_8));
        });
  }

  static final class Dates {
    void main(String[] name) throws IOException {
      Path file = Path.of(name[0]);
      assert file.toFile().lastModified() < System.currentTimeMillis();
      say(Files.getLastModifiedTime(file));
      say(Files.getAttribute(file, "creationTime"));
      say(Files.getLastModifiedTime(Files.move(file, file.resolveSibling("moved"))));
    }
  }

  @Test
  void theTimesOfRealFilesDoNotReachAProcess(@TempDir Path real) throws IOException {
    String file = Files.createFile(real.resolve("file")).toString();

    assertEquals(Collections.nCopies(3, "2000-01-01T00:00:00Z"), Trials.saidBy(Dates.class, file));
  }
}
