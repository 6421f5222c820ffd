/// The options that several simulator commands share, such as [CampaignOptions].
///
/// Invariant: this package never depends on one of those commands.
@NullMarked
package dev.dcore.cli.sim.options;

import org.jspecify.annotations.NullMarked;
