package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.node.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewVotersTest {
  @TempDir private Path directory;

  /// Otherwise a later `up` with fewer agents could stop a majority of the voters.
  @ParameterizedTest
  @CsvSource({"1, 2, ''", "1, 4, n2 n3", "3, 5, n4 n5", "1, 7, n2 n3 n4 n5", "5, 7, ''"})
  void aClusterThatGrowsGivesItsVotesToTheOldestAgents(int voting, int agents, String promoted)
      throws IOException {
    List<RecordedNode> nodes = new ArrayList<>();
    List<String> ids = new ArrayList<>();
    for (int i = 1; i <= agents; i++) {
      nodes.add(new RecordedNode("n" + i, "127.0.0.1:1", "127.0.0.1:2", null));
      ids.add(Node.identity(nodes.getLast().directory(directory)).toString());
    }

    assertEquals(
        promoted, String.join(" ", NewVoters.toPromote(nodes, ids.subList(0, voting), directory)));
  }
}
