package dev.dcore.sim.sockets;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.Patch;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Hooks that keep simulated processes from sharing the JVM-wide state of the JDK's TLS and HTTP
/// clients. Each hook intercepts the JDK method that its [Patch] names. It returns null to let the
/// original method run, or `Patch.DONE` to skip a void method. The `Carrier` argument is the real
/// thread that runs the simulation.
public final class ClientHooks {
  private ClientHooks() {}

  /// Gives each process its own default `SSLContext`, built from its `javax.net.ssl` properties. A
  /// new context has no cached TLS sessions from earlier runs.
  @Patch("javax/net/ssl/SSLContext.getDefault()")
  public static @Nullable SSLContext defaultContext(Carrier carrier)
      throws NoSuchAlgorithmException {
    if (!SharedState.isSimulated(carrier)) {
      return null;
    }
    SimTcp stack = SimTcp.of(carrier);
    if (stack.defaultTls == null) {
      try {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys(), null, null);
        stack.defaultTls = context;
      } catch (GeneralSecurityException | IOException e) {
        throw new NoSuchAlgorithmException("the default SSLContext cannot be created: " + e, e);
      }
    }
    return stack.defaultTls;
  }

  private static KeyManager @Nullable [] keys() throws GeneralSecurityException, IOException {
    String file = System.getProperty("javax.net.ssl.keyStore", "");
    if (file.isEmpty()) {
      return null;
    }
    char[] password = System.getProperty("javax.net.ssl.keyStorePassword", "").toCharArray();
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(KeyStore.getInstance(new File(file), password), password);
    return factory.getKeyManagers();
  }

  @Patch("javax/net/ssl/SSLContext.setDefault(Ljavax/net/ssl/SSLContext;)")
  public static @Nullable Object setDefaultContext(Carrier carrier, SSLContext context) {
    if (!SharedState.isSimulated(carrier)) {
      return null;
    }
    SimTcp.of(carrier).defaultTls = context;
    return Patch.DONE;
  }

  /// Closes the connection of an abandoned response. The JDK would drain it on a real thread.
  @Patch(
      "sun/net/www/http/KeepAliveStream.queueForCleanup(Lsun/net/www/http/KeepAliveCleanerEntry;)")
  public static @Nullable Object abandon(Carrier carrier, Object entry) {
    if (!SharedState.isSimulated(carrier)) {
      return null;
    }
    Object client = Privates.get(Privates.field(entry.getClass().getName(), "hc"), entry);
    var _ = Privates.call(Privates.method("sun.net.www.http.HttpClient", "closeServer", 0), client);
    return Patch.DONE;
  }
}
