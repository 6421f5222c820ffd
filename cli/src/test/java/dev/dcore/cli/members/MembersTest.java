package dev.dcore.cli.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MembersTest {
  private static final MemberInfo N1 =
      new MemberInfo(
          "n1",
          "0a",
          "alive",
          "up",
          "127.0.0.1:7101",
          16777216,
          null,
          "a",
          Map.of("zone", "a"),
          null);
  private static final MemberInfo N10 =
      new MemberInfo(
          "n10", "0c", "dead", "up", "127.0.0.1:7110", 16777217, null, null, Map.of(), null);
  private static final MemberInfo N2 =
      new MemberInfo(
          "n2", "0b", "suspect", "up", "127.0.0.1:7102", 33554432, 0.412, null, Map.of(), null);

  @Test
  void membersJsonHasExactlyTheseFields() {
    assertEquals(
        """
        [ {
          "name" : "n1",
          "id" : "0a",
          "state" : "alive",
          "phase" : "up",
          "address" : "127.0.0.1:7101",
          "incarnation" : 16777216,
          "rttMillis" : null,
          "zone" : "a",
          "tags" : {
            "zone" : "a"
          }
        }, {
          "name" : "n2",
          "id" : "0b",
          "state" : "suspect",
          "phase" : "up",
          "address" : "127.0.0.1:7102",
          "incarnation" : 33554432,
          "rttMillis" : 0.412,
          "zone" : null,
          "tags" : { }
        } ]
        """,
        MembersCommand.render(List.of(N2, N1), true));
  }

  @Test
  void membersAreATable() {
    assertEquals(
        """
        NAME  ADDRESS         STATE    INCARNATION  TAGS    ROUND TRIP
        n1    127.0.0.1:7101  alive    16777216     zone=a  -
        n2    127.0.0.1:7102  suspect  33554432     -       0.41 ms
        n10   127.0.0.1:7110  dead     16777217     -       -
        """,
        MembersCommand.render(List.of(N10, N2, N1), false));
  }

  @Test
  void aTagWithACommaIsQuoted() {
    MemberInfo tagged =
        new MemberInfo(
            "n3",
            "0d",
            "alive",
            "up",
            "h:1",
            1,
            null,
            "a,rack=7",
            Map.of("zone", "a,rack=7"),
            null);
    assertEquals("zone=\"a,rack=7\"", MembersCommand.cells(tagged).get(4));
  }

  @Test
  void membersAreFilteredByZoneAndTags() {
    MemberInfo tagged =
        new MemberInfo(
            "n3",
            "0d",
            "alive",
            "up",
            "h:1",
            1,
            null,
            "a",
            Map.of("zone", "a", "rack", "r1"),
            null);
    List<MemberInfo> all = List.of(N1, N2, tagged);
    assertEquals(List.of(N1, tagged), MembersCommand.filter(all, "a", Map.of()));
    assertEquals(List.of(tagged), MembersCommand.filter(all, null, Map.of("rack", "r1")));
    assertEquals(List.of(), MembersCommand.filter(all, "b", Map.of("rack", "r1")));
    assertEquals(all, MembersCommand.filter(all, null, Map.of()));
  }
}
