package dev.dcore.kernel.voters;

import dev.dcore.kernel.identity.NodeId;
import java.util.List;

/// The voters to add and to remove in one reconfiguration, and the rule that asks for it.
public record Change(Rule rule, List<NodeId> add, List<NodeId> remove) {}
