package dev.dcore.sim.campaign.runner;

import java.util.Locale;
import java.util.stream.Stream;

/// The forms in which the whole story of a run can be saved.
public enum ReportFormat {
  HTML,
  TXT,
  JSON;

  /// Returns the format that a file's name asks for. The default is HTML.
  public static ReportFormat of(String fileName) {
    return Stream.of(values())
        .filter(each -> fileName.toLowerCase(Locale.ROOT).endsWith(each.extension()))
        .findFirst()
        .orElse(HTML);
  }

  String extension() {
    return "." + name().toLowerCase(Locale.ROOT);
  }
}
