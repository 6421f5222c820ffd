package dev.dcore.sim.loading;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClassPathTest {
  @Test
  void mockitoNeedsNoAgentUnlessTheProgramChoosesOtherwise(@TempDir Path classes)
      throws IOException {
    String name = "mockito-extensions/org.mockito.plugins.MockMaker";
    ClassPath path = ClassPath.of(List.of(classes));
    assertEquals("org.mockito.internal.creation.bytebuddy.ByteBuddyMockMaker", first(path, name));

    Files.createDirectories(classes.resolve(name).getParent());
    Files.writeString(classes.resolve(name), "mock-maker-proxy");
    assertEquals("mock-maker-proxy", first(path, name));
  }

  private static String first(ClassPath path, String resource) throws IOException {
    try (var in = path.resources(resource).nextElement().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
    }
  }

  @Test
  void onWindowsAColonSeparatesUnlessItEndsADrive() {
    assertEquals(
        List.of("C:\\shop.jar", "d:/lib/*", "target/classes", "a", "lib/*", "E:\\x", "/y"),
        ClassPath.split("C:\\shop.jar;d:/lib/*:target/classes:a:lib/*\nE:\\x;/y", ';'));
  }

  @Test
  void elsewhereEveryColonSeparates() {
    assertEquals(List.of("a", "/b;c"), ClassPath.split("a:/b;c", ':'));
  }
}
