package dev.dcore.node.internal.base.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class SampleTest {
  @Test
  void aLabelIsUnescapedOnce() {
    Sample sample = Sample.parse("jobs{queue=\"C:\\\\new\\n\\\"$1\\\"\"} 1").getFirst();

    assertEquals("C:\\new\n\"$1\"", sample.labels().get("queue"));
  }

  @Test
  void aUnicodeLineSeparatorDoesNotEndASample() {
    assertEquals(1, Sample.parse("jobs{queue=\"a\u2028b\"} 1").size());
  }
}
