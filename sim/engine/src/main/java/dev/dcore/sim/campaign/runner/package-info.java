/// Runs the campaigns of `dcore sim` and of JUnit tests. Start with [Campaign], which runs a
/// [Target] with many seeds and collects [Findings]. [Shrunk] reduces a failing run, and
/// [TestCampaign] does all of this for a test.
///
/// Invariant: this package never lets the verdict of a seed depend on who started the campaign.
@NullMarked
package dev.dcore.sim.campaign.runner;

import org.jspecify.annotations.NullMarked;
