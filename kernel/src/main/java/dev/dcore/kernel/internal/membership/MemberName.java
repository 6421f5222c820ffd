package dev.dcore.kernel.internal.membership;

/// Validates member names and cluster labels, which appear in file names, tables and URLs.
public final class MemberName {
  private static final int LENGTH_MAX = 64;

  private MemberName() {}

  /// Checks that a name is valid.
  ///
  /// @param what a description of the name, with which the error message starts
  /// @return the name
  /// @throws IllegalArgumentException if the name is invalid
  public static String require(String what, String name) {
    boolean legal =
        !name.isEmpty()
            && name.length() <= LENGTH_MAX
            && name.charAt(0) != '.'
            && name.charAt(0) != '-'
            && name.chars().allMatch(MemberName::isNameCharacter);
    if (!legal) {
      throw new IllegalArgumentException(
          what
              + " must have 1 to 64 characters of a-z A-Z 0-9 . _ - and no leading dot or hyphen,"
              + " not \""
              + name
              + "\"");
    }
    return name;
  }

  private static boolean isNameCharacter(int c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '.'
        || c == '_'
        || c == '-';
  }
}
