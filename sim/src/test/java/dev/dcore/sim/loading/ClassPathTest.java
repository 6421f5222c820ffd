package dev.dcore.sim.loading;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ClassPathTest {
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
