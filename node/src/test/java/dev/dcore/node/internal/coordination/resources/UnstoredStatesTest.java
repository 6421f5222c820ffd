package dev.dcore.node.internal.coordination.resources;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnstoredStatesTest {
  private static final byte[] STATE = {1, 2, 3};

  @TempDir private Path directory;

  @Test
  void aStateNeverReplacesALaterOneOrThatOfAnotherResourceOfItsName() throws Exception {
    UnstoredStates states = new UnstoredStates(directory);
    states.keep("a/b", 5, 7, STATE);
    assertArrayEquals(STATE, states.find("a/b", 5, 7));
    assertNull(states.find("a/b", 5, 70));

    states.keep("a/b", 5, 0, new byte[0]);
    assertArrayEquals(new byte[0], states.find("a/b", 5, 0));
    assertNull(states.find("a/b", 9, 0));
  }

  @Test
  void theFormatIsPinnedAndDamageIsReported() throws Exception {
    UnstoredStates states = new UnstoredStates(directory);
    states.keep("r", 5, 7, STATE);
    Path file;
    try (Stream<Path> files = Files.list(directory.resolve("resource-states"))) {
      file = files.findAny().orElseThrow();
    }
    assertEquals("1 5 7 AQID 536347347", Files.readString(file));

    Files.writeString(file, Files.readString(file).replace("AQID", "AQIE"));

    IOException damage = assertThrows(IOException.class, () -> states.find("r", 5, 7));
    assertTrue(damage.getMessage().startsWith(file + " is damaged"));
  }
}
