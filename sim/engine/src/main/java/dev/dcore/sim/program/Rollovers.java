package dev.dcore.sim.program;

import dev.dcore.kernel.base.Choice;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.List;

/// Chooses a moment at which a calendar rolls over.
final class Rollovers {
  private Rollovers() {}

  /// Returns the end of a day, a month or a year, or one of the zone's next two changes of offset.
  /// Consecutive seeds take these in turn, so that a short campaign has them all.
  static Instant after(Instant now, ZoneId zone, long seed, Choice random) {
    LocalDate today = LocalDate.ofInstant(now, zone);
    List<Instant> moments = new ArrayList<>();
    for (LocalDate day :
        List.of(
            today.plusDays(random.between(1, 365)),
            today.withDayOfMonth(1).plusMonths(random.between(1, 12)),
            today.withDayOfYear(1).plusYears(1))) {
      moments.add(day.atStartOfDay(zone).toInstant());
    }
    ZoneOffsetTransition change = zone.getRules().nextTransition(now);
    for (int i = 0; i < 2 && change != null; i++) {
      moments.add(change.getInstant());
      change = zone.getRules().nextTransition(change.getInstant());
    }
    return moments.get(Math.floorMod(seed, moments.size()));
  }
}
