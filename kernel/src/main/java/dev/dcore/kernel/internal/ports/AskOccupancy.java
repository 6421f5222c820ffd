package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.service.Question;
import java.util.List;

/// Asks how full the node's tables of members and watches are.
public record AskOccupancy() implements Question<List<Occupancy>> {}
