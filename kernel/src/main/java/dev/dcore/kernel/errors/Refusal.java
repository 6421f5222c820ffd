package dev.dcore.kernel.errors;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;

/// The reason why a call is refused: an error code and a one-sentence error message. An empty
/// message means that the call is not refused.
///
/// Some records hold a refusal as a single `String`. They store the code and the message in that
/// string ([#packed]), and their accessors [#unpack] it. The packed form is never shown, stored or
/// sent.
@Api
public record Refusal(ErrorCode code, String sentence) {
  /// The result of a check that accepts the call.
  public static final Refusal NONE = new Refusal(ErrorCode.FAILED_PRECONDITION, "");

  /// The first character of the packed form is `MARK + code.number()`. U+FDD0 is the first of 32
  /// noncharacters that Unicode reserves for a program's internal use.
  private static final char MARK = 0xFDD0;

  /// Creates a refusal that was received from another node.
  ///
  /// @param number the code's number, as [#number] returns it
  /// @hidden
  @Internal
  public static Refusal received(long number, String sentence) {
    return new Refusal(ErrorCode.numbered(number).orElse(ErrorCode.FAILED_PRECONDITION), sentence);
  }

  /// Restores a refusal from its packed form.
  ///
  /// @param text the result of [#packed], or a plain message
  /// @hidden
  @Internal
  public static Refusal unpack(String text) {
    int number = text.isEmpty() ? 0 : text.charAt(0) - MARK;
    return number > 0 && number < 32 ? received(number, text.substring(1)) : received(0, text);
  }

  /// Encodes the code and the message as one string.
  ///
  /// @hidden
  @Internal
  public String packed() {
    return isEmpty() ? "" : (char) (MARK + code.number()) + sentence;
  }

  /// Returns whether the call is accepted, in which case the code has no meaning.
  public boolean isEmpty() {
    return sentence.isEmpty();
  }

  /// Returns this refusal, or `other` if this one is empty.
  public Refusal or(Refusal other) {
    return isEmpty() ? other : this;
  }

  /// Returns the number under which the code is sent to another node. To save space, the default
  /// code, `FAILED_PRECONDITION`, is sent as 0.
  public int number() {
    return isEmpty() || code == NONE.code ? 0 : code.number();
  }
}
