package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.members.aggregates.AggregatesApi;
import dev.dcore.node.internal.members.aggregates.AggregatesApi.Figures;
import dev.dcore.node.internal.members.aggregates.AggregatesApi.Found;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore aggregate`.
@Command(
    name = "aggregate",
    description = {
      "Aggregates a number or a histogram across all members.",
      "Values are published by programs or with --publish. The agents of `dcore up` "
          + "publish `load`. "
          + "Results reflect a changed value within seconds."
    })
public final class AggregateCommand extends AskingCommand {
  /// Significant digits shown in a table. Digits before the decimal point are always kept.
  private static final int DIGITS = 3;

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      converter = Word.Named.class,
      description = "The aggregate, such as load (default: all).")
  private @Nullable String name;

  @Option(
      names = "--by",
      paramLabel = "TAG",
      converter = Word.Named.class,
      description = "Also shows a row for each value of this tag, such as zone.")
  private @Nullable String by;

  @Option(
      names = "--publish",
      paramLabel = "NUMBER",
      description = "Publishes this number as the selected agent's value, until the agent stops.")
  private @Nullable String publish;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "With --publish: withdraws the number after this time.")
  private @Nullable Duration ttl;

  @Option(names = "--withdraw", description = "Withdraws the selected agent's value.")
  private boolean withdraw;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    int actions = (by == null ? 0 : 1) + (publish == null ? 0 : 1) + (withdraw ? 1 : 0);
    if (actions > 1) {
      throw CommandFailed.usage("give only one of --by, --publish and --withdraw");
    } else if (ttl != null && publish == null) {
      throw CommandFailed.usage("--ttl needs --publish");
    } else if (name == null && actions > 0) {
      throw CommandFailed.usage("name the aggregate; `dcore aggregate` lists them");
    } else if (name == null) {
      return output.lines(
          agents.call(AggregatesApi.LIST),
          all ->
              all.aggregates().isEmpty()
                  ? "no member publishes a value\n"
                  : table("NAME", all.aggregates(), null));
    } else if (publish != null) {
      return output.line(
          call(agents.one(), AggregatesApi.PUBLISH, new AggregatesApi.Publish(name, publish, ttl)),
          reply -> reply.member() + " publishes " + reply.name());
    } else if (withdraw) {
      return output.line(
          call(agents.one(), AggregatesApi.WITHDRAW, new AggregatesApi.Withdraw(name)),
          reply ->
              reply.member()
                  + (reply.existed() ? " withdrew " : " does not publish ")
                  + reply.name());
    }
    return show(new AggregatesApi.Get(name, by));
  }

  private int show(AggregatesApi.Get get) throws CommandFailed, InterruptedException {
    Found found = agents.failOver(true, agents::any, agent -> call(agent, AggregatesApi.GET, get));
    if (found.all() == null) {
      throw new CommandFailed(
          ErrorCode.NOT_FOUND,
          "no member publishes %s; `dcore aggregate` lists the names".formatted(get.name()));
    }
    return output.lines(found, this::text);
  }

  private String text(Found found) {
    Figures all = found.all();
    if (by == null || all == null) {
      return table("NAME", all == null ? List.of() : List.of(all), null);
    }
    int untagged = all.members() - found.groups().stream().mapToInt(Figures::members).sum();
    String table = table(by.toUpperCase(Locale.ROOT), found.groups(), all);
    return untagged <= 0
        ? table
        : "%s%s without the tag %s; `dcore tags --set %s=VALUE` sets it\n"
            .formatted(table, Output.count(untagged, "member"), by, by);
  }

  private static <Q, A> A call(AdminClient agent, Endpoint<Q, A> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    return AgentCalls.ask(
        agent,
        client -> Caller.of(client).call(endpoint, request),
        refused ->
            refused.code() == ErrorCode.INVALID_ARGUMENT
                ? CommandFailed.usage(String.valueOf(refused.getMessage()))
                : AgentCalls.refused(refused));
  }

  private static String table(String title, List<Figures> figures, @Nullable Figures total) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            title, "MEMBERS", "COUNT", "SUM", "MIN", "MEAN", "P50", "P90", "P99", "MAX", "AGE"));
    figures.forEach(each -> rows.add(row(each.name(), each)));
    if (total != null) {
      rows.add(row("(all)", total));
    }
    return Output.table(rows);
  }

  private static List<String> row(String label, Figures figures) {
    List<String> row =
        new ArrayList<>(List.of(label, "" + figures.members(), "" + figures.count()));
    DoubleStream.of(
            figures.sum(),
            figures.min(),
            figures.mean(),
            figures.p50(),
            figures.p90(),
            figures.p99(),
            figures.max())
        .forEach(value -> row.add(formatNumber(value)));
    row.add(String.format(Locale.ROOT, "%.1f s", figures.age().toMillis() / 1e3));
    return row;
  }

  private static String formatNumber(double value) {
    BigDecimal exact = BigDecimal.valueOf(value);
    int digits = Math.max(DIGITS, exact.precision() - exact.scale());
    BigDecimal rounded = exact.round(new MathContext(digits)).stripTrailingZeros();
    return Math.abs(rounded.scale()) > 15 ? rounded.toString() : rounded.toPlainString();
  }
}
