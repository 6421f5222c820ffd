package dev.dcore.cli.sim.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class EstimateTest {
  @Test
  void theIntervalIsThatOfStudentsT() {
    assertEquals("20.0 ±24.8", Estimate.of(DoubleStream.of(10, 20, 30, Double.NaN)).full());
    assertEquals("20.0", Estimate.of(DoubleStream.of(20)).full());
    // The standard error is 0.8165, and t is 2.447 for six degrees of freedom.
    assertEquals(1.998, Estimate.of(DoubleStream.of(1, 2, 3, 4, 5, 6, 7)).margin(), 0.003);
  }
}
