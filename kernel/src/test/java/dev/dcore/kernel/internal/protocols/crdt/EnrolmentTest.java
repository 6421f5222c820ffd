package dev.dcore.kernel.internal.protocols.crdt;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class EnrolmentTest {
  @Test
  void aRollingRestartOfAThousandForgetsNoDepartedMember() {
    assertTrue(Enrolment.writersHighWatermark(999) >= 3 * 1_000);
  }

  @Test
  void departedMembersAreForgottenBeforeTheVectorIsFull() {
    assertTrue(Enrolment.writersHighWatermark(2_000) < Limits.WRITERS_MAX);
  }
}
