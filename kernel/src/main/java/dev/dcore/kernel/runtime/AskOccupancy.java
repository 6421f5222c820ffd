package dev.dcore.kernel.runtime;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Occupancy;
import dev.dcore.kernel.service.Question;
import java.util.List;

/// Asks how full the node's tables of members and watches are.
@Internal
public record AskOccupancy() implements Question<List<Occupancy>> {}
