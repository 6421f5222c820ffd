package dev.dcore.kernel.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramsTest {
  @TempDir Path directory;

  @Test
  void aMissingProgramIsNamedWithItsPackage() throws IOException {
    assertTrue(Files.createFile(directory.resolve("curl")).toFile().setExecutable(true));
    Programs programs = new Programs(Map.of("PATH", directory.toString(), "CI", "false"), OS.LINUX);

    assertEquals(Optional.empty(), programs.reasonToSkip("curl"));
    assertEquals(
        Optional.of("etcd is not installed (package etcd-server)"),
        programs.reasonToSkip("curl", "etcd"));
  }

  @ParameterizedTest
  @CsvSource({"CI, true", "CI, True", "DCORE_LEAVE_NOTHING_OUT, 1"})
  void aMissingProgramFailsARunThatMayLeaveNothingOut(String variable, String value) {
    Programs programs =
        new Programs(Map.of("PATH", directory.toString(), variable, value), OS.LINUX);

    assertThrows(AssertionError.class, () -> programs.reasonToSkip("etcd"));
  }

  @Test
  void aProgramFromCondaForgeIsNeverRequired() {
    Programs programs = new Programs(Map.of("PATH", directory.toString(), "CI", "true"), OS.LINUX);

    assertEquals(
        Optional.of("kube-apiserver is not installed (package conda-forge::kubernetes-server)"),
        programs.reasonToSkip("kube-apiserver"));
  }

  @ParameterizedTest
  @CsvSource({"LINUX, true, true", "MAC, false, true", "WINDOWS, false, false"})
  void aTestRunsOnlyOnTheSystemsThatItNeeds(OS system, boolean linux, boolean posix) {
    Programs programs = new Programs(Map.of("CI", "true"), system);

    assertEquals(linux, programs.reasonToSkip("linux").isEmpty());
    assertEquals(posix, programs.reasonToSkip("posix").isEmpty());
  }

  @Test
  void onlyLinuxRequiresPrograms() {
    assertTrue(new Programs(Map.of("CI", "true"), OS.MAC).reasonToSkip("etcd").isPresent());
  }

  @Test
  void aNameThatIsNotInTheTableIsAMistake() {
    assertThrows(
        IllegalArgumentException.class,
        () -> new Programs(Map.of(), OS.LINUX).reasonToSkip("ectd"));
  }
}
