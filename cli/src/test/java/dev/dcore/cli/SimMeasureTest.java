package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the output and exit codes of `dcore sim measure`.
@Tag("slow")
final class SimMeasureTest {
  @TempDir Path directory;

  private static Ended measure(String options, String... more) {
    String all = "measure --regions virginia,ireland,tokyo --operations 50 " + options;
    return sim(Stream.concat(Stream.of(all.split(" ")), Stream.of(more)).toArray(String[]::new));
  }

  @Test
  void onRequestStaleReadsAreMeasuredAndMarked() throws IOException {
    Path hasty = directory.resolve("Hasty.java");
    sim("new", "--from", "chain", hasty.toString()).succeeded();
    String fromTail = "send(chain.getLast(), new Get(id));";
    Files.writeString(
        hasty, Files.readString(hasty).replace(fromTail, "waiting.remove(id).accept(value);"));

    Ended ended = measure("--allow-stale --runs 1 Chain.java", hasty.toString()).succeeded();

    List<String> rows = ended.out().lines().toList();
    assertTrue(rows.get(0).matches(".* linearizable +stale % +mean age ms .*"), ended::toString);
    assertTrue(rows.get(1).matches("Chain.java .* yes +0 +- .*"), ended::toString);
    assertTrue(rows.get(2).matches(".*Hasty.java .* NO +[1-9][\\d.]* +[1-9].*"), ended::toString);
    assertFalse(ended.out().contains("Every history"), ended::toString);
  }

  @Test
  void aFastWrongProtocolFailsBesideTheRightOnes() throws IOException {
    Path hasty = directory.resolve("Hasty.java");
    Path page = directory.resolve("curves.html");
    sim("new", "--from", "chain", hasty.toString()).succeeded();
    String fromTail = "send(chain.getLast(), new Get(id));";
    Files.writeString(
        hasty, Files.readString(hasty).replace(fromTail, "waiting.remove(id).accept(value);"));

    Ended ended =
        measure(
            "--load 100,200 --runs 1 --json Paxos.java Chain.java",
            hasty.toString(),
            "--report",
            page.toString());

    assertEquals(1, ended.exitCode(), ended::toString);
    JsonObject answer = JsonObject.parse(ended.out());
    assertEquals(
        List.of("Paxos.java", "Paxos.java", "Chain.java", "Chain.java"),
        answer.list("points").stream().map(point -> point.get("protocol")).toList());
    JsonObject failure = answer.list("failures").getFirst();
    assertTrue(failure.text("why").contains("is not linearizable"), failure::toString);
    assertTrue(
        failure.text("replay").endsWith("--operations 50 --vary load=100 --seed 1 --runs 1"),
        failure::toString);
    String html = Files.readString(page);
    assertEquals(4, html.split("<svg").length - 1);
    assertTrue(html.contains("Hasty.java fails") && html.contains(">Paxos.java</text>"));
    assertFalse(html.contains("NaN"));
  }

  @Test
  void eachLeaderHasARowInWhichItsOwnClientsAreFastest() {
    List<List<String>> rows =
        measure("raft --vary leader=each --runs 1 --csv")
            .succeeded()
            .out()
            .lines()
            .map(line -> List.of(line.split(",", -1)))
            .toList();

    List<String> heading = rows.getFirst();
    assertEquals(4, rows.size());
    assertEquals("tokyo;ireland;virginia", rows.getLast().get(heading.indexOf("placement")));
    for (List<String> row : rows.subList(1, 4)) {
      String leader = row.get(heading.indexOf("variables.leader"));
      String own = row.get(heading.indexOf("regions." + leader + ".average"));
      String all = row.get(heading.indexOf("latencyMillis.average"));
      assertTrue(Double.parseDouble(own) < Double.parseDouble(all), row::toString);
    }
  }

  @Test
  void failedOperationsHaveTheirReason() {
    String text =
        measure("Chain.java --load 99 --fault crash:n1@500ms --for 1s --runs 1").succeeded().out();

    assertTrue(text.contains("The first failed operation of Chain.java: n1 has stopped"), text);
  }

  @Test
  void everyFormShowsTheRoundTripsAndTheRegionThatIsCutOff() throws IOException {
    String cut = "raft --reads 0 --load 30 --for 2s --fault partition:tokyo@0s --runs 1";
    Path page = directory.resolve("cut.html");
    Path plot = directory.resolve("cut.svg");

    String text = measure(cut, "--report=" + page).succeeded().out();
    JsonObject json =
        JsonObject.parse(measure(cut, "--json", "--report=" + plot).succeeded().out());
    List<List<String>> csv =
        measure(cut, "--csv").succeeded().out().lines().map(it -> List.of(it.split(","))).toList();

    assertTrue(text.matches("(?s).*failed %, by.* 0 +0 +100\n.*\ntokyo +152.4 ±0.04.*"), text);
    String html = Files.readString(page);
    assertTrue(html.contains("<td>0<td>0<td>100") && html.contains("<td>tokyo<td>152.4"), html);
    String svg = Files.readString(plot);
    assertTrue(svg.contains(": tokyo 100 %") && svg.contains("virginia↔tokyo 152.4"), svg);
    assertEquals("152.4", String.valueOf(json.list("roundTrips").get(2).get("millis")));
    assertEquals("1", csv.get(1).get(csv.get(0).indexOf("regions.tokyo.failed")));
    assertEquals("152.4", csv.get(1).get(csv.get(0).indexOf("roundTripMillis.virginia.tokyo")));
  }

  @Test
  void namesStayTextInASpreadsheet() throws IOException {
    Path links = Files.writeString(directory.resolve("links.csv"), "from,to,rtt\n=A1,@b,2\n");

    Ended ended =
        sim(
            "measure",
            "raft",
            "--regions=" + links,
            "--vary=leader=each",
            "--operations=5",
            "--runs=1",
            "--csv");

    String csv = ended.succeeded().out();
    assertTrue(csv.contains("\nraft,'=A1,100,'=A1;@b;=A1,"), csv);
    assertTrue(csv.contains("\nraft,'@b,100,'@b;=A1;=A1,"), csv);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--vary voter=3                 | did you mean voters?",
        "--vary voters                  | --vary takes a name and values",
        "--vary voters=99               | voters must be between 1 and 15",
        "--vary leader=paris            | there is no region 'paris'",
        "--vary election-timeout=soon   | election-timeout takes times",
        "--load 500..100                | runs backwards",
        "--vary sync=1ms..5ms           | list the values of sync with commas",
        "--vary sync=5                  | sync needs a unit",
        "--report curves.png            | FILE.html or a FILE.svg",
        "--load 0                       | load must be between 1 and",
        "--load 1 --clients 1           | not both",
        "--reads 50                     | reads must be between 0 and 1",
        "--fault crash                  | such as crash:leader@2s",
        "--fault crash:n4@1s            | none of the 3 nodes",
        "--fault crash:n1@2s --for 1s   | must begin before"
      })
  void wrongInputIsOneSentence(String options, String sentence) {
    Ended ended = measure("raft " + options);

    assertEquals(2, ended.exitCode(), ended::toString);
    assertTrue(ended.err().contains(sentence), ended::toString);
  }
}
