package dev.dcore.adapters.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutcomeTest {
  /// The expected outcomes are taken from the source code of the etcd server.
  @ParameterizedTest
  @CsvSource({
    "UNAVAILABLE, etcdserver: no leader, NOT_EXECUTED",
    "RESOURCE_EXHAUSTED, etcdserver: too many requests, NOT_EXECUTED",
    "UNKNOWN, raft proposal dropped, NOT_EXECUTED",
    "UNAVAILABLE, etcdserver: request timed out, UNKNOWN",
    "UNAVAILABLE, etcdserver: server stopped, UNKNOWN",
    "UNAVAILABLE, Network closed for unknown reason, UNKNOWN",
    "RESOURCE_EXHAUSTED, etcdserver: mvcc: database space exceeded, UNKNOWN",
    "DEADLINE_EXCEEDED, , UNKNOWN",
    "UNAUTHENTICATED, etcdserver: invalid auth token, SIGNED_OUT",
    "INVALID_ARGUMENT, etcdserver: revision of auth store is old, SIGNED_OUT",
    "INVALID_ARGUMENT, etcdserver: request is too large, REFUSED",
    "NOT_FOUND, etcdserver: requested lease not found, REFUSED"
  })
  void errorsOfTheServerSayWhetherItExecutedTheRequest(
      Status.Code code, String description, Outcome outcome) {
    assertEquals(outcome, Outcome.of(code.toStatus().withDescription(description), true));
  }

  @Test
  void aRequestThatWasNotSentWasNotExecuted() {
    assertEquals(Outcome.NOT_EXECUTED, Outcome.of(Status.DEADLINE_EXCEEDED, false));
  }
}
