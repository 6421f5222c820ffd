package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Question;
import java.util.Map;

/// Asks a node for the progress of the snapshots that it is sending. The answer maps each receiving
/// replica to the number of bytes sent so far. Only a leader sends snapshots.
public record AskTransfers() implements Question<Map<NodeId, Long>> {}
