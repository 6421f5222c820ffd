package dev.dcore.node.internal.coordination.schedules;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinition;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cron expression of `Dcore.schedule`. No other class refers to cron-utils, so a program without
/// a schedule never loads that library.
///
/// When the clocks change, an expression that matches every hour follows the elapsed time. Any
/// other names times of day, each of which is one tick: a skipped time at the moment of the change,
/// and a repeated time at its first occurrence.
record CronTicks(ExecutionTime localTimes, boolean everyHour) implements Schedule.Ticks {
  private static final CronDefinition FIELDS = unixWithSeconds();
  private static final List<String> FIELD_NAMES =
      List.of("second", "minute", "hour", "day of the month", "month", "day of the week");

  /// One item of a field's list. The library accepts more, and guesses what it means.
  private static final Pattern ITEM = Pattern.compile("(\\*|\\w+(-\\w+)?)(/\\d+)?");

  /// @throws IllegalArgumentException if the expression is invalid, or matches no date
  static CronTicks parse(String text) {
    List<String> fields =
        new ArrayList<>(List.of(expand(text.strip()).replace('?', '*').split("\\s+", -1)));
    if (fields.size() == 5) {
      fields.addFirst("0");
    } else if (fields.size() != 6) {
      throw invalid(text, "give five fields, six with seconds, or a macro such as @daily");
    } else if (!fields.get(3).equals("*") && !fields.get(5).equals("*")) {
      // Unix cron needs either day to match, and Spring needs both.
      throw invalid(text, "with six fields, give the day of the month or of the week, not both");
    }
    List<String> days = List.of(fields.get(3), fields.get(5));
    if (!days.contains("*") && days.stream().anyMatch(each -> each.startsWith("*"))) {
      // Here some implementations of Unix cron need both days to match, and others either.
      throw invalid(text, "with a step on *, give the day of the month or of the week, not both");
    }
    for (int i = 0; i < fields.size(); i++) {
      if (!isValid(i, fields.get(i))) {
        throw invalid(text, "\"" + fields.get(i) + "\" is not a valid " + FIELD_NAMES.get(i));
      }
    }
    CronTicks ticks = new CronTicks(times(fields), fields.get(2).matches("(\\*|0-23)(/1)?|0/1"));
    if (ticks.nextLocal(LocalDate.EPOCH.atStartOfDay()) == null) {
      throw invalid(text, "it matches no date");
    }
    return ticks;
  }

  private static CronDefinition unixWithSeconds() {
    CronDefinitionBuilder fields = CronDefinitionBuilder.defineCron();
    CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX)
        .getFieldDefinitions()
        .forEach(fields::register);
    return fields.withSeconds().withValidRange(0, 59).withStrictRange().and().instance();
  }

  private static boolean isValid(int index, String field) {
    List<String> alone = new ArrayList<>(Collections.nCopies(FIELD_NAMES.size(), "*"));
    alone.set(index, field);
    try {
      var _ = times(alone);
      return Stream.of(field.split(",", -1)).allMatch(ITEM.asMatchPredicate());
    } catch (RuntimeException _) {
      return false;
    }
  }

  private static ExecutionTime times(List<String> fields) {
    // The library reads SUN as 7, at which no range can begin.
    String expression = String.join(" ", fields).replaceAll("(?i)(?<=[ ,])SUN-(?=\\S+$)", "0-");
    return ExecutionTime.forCron(new CronParser(FIELDS).parse(expression));
  }

  private static String expand(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "@yearly", "@annually" -> "0 0 1 1 *";
      case "@monthly" -> "0 0 1 * *";
      case "@weekly" -> "0 0 * * 0";
      case "@daily", "@midnight" -> "0 0 * * *";
      case "@hourly" -> "0 * * * *";
      default -> text;
    };
  }

  private static IllegalArgumentException invalid(String text, String reason) {
    return new IllegalArgumentException(
        "the cron expression \"" + text + "\" is invalid: " + reason);
  }

  @Override
  public @Nullable ZonedDateTime next(ZonedDateTime after) {
    ZonedDateTime from = after.truncatedTo(ChronoUnit.SECONDS);
    return everyHour ? nextByElapsedTime(from) : nextTimeOfDay(from);
  }

  private @Nullable ZonedDateTime nextByElapsedTime(ZonedDateTime after) {
    ZoneRules rules = after.getZone().getRules();
    ZoneOffset offset = after.getOffset();
    ZoneOffsetTransition change = rules.nextTransition(after.toInstant());
    LocalDateTime match = nextLocal(after.toLocalDateTime());
    while (match != null && change != null && !match.isBefore(change.getDateTimeBefore())) {
      offset = change.getOffsetAfter();
      match = nextLocal(change.getDateTimeAfter().minusSeconds(1));
      change = rules.nextTransition(change.getInstant());
    }
    return match == null ? null : ZonedDateTime.ofInstant(match, offset, after.getZone());
  }

  private @Nullable ZonedDateTime nextTimeOfDay(ZonedDateTime after) {
    ZoneRules rules = after.getZone().getRules();
    LocalDateTime from = after.toLocalDateTime();
    if (!after.equals(after.withEarlierOffsetAtOverlap())) {
      // The clocks have gone back, and the times that they repeat have had their ticks.
      from = rules.getTransition(from).getDateTimeBefore().minusSeconds(1);
    }
    LocalDateTime match = nextLocal(from);
    if (match == null) {
      return null;
    }
    ZoneOffsetTransition change = rules.getTransition(match);
    return (change != null && change.isGap() ? change.getDateTimeAfter() : match)
        .atZone(after.getZone());
  }

  private @Nullable LocalDateTime nextLocal(LocalDateTime after) {
    return localTimes
        .nextExecution(after.atZone(ZoneOffset.UTC))
        .map(ZonedDateTime::toLocalDateTime)
        .orElse(null);
  }
}
