package dev.dcore.checks.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.etcd.ApiServer;
import dev.dcore.checks.etcd.RealEtcd;
import dev.dcore.kernel.testing.Needs;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that a real kube-apiserver accepts the manifests, with strict validation and in a
/// namespace that enforces the restricted pod security level.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs({"kube-apiserver", "etcd"})
class ManifestsIT {
  private static final String NAMESPACE =
      """
      apiVersion: v1
      kind: Namespace
      metadata:
        name: restricted
        labels:
          pod-security.kubernetes.io/enforce: restricted
          pod-security.kubernetes.io/warn: restricted
      """;

  @Test
  void theApiServerAcceptsTheManifests(@TempDir Path directory) throws Exception {
    try (RealEtcd etcd = RealEtcd.start(directory);
        ApiServer server = new ApiServer(directory, List.of(etcd.endpoint()))) {
      assertEquals("", server.objections("/api/v1/namespaces", NAMESPACE));

      for (Manifest each : Manifest.applied()) {
        assertEquals("", objections(server, each));
      }
      assertEquals("", objections(server, Manifest.restore("dcore-0", "backup.dcb")));
      assertEquals("", objections(server, Manifest.simulation()));

      String job = Manifest.restore("dcore-1", "backup.dcb").yaml();
      String typo = objections(server, new Manifest(job.replace("fsGroup:", "fsgroup:")));
      assertTrue(typo.contains("unknown field"), typo);
      String lax =
          objections(server, new Manifest(job.replace("Escalation: false", "Escalation: true")));
      assertTrue(lax.contains("would violate PodSecurity"), lax);
    }
  }

  private static String objections(ApiServer server, Manifest manifest) throws Exception {
    String version = manifest.field("apiVersion");
    String collection =
        "/%s/%s/namespaces/restricted/%ss"
            .formatted(
                version.contains("/") ? "apis" : "api",
                version,
                manifest.field("kind").toLowerCase(Locale.ROOT));
    return server.objections(collection, manifest.yaml());
  }
}
