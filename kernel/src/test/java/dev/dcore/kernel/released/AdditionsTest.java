package dev.dcore.kernel.released;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The list of new exports must be complete and current.
class AdditionsTest {
  private final Promises latest = new Promises();
  private final Promises today = new Promises();

  AdditionsTest() {
    latest.add("node.A", "void old()");
    today.addAll("node.A", List.of("void old()", "void added()"));
    today.add("node.B", "is a class");
  }

  @Test
  void aCompleteListPassesWhateverItSaysOfOtherModules() {
    assertDoesNotThrow(() -> check("node.A: void added()", "node.B", "vertx.C"));
  }

  @Test
  void anUnlistedTypeFails() {
    assertComplaint("<node.B>", "node.A: void added()");
  }

  @Test
  void anUnlistedMemberOfAReleasedTypeFails() {
    assertComplaint("<node.A: void added()>", "node.B");
  }

  @Test
  void aLineWithoutAnExportFails() {
    assertComplaint("<node.Gone>", "node.A: void added()", "node.B", "node.Gone");
  }

  private void assertComplaint(String part, String... list) {
    String complaint = assertThrows(AssertionError.class, () -> check(list)).toString();
    assertTrue(complaint.contains(part), complaint);
  }

  private void check(String... list) {
    ReleasedApi.assertListed(today, latest, List.of(list));
  }
}
