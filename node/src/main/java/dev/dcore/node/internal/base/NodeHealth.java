package dev.dcore.node.internal.base;

/// A node's assessment of its own health.
///
/// @param viewAgreement the fraction of peers whose member list equals this node's, from 0 to 1. It
///   counts only peers that have been in contact recently, and is 1 if there are none
/// @param localHealth the failure detector's local health score, where 0 is healthy. The score
///   rises when there are signs that this node itself is the cause of failed probes. A higher score
///   makes the node slower to suspect others
public record NodeHealth(double viewAgreement, int localHealth) {}
