package dev.dcore.io.internal.coordinators;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The addresses and credentials for connecting to an external key-value store.
///
/// @param endpoints the servers' addresses, each in the form `HOST:PORT`
/// @param space the namespace under which this cluster's keys are stored, so that several clusters
///   can share a store
/// @param user the user name, or null if the servers require none
/// @param password the user's password
/// @param authority the file of CA certificates for verifying the servers, or null to connect
///   without TLS
/// @param certificate the client certificate file, or null for none
/// @param key the private key file of the client certificate
public record KvServers(
    List<String> endpoints,
    String space,
    @Nullable String user,
    @Nullable String password,
    @Nullable Path authority,
    @Nullable Path certificate,
    @Nullable Path key) {
  public KvServers {
    endpoints = List.copyOf(endpoints);
    if (space.contains("/")) {
      throw new IllegalArgumentException(
          "the space \""
              + space
              + "\" must not contain a slash, or its keys could overlap"
              + " those of another space");
    }
  }

  /// Returns settings without TLS or authentication.
  public static KvServers of(List<String> endpoints, String space) {
    return new KvServers(endpoints, space, null, null, null, null, null);
  }

  /// Returns a description that omits the password.
  @Override
  public String toString() {
    return String.join(",", endpoints);
  }
}
