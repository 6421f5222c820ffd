package dev.dcore.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.audit.AuditLog;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class CallAuditTest {
  private static final Caller TEAM =
      new Caller(
          Caller.Proof.CLIENT, "team", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final ByteString SECRET = ByteString.copyFromUtf8("secret");
  private static final Message NOTHING = Wire.Empty.getDefaultInstance();

  @Test
  void changesAndRefusalsAreRecordedWithoutValues(@TempDir Path directory) throws IOException {
    AuditLog log = new AuditLog(directory, Scheduler.SYSTEM);
    var put = Wire.PutRequest.newBuilder().setKey(KEY).setValue(SECRET).build();
    var range = Wire.RangeRequest.newBuilder().setKey(KEY).build();
    var txn =
        Wire.TxnRequest.newBuilder()
            .addSuccess(Wire.Operation.newBuilder().setRequestPut(put))
            .build();
    var campaign = Wire.CampaignRequest.newBuilder().setName(KEY).setValue(SECRET).build();
    var granted = Wire.LeaseResponse.newBuilder().setID(7).build();

    call(log, "Put", put, NOTHING, Code.CANCELED);
    call(log, "Range", range, NOTHING, Code.OK);
    call(log, "Range", range, NOTHING, Code.PERMISSION_DENIED);
    call(log, "Txn", txn, Wire.TxnResponse.getDefaultInstance(), Code.OK);
    call(log, "Txn", txn, Wire.TxnResponse.newBuilder().setSucceeded(true).build(), Code.OK);
    call(log, "Campaign", campaign, NOTHING, Code.OK);
    call(log, "LeaseGrant", Wire.GrantRequest.getDefaultInstance(), granted, Code.OK);
    call(log, "Authenticate", NOTHING, NOTHING, Code.INVALID_ARGUMENT);
    log.flush();

    List<String> lines = new ArrayList<>();
    for (String text : Files.readAllLines(directory.resolve("audit.log"))) {
      assertFalse(text.contains("secret"), text);
      JsonObject line = JsonObject.parse(text);
      lines.add(line.text("operation") + " " + line.texts("names") + " " + line.text("result"));
    }
    assertEquals(
        List.of(
            "Put [k] INDETERMINATE",
            "Range [k] PERMISSION_DENIED",
            "Txn [k] OK",
            "Campaign [k] OK",
            "LeaseGrant [7] OK",
            "Authenticate [] UNAUTHENTICATED"),
        lines);
  }

  @Test
  void aLineHasThePermissionTheExactResultAndNoFalseOwner(@TempDir Path directory)
      throws IOException {
    AuditLog log = new AuditLog(directory, Scheduler.SYSTEM);
    var grant = Wire.GrantPermissionRequest.newBuilder().setName("app");
    grant.getPermBuilder().setKey(KEY).setRangeEnd(ByteString.copyFromUtf8("p"));
    CallAudit audit = new CallAudit(log, TEAM, "service/RoleGrantPermission");

    audit.onUser("owner");
    audit.onRequest(grant.build());
    audit.onEnd(Status.of(EtcdError.NO_SPACE));
    log.flush();

    JsonObject line = JsonObject.parse(Files.readString(directory.resolve("audit.log")));
    assertEquals(List.of("app", "k→p"), line.texts("names"));
    assertEquals(List.of("permission=READ"), line.texts("details"));
    assertEquals("STORE_FULL", line.text("result"));
    assertEquals("etcd:owner", line.text("holder"));
  }

  private static void call(
      AuditLog log, String method, Message request, Message response, Code code) {
    CallAudit audit = new CallAudit(log, TEAM, "service/" + method);
    audit.onRequest(request);
    audit.onResponse(response);
    audit.onEnd(new Status(code, ""));
  }
}
