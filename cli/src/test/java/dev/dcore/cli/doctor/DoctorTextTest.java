package dev.dcore.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.internal.diagnostics.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class DoctorTextTest {
  private static final List<Finding> FOUND =
      List.of(
          Finding.ok("JDK", "JDK 25 in h"),
          Finding.wrong("n3", "n3 is gone: start it with `dcore up`"));

  @Test
  void doctorJsonHasExactlyTheseFields() {
    assertEquals(
        """
        {
          "well" : false,
          "findings" : [ {
            "level" : "ok",
            "check" : "JDK",
            "sentence" : "JDK 25 in h"
          }, {
            "level" : "wrong",
            "check" : "n3",
            "sentence" : "n3 is gone: start it with `dcore up`"
          } ]
        }
        """,
        DoctorCommand.render(FOUND, true));
  }

  @Test
  void theLastLinePointsAtNotes() {
    Finding fine = FOUND.getFirst();
    Finding note = Finding.note("store", "a replica lags");

    assertEquals("no problems found", lastLine(List.of(fine)));
    assertEquals("no errors found, but read the note above", lastLine(List.of(fine, note)));
    assertEquals("no errors found, but read the 2 notes above", lastLine(List.of(note, note)));
  }

  private static String lastLine(List<Finding> found) {
    return DoctorCommand.render(found, false).lines().toList().getLast();
  }

  @Test
  void doctorPrintsOneLinePerFinding() {
    assertEquals(
        """
        ok     JDK  JDK 25 in h
        wrong  n3   n3 is gone: start it with `dcore up`

        1 problem found
        """,
        DoctorCommand.render(FOUND, false));
  }
}
