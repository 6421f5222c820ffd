package dev.dcore.kernel.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.recipes.Majority;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FaultTest {
  private static final List<String> FIVE = List.of("n1", "n2", "n3", "n4", "n5");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "partition n1",
        "partition n1,n2 / n3,n4,n5",
        "net n2->n3 --delay 200ms --jitter 50ms --drop 5%",
        "net *->n-1- --drop 0.07%",
        "disk n1 --slow 1s500ms",
        "disk n1 --full",
        "disk n1 --fail-sync",
        "pause n4",
        "kill n4"
      })
  void aFaultIsReadAsItIsPrinted(String text) {
    assertEquals(text, Fault.parse(text).toString());
    assertEquals(Fault.parse(text), Fault.parse("  " + text.replace(" ", "   ") + " "));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "flood n1",
        "partition",
        "partition n1 / n1",
        "partition n1 / /",
        "net n1 --drop 5%",
        "net n1->n2",
        "net n1->n2 --drop",
        "net n1->n2 --drop 5",
        "net n1->n2 --drop 101%",
        "net n1->n2 --jitter 5ms",
        "net n1->n2 --delay 2d",
        "net n1->n2 --delay 5ms --delay 6ms",
        "disk n1",
        "disk n1 --slow 0s",
        "disk n1 --full --fail-sync",
        "pause",
        "pause n1 n2",
        "kill ../n1"
      })
  void anInvalidFaultIsRefusedInOneSentence(String text) {
    String why = assertThrows(IllegalArgumentException.class, () -> Fault.parse(text)).getMessage();
    assertTrue(why.length() > 10 && !why.contains("\n"), why);
  }

  @Test
  void membersOnNoSideOfAPartitionReachEveryone() {
    Fault two = Fault.parse("partition n1 / n2");
    assertTrue(two.link("n1", "n2").isCut() && two.link("n2", "n1").isCut());
    assertTrue(two.link("n1", "n3").isClear() && two.link("n3", "n2").isClear());
    Fault one = Fault.parse("partition n1,n2");
    assertTrue(one.link("n1", "n3").isCut() && one.link("n1", "n2").isClear());
    assertTrue(one.link("n3", "n4").isClear());
  }

  @Test
  void aNetFaultAffectsOneDirection() {
    Fault fault = Fault.parse("net n1->* --drop 100%");
    assertTrue(fault.link("n1", "n2").isCut());
    assertTrue(fault.link("n2", "n1").isClear() && fault.link("n1", "n1").isClear());
  }

  @Test
  void aMajorityNeedsALeaderThatEnoughVotersHearAndAnswer() {
    assertTrue(remains("partition n1,n2"));
    assertTrue(remains("partition n1,n2", "pause n1"));
    assertFalse(remains("partition n1,n2", "pause n3"));
    assertFalse(remains("partition n1,n2 / n3,n4 / n5"));
    assertFalse(remains("disk n1 --full", "disk n2 --fail-sync", "kill n3"));
    assertTrue(remains("disk n1 --slow 1s", "net *->* --drop 50%"));
    assertFalse(remains("net *->n1,n2,n3 --drop 100%"));
    assertFalse(Majority.remains(FIVE, Set.of("n1", "n2"), List.of(Fault.parse("kill n3"))));
  }

  @Test
  void aSuspectedVoterMayRunOrNot() {
    assertTrue(mayBeLost("kill n5", "n1", "n2"));
    assertTrue(mayBeLost("kill n5", "n1", "n2", "n3"), "one of the three may be well");
    assertFalse(mayBeLost("kill n5", "n1"));
    assertFalse(mayBeLost("disk n5 --slow 1s", "n1", "n2", "n3"));
  }

  private static boolean mayBeLost(String fault, String... suspected) {
    return Majority.mayBeLost(FIVE, Set.of(), Set.of(suspected), List.of(), Fault.parse(fault));
  }

  private static boolean remains(String... faults) {
    return Majority.remains(FIVE, Set.of(), List.of(faults).stream().map(Fault::parse).toList());
  }
}
