package dev.dcore.sim.costs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegionsTest {
  @Test
  void cloudRegionsComeInTheOrderTypedWhateverTheirSpelling() {
    Regions regions = Regions.of(" Tokyo, São Paulo,virginia,");

    assertEquals(List.of("tokyo", "sao-paulo", "virginia"), regions.names());
    assertEquals(new Link(152_400_000, 40_000, 0), regions.link(0, 2));
    assertEquals(regions.link(0, 1), regions.link(1, 0));
  }

  @Test
  void aZoneIsOneRack() {
    Regions zones = Regions.of("zones");

    assertEquals(820_000, zones.link(0, 2).roundTripNanos());
    assertEquals(Regions.of("rack").link(0, 0), zones.link(1, 1));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ",a,b\na,,28.5\nb,28.5,",
        "Round trips, May 2026\r\n\r\n;A;B;\r\n a ;-;28,5;\r\n;;;\r\nb;;n/a;slow\r\nSource: ping",
        "sep=\t\n\ta\tb\na\nb\t28.5 ms",
        "#,RTT (µs),a,b\n1,a,,28500\n2,b,,",
        "\"one-way, ms\",\"a\",\"b\"\n\"a\",\"\",\"14,25\"\n\"b\",\"\",\"\"",
        "# measured, by hand\nFrom,To,RTT\na,b,2.85E+01\nFrom,To,RTT",
        "b,region,a\n28.5,a,\n,b,28.5",
        "EU & US regions,a,b\na,,28.5\nb",
        "Latency US (ms),a,b\na,,28.5\nb",
        "U.S. sites,a,b\na,,28.5\nb",
        "Region(s),a,b\na,,28.5\nb",
        "S3 latency,a,b\na,,28.5\nb",
        "from us-east-1,a,b\na,,28.5\nb",
        "RTT over 60 s,a,b\na,,28.5\nb",
        "Latency in the US\n,a,b\na,,28.5\nb",
        "Pinged every few seconds\n,a,b\na,,28.5\nb",
        "In µs at first\nms,a,b\na,,28.5\nb",
        "from,to,Ping count,Avg RTT (ms)\na,b,20,28.5",
        "from,to,Pings,Latency\na,b,20,28.5",
        "from,to,rtt_min,rtt_avg,rtt_max\na,b,20,28.5,40",
        "from,to,rttMin,Avg (ms)\na,b,20,28.5",
        "from,to,rtt_p99,rtt_p50\na,b,40,28.5",
        "from,to,RTT stddev,RTT (mean of 20 pings)\na,b,2,28.5",
        "from,to,rtt,RTT last year\na,b,28.5,40",
        "from,to,rtt_ms,rtt_us\na,b,28.5,28500",
        "from,to,Latency,Latency class\na,b,28.5,low",
        "from,to,Latency,One-way\na,b,28.5,14",
        "from,to,rtt_min\na,b,28.5",
        "from,to,RTT_US\na,b,28500",
        "from,to,RTT in us\na,b,28500",
        "from,to,rttMicros\na,b,28500",
        "from,to,rtt_usec\na,b,28500",
        "from,to,RTT(s)\na,b,0.0285",
        "from,to,RTT/2\na,b,14.25",
        "from,to,rtt,unit\na,b,28500,us",
        "from,to,rtt,jitter_max,jitter_avg\na,b,28.5,3,0",
        "rtt_s|source|destination\n0.0285|a|b"
      })
  void tablesAreReadAsSpreadsheetsSaveThem(String csv) {
    Regions regions = Regions.parse(csv);

    assertEquals(List.of("a", "b"), regions.names());
    assertEquals(new Link(28_500_000, 0, 0), regions.link(0, 1));
    assertEquals(new Link(28_500_000, 0, 0), regions.link(1, 0));
  }

  @Test
  void eachDirectionMayHaveItsOwnJitterAndLoss() {
    Regions regions = Regions.parse("from,to,rtt,jitter,loss\na,b,20,2,0.5%\nb,a,30 ± 1,,0.25");

    assertEquals(new Link(20_000_000, 2_000_000, 0.005), regions.link(0, 1));
    assertEquals(new Link(30_000_000, 1_000_000, 0.25), regions.link(1, 0));
  }

  @Test
  void otherNumbersDecideWhetherAMarkSeparatesThousands() {
    assertEquals(1_250_000, Regions.parse(";a;b\na;0,1;1,250\nb").link(0, 1).roundTripNanos());
    assertEquals(1_250_000_000, Regions.parse(";a;b\na;0,1;1.250\nb").link(0, 1).roundTripNanos());
  }

  @Test
  void filesMustBeUtf8(@TempDir Path directory) throws IOException {
    String table = ",Zürich,b\nZürich,,8 ± 1\nb";
    Path file = Files.writeString(directory.resolve("links.csv"), "\uFEFF" + table);
    Regions regions = Regions.of(file.toString());

    assertEquals(List.of("Zürich", "b"), regions.names());
    assertEquals(new Link(8_000_000, 1_000_000, 0), regions.link(1, 0));
    for (Charset charset : List.of(UTF_16, ISO_8859_1)) {
      Files.writeString(file, table, charset);
      assertEquals(
          "cannot read " + file + ": line 1 is not UTF-8 text: save the file as UTF-8",
          assertThrows(IllegalArgumentException.class, () -> Regions.of(file.toString()))
              .getMessage());
    }
  }

  @Test
  void aWrongTableIsRefusedWithItsCause() {
    refused(",a,b,c\na,,1,2\nb\nc", "add the round trip between b and c");
    refused(",a,b\na,,fast\nb", "line 2: 'fast' is not a number");
    refused(",a,b\na,,-3\nb", "line 2: a round trip must be between 0 and 60,000 ms");
    refused(",a,b\na,,1,5\nb", "line 2: 5 has no region above it");
    refused(",a,b\na,,1\nb\nTotal,1,1", "line 4: the row 'Total' has no column of that name");
    refused(",a,b,mean\na,,1,1\nb", "line 2: the column 'mean' has no row of that name");
    refused(";a;b\na;;1,250\nb", "line 2: '1,250' is ambiguous: write 1.250 or 1250");
    refused("from,to,rtt\na,b,1\na,b,2", "line 3: there are two values from a to b");
    refused(",a,b\n-,ms,ms\nc,1,7\nb,7,1", "line 3: the row 'c' has no column of that name");
    refused(
        "1,7\n7,1",
        "expected a matrix with the same regions above and to the left,"
            + " or a list with the columns from, to and rtt");
    refused("from,to,rtt\na,b,1,5", "line 2: 5 has no heading above it");
  }

  @Test
  void aDoubtfulTableThatRelease04ReadGetsOneWarning() {
    warned(
        "from,to,RTT May,RTT June\na,b,1,2",
        new Link(1_000_000, 0, 0),
        "the column 'RTT May' is used, not 'RTT June': rename the correct one to rtt");
    warned(
        "from,to,rtt_min,max_rtt\na,b,1,2",
        new Link(1_000_000, 0, 0),
        "the column 'rtt_min' is used, not 'max_rtt': rename the correct one to rtt");
    warned(
        "from,to,rtt_us,jitter\na,b,9000,5\nb,a,9000,4",
        new Link(9_000_000, 5_000_000, 0),
        "the jitter is read in ms, unlike the round trip: add its unit");
  }

  private static void warned(String csv, Link link, String warning) {
    List<String> warnings = new ArrayList<>();
    assertEquals(link, RoundTripTable.parse(csv, warnings::add).link(0, 1));
    assertEquals(List.of(warning), warnings);
  }

  @Test
  void anAmbiguousTableIsRefused() {
    refused(
        "from,to,Pings\na,b,20",
        "line 1: there is no column rtt: give that name to the column of round trips");
    refused(
        "US,a,b\na,,1\nb",
        "line 1: in 'US', 'US' can be a unit or a name: add the unit, such as (ms) or (µs)");
    refused("ms or µs,a,b\na,,1\nb", "line 1: 'ms or µs' names two units: keep only one");
    refused(
        "RTT or one-way,a,b\na,,1\nb",
        "line 1: 'RTT or one-way' names both one-way times and round trips: keep only one");
    refused(
        "In µs\n,a,b\na,,1\nb",
        "line 1: 'In µs' suggests a unit other than ms: write the unit in column 1 of line 2");
    refused(
        "from,to,rtt\n,,us\na,b,1",
        "line 2: 'us' suggests a unit other than ms: write the unit in column 3 of line 1");
    refused(
        "# One-way\n,a,b\na,,1\nb",
        "line 1: '# One-way' suggests one-way times: write one-way or rtt in column 1 of line 2");
    refused("µs;a;b\na;;92,000\nb", "line 2: '92,000' is ambiguous: write 92.000 or 92000");
  }

  @Test
  void aRegionMayBeNamedLikeAUnit() {
    assertEquals(92_000_000, Regions.parse(",eu,us\neu,,92\nus").link(0, 1).roundTripNanos());
  }

  private static void refused(String csv, String sentence) {
    assertEquals(
        sentence,
        assertThrows(IllegalArgumentException.class, () -> Regions.parse(csv)).getMessage());
  }
}
