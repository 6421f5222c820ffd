package dev.dcore.cli.cluster;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.MemorySize;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.cli.command.Word;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.node.internal.assembly.options.NodeOption;
import dev.dcore.node.internal.assembly.options.NodeOptions;
import dev.dcore.node.internal.security.CertificateHosts;
import dev.dcore.node.internal.store.StoreTiming;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/// Turns rows of the table [NodeOption] into flags of a command, and reads their values back.
final class NodeFlags {
  private static final List<String> ENGINES = List.of("memory", "rocksdb");

  /// The transports that reach another process.
  private enum Transport {
    TCP,
    WEBSOCKET;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final CommandSpec mixin = CommandSpec.create();
  private final Map<NodeOption, OptionSpec> flags = new EnumMap<>(NodeOption.class);

  /// Returns all the flags of the table.
  static NodeFlags all() {
    NodeFlags all = new NodeFlags();
    for (NodeOption option : NodeOption.values()) {
      if (option.flag() != null) {
        all.add(option);
      }
    }
    return all;
  }

  NodeFlags add(NodeOption option) {
    return add(option, option.help().toArray(String[]::new));
  }

  /// Adds a flag with another help than the table's.
  NodeFlags add(NodeOption option, String... help) {
    OptionSpec.Builder flag = OptionSpec.builder(name(option)).type(option.type());
    if (option.label() != null) {
      flag.paramLabel(option.label());
    }
    OptionSpec built = withSyntax(option, flag.description(help)).build();
    flags.put(option, built);
    mixin.addOption(built);
    return this;
  }

  /// Adds the syntax that does not follow from the type of the value.
  private static OptionSpec.Builder withSyntax(NodeOption option, OptionSpec.Builder flag) {
    return switch (option) {
      case DATA_DIRECTORY -> flag.required(true);
      case TAGS ->
          flag.type(Map.class)
              .auxiliaryTypes(String.class, String.class)
              .converters(new Word(), new Word.OrNone());
      case TRANSPORT -> flag.type(Transport.class);
      case SEEDS -> commaSeparated(flag).arity("1..*");
      case VOTERS, ENDPOINTS -> commaSeparated(flag);
      case CERTIFICATE_HOSTS -> commaSeparated(flag).converters(NodeFlags::host);
      case TEMPORARY -> flag.arity("0..1");
      case ELECTION_TIMEOUT -> flag.converters(NodeFlags::electionTimeout);
      case HISTORY_SIZE -> flag.converters(new MemorySize.BytesConverter());
      default -> option.isKeyword() ? flag.converters(new Word.Kind()) : flag;
    };
  }

  private static OptionSpec.Builder commaSeparated(OptionSpec.Builder flag) {
    return flag.splitRegex(",").hideParamSyntax(true).converters(new Word());
  }

  private static String host(String text) {
    try {
      return CertificateHosts.require(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }

  private static Duration electionTimeout(String text) {
    try {
      return new StoreTiming(new SpanConverter().convert(text)).election();
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage() + ", not \"" + text + "\"");
    }
  }

  /// Returns the flags in the form that a command's `@Mixin` field takes.
  CommandSpec mixin() {
    return mixin;
  }

  /// Returns the options that the parsed command line has.
  NodeOptions read() throws CommandFailed {
    NodeOptions options = new NodeOptions(NodeFlags::name);
    try {
      flags.forEach((option, flag) -> options.set(option, value(flag.getValue())));
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
    String engine = options.text(NodeOption.STORAGE_ENGINE);
    if (engine != null && !ENGINES.contains(engine)) {
      throw CommandFailed.unknown("storage engine", engine, ENGINES);
    }
    return options;
  }

  /// Converts a parsed value to the type that the table declares.
  @SuppressWarnings("unchecked") // Only --tag has a map, and it is one of strings.
  private static @Nullable Object value(@Nullable Object parsed) {
    // A list of unset variables, such as `--voters "$A,$B"`, names nobody.
    if (parsed instanceof Object[] items && items.length == 0) {
      return null;
    }
    if (parsed instanceof Map<?, ?> tags) {
      return Metadata.of((Map<String, String>) tags);
    }
    return parsed instanceof Transport transport ? transport.toString() : parsed;
  }

  private static String name(NodeOption option) {
    return Objects.requireNonNull(option.flag());
  }
}
