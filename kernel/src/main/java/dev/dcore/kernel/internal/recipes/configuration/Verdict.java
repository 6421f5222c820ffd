package dev.dcore.kernel.internal.recipes.configuration;

import dev.dcore.kernel.transport.RecordCodec;

/// A program's vote on the last configuration change that it validated.
///
/// @param member the program's name
/// @param change the id of the change. Until the program has voted, this is a placeholder that
///   matches no change
/// @param refusal why the program rejects the change, or empty if it accepts
public record Verdict(String member, long change, String refusal) {
  /// The stored form of a verdict. It is stored under the key [ConfigurationKeys#judge], which is
  /// attached to the lease of the program's session.
  public static final RecordCodec<Verdict> CODEC =
      RecordCodec.<Verdict>of("verdict")
          .text(1, Verdict::member)
          .fixed(2, Verdict::change)
          .text(3, Verdict::refusal)
          .build(in -> new Verdict(in.text(1), in.number(2), in.text(3)));
}
