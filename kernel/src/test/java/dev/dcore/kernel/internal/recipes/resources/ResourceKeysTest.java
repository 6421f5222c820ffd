package dev.dcore.kernel.internal.recipes.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.ResourceType;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Pins the stored encoding of resources, which later versions must be able to read.
class ResourceKeysTest {
  private static final Resource RESOURCE =
      new Resource(
          new ResourceSpec(
              "room",
              3,
              "zone",
              Metadata.of(Map.of("gpu", "yes")),
              Metadata.of(Map.of("floor", "2")),
              "n1",
              "a",
              "m"),
          "n1~7",
          2,
          "n2~8",
          true,
          true,
          true,
          "n1 was draining",
          List.of("n3~9", "n4~a"));

  @Test
  void aResourceKeepsItsBytes() throws MalformedFrame {
    assertBytes(
        "0a300a04726f6f6d10031a047a6f6e65220a0a0367707512037965732a0a0a05666c6f6f7212013232026e313a01"
            + "6142016d12046e317e37180222046e327e38280130013a0f6e312077617320647261696e696e6742096e"
            + "337e390a6e347e614801",
        ResourceKeys.RESOURCES.encode(RESOURCE));
    assertEquals(RESOURCE, ResourceKeys.RESOURCES.decode(ResourceKeys.RESOURCES.encode(RESOURCE)));
  }

  @Test
  void aMemberAndATypeKeepTheirBytes() throws MalformedFrame {
    Host host = new Host("", "n1", Metadata.of(Map.of("zone", "a")), 12, true, 3);
    assertBytes("0a026e3112090a047a6f6e65120161180c20012803", ResourceKeys.HOSTS.encode(host));
    assertEquals(host, ResourceKeys.HOSTS.decode(ResourceKeys.HOSTS.encode(host)));
    ResourceType type = new ResourceType(true, "hash", 100);
    assertBytes("08011204686173681864", ResourceKeys.TYPES.encode(type));
    assertEquals(type, ResourceKeys.TYPES.decode(ResourceKeys.TYPES.encode(type)));
  }

  private static void assertBytes(String expected, byte[] bytes) {
    assertEquals(expected, HexFormat.of().formatHex(bytes));
  }
}
