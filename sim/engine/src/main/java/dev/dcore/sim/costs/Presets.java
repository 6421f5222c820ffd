package dev.dcore.sim.costs;

/// The built-in latency tables of [Regions], from published measurements. Each cell is a round-trip
/// time in milliseconds, as mean ± jitter.
final class Presets {
  /// The median ping on an idle network in table 1 of Grosvenor et al., "Queues don't matter when
  /// you can JUMP them!", NSDI 2015.
  static final Link IN_RACK = new Link(85_000, 0, 0);

  static final String RACK = ",rack\nrack";

  /// Pings between the availability zones of AWS eu-west-1, from Lukas Liesis, "What is AWS EC2
  /// cross availability zones network lag vs inside same zone?", November 2022.
  static final String ZONES =
      """
      ,zone-a,zone-b,zone-c
      zone-a
      zone-b,0.82
      zone-c,0.82,0.82
      """;

  /// Pings between AWS regions on 5 June 2020, measured by Vitor Enes for fantoch
  /// (github.com/vitorenesduarte/fantoch, `latency_aws`), and averaged over both directions.
  static final String CLOUD =
      """
      ,virginia,ohio,california,oregon,canada,ireland,frankfurt,mumbai,singapore,tokyo,\
      sydney,sao-paulo
      virginia,0.3±0.03
      ohio,10.5±0.09,0.1±0.03
      california,59.9±0.08,50.6±0.03,0.1±0.02
      oregon,72.5±3.34,48.5±0.21,21.1±0.14,0.3±0.02
      canada,15.1±0.14,24.1±0.14,78.4±0.62,66.0±0.42,0.1±0.02
      ireland,70.5±0.04,84.8±0.30,141.1±0.03,127.3±0.44,72.4±0.07,0.1±0.03
      frankfurt,85.6±0.08,96.1±0.72,145.6±0.03,157.6±0.10,99.5±0.68,23.8±0.07,0.1±0.02
      mumbai,181.8±0.54,189.4±0.10,231.1±3.25,223.2±2.86,196.6±0.46,118.3±0.39,111.5±0.08,\
      0.1±0.02
      singapore,235.8±6.74,220.2±3.61,181.3±2.45,162.7±0.09,221.3±1.10,186.6±0.03,178.0±0.03,\
      63.1±0.03,0.2±0.02
      tokyo,152.4±0.04,155.5±0.05,111.7±0.13,100.9±0.05,154.7±0.41,204.4±5.16,243.9±0.15,\
      136.7±4.81,77.0±4.02,0.1±0.02
      sydney,198.0±0.09,187.9±0.03,137.1±0.05,138.5±0.22,195.7±0.05,253.7±0.04,281.9±0.03,\
      143.3±0.10,90.5±0.02,104.1±0.36,0.1±0.01
      sao-paulo,113.0±2.58,124.7±0.09,190.2±0.05,180.3±0.06,123.9±0.04,183.6±0.07,203.1±0.05,\
      299.4±0.14,338.1±0.07,267.9±0.49,308.8±0.59,0.2±0.04
      """;

  private Presets() {}
}
