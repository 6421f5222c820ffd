package dev.dcore.adapters.telemetry;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Measurement;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Converts Micrometer's meters to OTLP metrics: gauges, cumulative sums and histograms. Other
/// kinds of meter are omitted.
final class MetricMessages {
  /// Maps Micrometer's unit names to the Unified Code for Units of Measure, which OTLP uses.
  private static final Map<String, String> UNITS =
      Map.of("seconds", "s", "bytes", "By", "ratio", "1");

  private final long startNanos;
  private final long nowNanos;
  private final Map<String, Metric.Builder> byName = new TreeMap<>();

  /// @param startNanos the start of the cumulative sums, in nanoseconds since the epoch
  private MetricMessages(long startNanos, long nowNanos) {
    this.startNanos = startNanos;
    this.nowNanos = nowNanos;
  }

  static List<Metric> of(List<Meter> meters, long startNanos, long nowNanos) {
    MetricMessages messages = new MetricMessages(startNanos, nowNanos);
    meters.forEach(messages::add);
    return messages.byName.values().stream().map(Metric.Builder::build).toList();
  }

  private void add(Meter meter) {
    if (meter instanceof Timer timer) {
      addHistogram(timer);
    } else if (meter.getId().getType() == Meter.Type.COUNTER) {
      double value =
          meter instanceof FunctionCounter function
              ? function.count()
              : meter.measure().iterator().next().getValue();
      metric(meter)
          .getSumBuilder()
          .setIsMonotonic(true)
          .setAggregationTemporality(AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE)
          .addDataPoints(point(meter, value).setStartTimeUnixNano(startNanos));
    } else if (meter.getId().getType() == Meter.Type.GAUGE) {
      for (Measurement each : meter.measure()) {
        if (Double.isFinite(each.getValue())) {
          metric(meter).getGaugeBuilder().addDataPoints(point(meter, each.getValue()));
        }
      }
    }
  }

  private Metric.Builder metric(Meter meter) {
    Meter.Id id = meter.getId();
    return byName.computeIfAbsent(
        id.getName(),
        name -> {
          String unit = id.getBaseUnit() == null ? "" : id.getBaseUnit();
          String description = id.getDescription();
          return Metric.newBuilder()
              .setName(name)
              .setDescription(description == null ? "" : description)
              .setUnit(
                  meter instanceof Timer
                      ? "s"
                      : UNITS.getOrDefault(unit, unit.isEmpty() ? "" : "{" + unit + "}"));
        });
  }

  private NumberDataPoint.Builder point(Meter meter, double value) {
    return NumberDataPoint.newBuilder()
        .setTimeUnixNano(nowNanos)
        .setAsDouble(value)
        .addAllAttributes(attributes(meter));
  }

  private static Collection<KeyValue> attributes(Meter meter) {
    return meter.getId().getTags().stream()
        .map(tag -> Telemetry.attribute(tag.getKey(), tag.getValue()))
        .toList();
  }

  /// Converts Micrometer's cumulative bucket counts to OTLP's per-bucket counts.
  private void addHistogram(Timer timer) {
    HistogramSnapshot snapshot = timer.takeSnapshot();
    HistogramDataPoint.Builder point =
        HistogramDataPoint.newBuilder()
            .setStartTimeUnixNano(startNanos)
            .setTimeUnixNano(nowNanos)
            .setSum(snapshot.total(TimeUnit.SECONDS))
            .addAllAttributes(attributes(timer));
    long cumulativeCount = 0;
    for (CountAtBucket each : snapshot.histogramCounts()) {
      double bound = each.bucket(TimeUnit.SECONDS);
      if (Double.isFinite(bound)) {
        point.addExplicitBounds(bound).addBucketCounts((long) each.count() - cumulativeCount);
        cumulativeCount = (long) each.count();
      }
    }
    // The snapshot is not atomic, so the buckets may include a sample that the count does not.
    long count = Math.max(cumulativeCount, snapshot.count());
    point.addBucketCounts(count - cumulativeCount).setCount(count);
    metric(timer)
        .getHistogramBuilder()
        .setAggregationTemporality(AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE)
        .addDataPoints(point);
  }
}
