package dev.dcore.cli;

import dev.dcore.cli.cluster.FreePorts;
import java.util.Hashtable;
import java.util.List;
import java.util.Set;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/// Reserves and queries the DNS ports of test agents.
final class Dns {
  private Dns() {}

  /// Returns the first of several consecutive ports, all free and reserved.
  static int freePorts(int count) throws Exception {
    List<Integer> ports;
    do {
      ports = FreePorts.find(count, Set.of());
    } while (ports.getLast() - ports.getFirst() != count - 1);
    return ports.getFirst();
  }

  /// Returns the number of SRV records for the name, or -1 if the server does not know the name.
  @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // The JDK has no other DNS client.
  static int servers(String name, int port) throws Exception {
    Hashtable<String, String> environment = new Hashtable<>();
    environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    environment.put(Context.PROVIDER_URL, "dns://127.0.0.1:" + port);
    DirContext client = new InitialDirContext(environment);
    try {
      Attribute found = client.getAttributes(name, new String[] {"SRV"}).get("SRV");
      return found == null ? 0 : found.size();
    } catch (NameNotFoundException _) {
      return -1;
    } finally {
      client.close();
    }
  }
}
