package dev.dcore.checks.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that every method in the main code fits on a screen.
@Tag("static")
class TidyTest {
  private static final int METHOD_LINES_MAX = 60;

  /// The build generates this package with protoc.
  private static final String GENERATED = "dev.dcore.etcd.wire.";

  @Test
  void methodsFitOnAScreen() {
    List<ClassFacts> written =
        Project.mainClasses().stream().filter(each -> !each.name().startsWith(GENERATED)).toList();
    assertEquals("", String.join("\n", longMethods(written, METHOD_LINES_MAX)));
  }

  @Test
  void aLongMethodIsFound() {
    List<ClassFacts> classes = Project.mainClasses();
    assertEquals(false, longMethods(classes, 30).isEmpty(), "no method has over 30 lines");
  }

  private static List<String> longMethods(List<ClassFacts> classes, int linesMax) {
    List<String> broken = new ArrayList<>();
    for (ClassFacts each : classes) {
      each.methodLines()
          .forEach(
              (method, lines) -> {
                if (lines > linesMax) {
                  broken.add(
                      each.name()
                          + "."
                          + method
                          + " has "
                          + lines
                          + " lines: keep the branches and move what they do into methods");
                }
              });
    }
    return broken;
  }
}
