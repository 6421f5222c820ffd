package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReadinessTest {
  @Test
  void allSeeAll() {
    assertNull(
        Readiness.disagreement(
            views(List.of(row("n1", 2), row("n2", 1)), List.of(row("n2", 1), row("n1", 2)))));
  }

  @Test
  void oneDoesNotSeeTheOther() {
    assertEquals(
        "n2 does not see n1 alive",
        Readiness.disagreement(views(List.of(row("n1", 2), row("n2", 1)), List.of(row("n2", 1)))));
  }

  @Test
  void seeingAnEarlierIncarnationIsNotEnough() {
    assertEquals(
        "n2 does not see n1 alive",
        Readiness.disagreement(
            views(List.of(row("n1", 2), row("n2", 1)), List.of(row("n2", 1), row("n1", 1)))));
  }

  @Test
  void aJoiningMemberIsNotReady() {
    MemberInfo joining =
        new MemberInfo("n1", "n1", "alive", "joining", "a:1", 1, null, null, Map.of(), null);
    assertEquals(
        "n1 is still joining",
        Readiness.disagreement(views(List.of(joining), List.of(row("n2", 1), row("n1", 1)))));
  }

  @Test
  void aDrainingMemberIsReady() {
    MemberInfo drained =
        new MemberInfo("n1", "n1", "alive", "draining", "a:1", 1, null, null, Map.of(), null);
    assertNull(
        Readiness.disagreement(
            views(List.of(drained, row("n2", 1)), List.of(row("n2", 1), drained))));
  }

  private static Map<String, List<MemberInfo>> views(List<MemberInfo> n1, List<MemberInfo> n2) {
    Map<String, List<MemberInfo>> views = new LinkedHashMap<>();
    views.put("n1", n1);
    views.put("n2", n2);
    return views;
  }

  private static MemberInfo row(String name, long incarnation) {
    return new MemberInfo(
        name, name, "alive", "up", "a:1", incarnation, null, null, Map.of(), null);
  }
}
