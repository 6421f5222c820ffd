package dev.dcore.spring;

import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.internal.assembly.options.StartProperties;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.ReflectionUtils;

/// The `dcore.*` configuration properties. Spring generates the metadata for IDEs from this record,
/// which therefore has a component for each property in
/// [dev.dcore.node.internal.assembly.options.NodeOption]. IDEs show the descriptions as plain text.
///
/// @param enabled Whether to start a member or a client, and to take part in elections.
/// @param name Name of this instance, unique in the cluster. A member keeps the name that its data
///   directory has. A new member's default is the host name if that is one of the voters, or else
///   the host name and the port. A client's default is random.
/// @param seeds HOST:PORT of members to join through. The list may include this instance, and a
///   host name stands for all of its addresses.
/// @param voters Names of the instances that vote when the store is bootstrapped. All others are
///   learners.
/// @param expect Instead of voters: the number of voters that the instances choose, once, when they
///   bootstrap the store. 1 suits a sole instance. 0 leaves the choice to a NodeCustomizer.
/// @param lasting Whether expect prefers this member when it chooses the voters.
/// @param temporary Whether this member is replaced rather than restarted. It then never votes, and
///   is written off an hour after it has gone. A time such as 10m in place of true sets that delay.
/// @param noReplica Whether this member uses the replicated store through other members, without
///   holding a copy. It then never votes.
/// @param bind HOST:PORT to listen on. The default is the local address that routes to the seeds,
///   with the same port as the seeds.
/// @param advertise HOST:PORT at which other members reach this one, if it differs from the bind
///   address.
/// @param dataDirectory Directory for the member's identity and data, which must persist. The
///   default is .dcore/NAME, which is found again under a new host name.
/// @param cluster Label of the cluster. Members with different labels do not join each other.
/// @param transport Transport between members. All members must use the same one.
/// @param storageEngine Storage engine of the replica: memory, or rocksdb with dcore-adapters. The
///   default is the previously used engine, or memory on the first start.
/// @param tags Tags that this member publishes to the others.
/// @param admin HOST:PORT at which to serve the admin API, which the dcore command uses. Port 0
///   picks a free port. Off by default.
/// @param credentials Directory with this member's certificate, its key, and the certificate of the
///   authority.
/// @param joinToken Token from "dcore join-token create", with which this member obtains a
///   certificate from a seed.
/// @param insecure Whether to allow non-loopback addresses without a certificate. Anyone on the
///   network can then read and forge messages.
/// @param coordinator System that stores keys and locks. etcd and zookeeper need dcore-adapters.
/// @param endpoints HOST:PORT of each etcd or ZooKeeper server, if that is the coordinator.
/// @param sharedKeys Whether the coordinator gossip replicates keys too, as it does by default.
///   They are eventually consistent.
/// @param codec Codec for jobs, messages and replicated values: jackson for the application's
///   JsonMapper, which needs dcore-jackson, or the name of a Codec bean. The default supports
///   records.
/// @param startTimeout How long startup waits for the cluster to be ready. The application then
///   starts anyway, so that instances can start one after another.
/// @param stopTimeout How long a member waits at shutdown for running handlers before it interrupts
///   them.
@Internal
@ConfigurationProperties(prefix = "dcore", ignoreUnknownFields = false)
public record DcoreProperties(
    @DefaultValue("true") boolean enabled,
    @Nullable String name,
    @DefaultValue List<String> seeds,
    @DefaultValue List<String> voters,
    @Nullable Integer expect,
    @DefaultValue("false") boolean lasting,
    @DefaultValue("false") String temporary,
    @DefaultValue("false") boolean noReplica,
    @Nullable String bind,
    @Nullable String advertise,
    @Nullable String dataDirectory,
    @DefaultValue("dcore") String cluster,
    @DefaultValue("tcp") TransportKind transport,
    @Nullable String storageEngine,
    @DefaultValue Map<String, String> tags,
    @Nullable String admin,
    @Nullable String credentials,
    @Nullable String joinToken,
    @DefaultValue("false") boolean insecure,
    @DefaultValue("raft") String coordinator,
    @DefaultValue List<String> endpoints,
    @Nullable Boolean sharedKeys,
    @Nullable String codec,
    @DefaultValue("10s") Duration startTimeout,
    @DefaultValue("15s") Duration stopTimeout,
    @DefaultValue Client client,
    @DefaultValue Leader leader) {
  /// Converts these properties to the form that is used to start a member or a client.
  StartProperties start() {
    Map<String, String> texts = texts("", this);
    texts.putAll(texts("client.", client));
    tags.forEach((tag, value) -> texts.put(StartProperties.TAG + tag, value));
    return new StartProperties(texts);
  }

  /// Returns those components of the record that the table of options knows, by property name.
  private static Map<String, String> texts(String prefix, Record properties) {
    Map<String, String> texts = new HashMap<>();
    for (RecordComponent each : properties.getClass().getRecordComponents()) {
      String name = prefix + DataObjectPropertyName.toDashedForm(each.getName());
      Object value = ReflectionUtils.invokeMethod(each.getAccessor(), properties);
      if (value instanceof List<?> list) {
        value =
            list.stream()
                .map(element -> Objects.toString(element, ""))
                .filter(element -> !StartProperties.unquoted(element).isEmpty())
                .collect(Collectors.joining(","));
      }
      if (value != null && !(value instanceof Map) && StartProperties.NAMES.contains(name)) {
        texts.put(name, value.toString());
      }
    }
    return texts;
  }

  /// Any of these properties makes the application a client instead of a member.
  ///
  /// @param agents HOST:PORT of the admin API of each agent. Makes the application a client.
  /// @param token Token from "dcore access grant", which the client presents to the agents.
  /// @param authority File with the certificate of the cluster's authority, authority.pem. Required
  ///   for agents on other machines.
  /// @param directory Data directory of agents on this machine, such as .dcore. Makes the
  ///   application a client.
  public record Client(
      @DefaultValue List<String> agents,
      @Nullable String token,
      @Nullable String authority,
      @Nullable String directory) {
    boolean isConfigured() {
      return new StartProperties(texts("client.", this)).isClient();
    }

    /// Omits the token.
    @Override
    public String toString() {
      return "Client[agents=" + agents + ", directory=" + directory + "]";
    }
  }

  /// Settings for the leader elections that decide which instance holds a role or runs a scheduled
  /// method.
  ///
  /// @param roles Spring Integration roles for which this instance is a candidate.
  /// @param lease Duration of a leader's lease, from 2s to 366d. If the leader dies or loses
  ///   contact with the cluster, another instance takes over after this time.
  public record Leader(@DefaultValue List<String> roles, @DefaultValue("10s") Duration lease) {
    public Leader {
      roles = StartProperties.elements(roles);
    }
  }

  /// Omits the tokens.
  @Override
  public String toString() {
    return "DcoreProperties[name=" + name + ", seeds=" + seeds + ", client=" + client + "]";
  }
}
