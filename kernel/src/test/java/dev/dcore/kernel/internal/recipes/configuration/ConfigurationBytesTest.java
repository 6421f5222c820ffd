package dev.dcore.kernel.internal.recipes.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.store.SettingChange;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.kernel.wire.Golden;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Pins the encoding, because stored data must stay readable forever.
class ConfigurationBytesTest {
  private static final SettingChange CURRENT =
      new SettingChange(300, -7, "n1", 1_700_000_000_000L, true, 298, "", "");
  private static final SettingChange PROPOSED =
      new SettingChange(301, 9, "n2", 1_700_000_000_001L, false, 0, "n3", "it is too läte");

  @Test
  void recordsArePinned() throws Exception {
    KeyState.Judge judge = new KeyState.Judge(1L << 60);
    check(
        "configuration-key",
        KeyState.CODEC,
        new KeyState(300, CURRENT, PROPOSED, List.of(judge, judge)));
    check("configuration-verdict", Verdict.CODEC, new Verdict("n3", 9, "it is too late"));
  }

  private static <T> void check(String name, RecordCodec<T> codec, T record) throws Exception {
    Golden.check(name, codec.encode(record));
    assertEquals(record, codec.decode(Golden.read(name)));
  }

  @Test
  void keysArePinned() {
    String name = "a/b%2F c";
    assertEquals(
        "dcore/config/a%2Fb%252F c/value/0000000007",
        new String(ConfigurationKeys.value(name, 7), StandardCharsets.UTF_8));
    assertEquals(
        new ConfigurationKeys(name, "judge", 1L << 60),
        ConfigurationKeys.parse(ConfigurationKeys.judge(name, 1L << 60)));
  }
}
