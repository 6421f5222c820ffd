package dev.dcore.cli.messages;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.agents.NextPage;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.MemorySize;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.node.internal.messaging.topics.TopicApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore topic`.
@Command(
    name = "topic",
    description = {
      "Lists, configures and deletes durable topics.",
      "`dcore publish TOPIC MESSAGE --durable` appends a message, and `dcore subscribe "
          + "TOPIC --as NAME` reads the messages.",
      "Durable topics live in the store, like keys."
    },
    subcommands = {
      TopicCommand.ListTopics.class,
      TopicCommand.SetRetention.class,
      TopicCommand.Skip.class,
      TopicCommand.Delete.class
    })
public final class TopicCommand extends CommandGroup {
  /// `dcore topic list`.
  @Command(
      name = "list",
      description = {
        "Lists topics and the progress of their subscribers.",
        "LOST counts the messages that the topic removed before the subscriber read them."
      })
  static final class ListTopics extends AskingCommand {
    @Option(
        names = "--after",
        paramLabel = "TOPIC",
        description = "Starts after this topic, the last one on the previous page.")
    private @Nullable String after;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      var list = new TopicApi.ListTopics(after);
      return output.lines(agents.callStore(TopicApi.TOPICS, list), ListTopics::text);
    }

    private static String text(TopicApi.TopicPage listed) {
      List<TopicApi.Listed> topics = listed.topics();
      if (topics.isEmpty()) {
        return "no durable topics found\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("TOPIC", "MESSAGES", "KIB", "RETENTION", "SUBSCRIBER", "UNREAD", "LOST"));
      for (TopicApi.Listed topic : topics) {
        List<String> topicColumns =
            List.of(
                topic.topic(),
                String.valueOf(topic.messages()),
                String.valueOf((topic.bytes() + 1_023) >> 10),
                retention(topic));
        List<TopicApi.Subscriber> subscribers = topic.subscribers();
        if (subscribers.isEmpty()) {
          rows.add(row(topicColumns, "-", "-", "-"));
        }
        for (TopicApi.Subscriber each : subscribers) {
          String unread = String.valueOf(each.unread());
          String lost = String.valueOf(each.lost());
          rows.add(row(topicColumns, each.subscriber(), unread, lost));
        }
      }
      return Output.table(rows) + (listed.more() ? NextPage.after(topics.getLast().topic()) : "");
    }

    private static String retention(TopicApi.Listed topic) {
      StringJoiner limits = new StringJoiner(", ").setEmptyValue("until handled");
      if (topic.keepMillis() > 0) {
        limits.add(SpanConverter.text(topic.keepMillis()));
      }
      if (topic.keepBytes() > 0) {
        limits.add((topic.keepBytes() >> 20) + "m");
      }
      return limits.toString();
    }

    private static List<String> row(List<String> topic, String... subscriber) {
      List<String> row = new ArrayList<>(topic);
      row.addAll(List.of(subscriber));
      return row;
    }
  }

  /// `dcore topic retention`.
  @Command(
      name = "retention",
      aliases = "keep",
      description = {
        "Sets how long a topic retains its messages.",
        "A limit that you set also removes unread messages. Without one, a topic removes only handled messages, after 7d or beyond 16m."
      })
  static final class SetRetention extends AskingCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic = "";

    @Option(
        names = {"--ttl", "--time"},
        paramLabel = "TIME",
        description = "Maximum age of a message, up to a year.")
    private @Nullable Duration time;

    @Option(
        names = "--size",
        paramLabel = "SIZE",
        converter = MemorySize.BytesConverter.class,
        description = "Maximum space that the topic's messages take in the store.")
    private @Nullable Long size;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      if (time == null && size == null) {
        throw CommandFailed.usage("give --ttl, --size or both");
      }
      // Zero leaves the corresponding limit unchanged.
      var retention =
          new TopicApi.Retention(
              topic, time == null ? Duration.ZERO : time, size == null ? 0 : size);
      return output.line(agents.callStore(TopicApi.RETENTION, retention), _ -> "changed");
    }
  }

  /// `dcore topic skip`.
  @Command(
      name = "skip",
      description = {
        "Moves a subscriber past a message that it keeps failing on.",
        "Exits 1 if that is not the subscriber's next message."
      })
  static final class Skip extends AskingCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "NUMBER", description = "Number of the message.")
    private long number;

    @Option(
        names = "--subscriber",
        required = true,
        paramLabel = "NAME",
        description = "Name of the subscriber.")
    private String subscriber = "";

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      TopicApi.Skipped answer =
          agents.callStore(TopicApi.SKIP, new TopicApi.Skip(topic, subscriber, number));
      String past = "\"" + subscriber + "\" is already past message " + number;
      return print(answer, answer.skipped(), "skipped message " + number, past);
    }
  }

  /// `dcore topic delete`.
  @Command(
      name = "delete",
      description = {
        "Deletes a topic with its messages and subscribers, or one subscriber.",
        "Exits 1 if the topic or subscriber does not exist."
      })
  static final class Delete extends AskingCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic = "";

    @Option(
        names = "--subscriber",
        paramLabel = "NAME",
        description = "Deletes only this subscriber.")
    private @Nullable String subscriber;

    @Option(
        names = "--all-with-prefix",
        description =
            "Treats TOPIC, or NAME if it is given, as a prefix, and deletes all that match.")
    private boolean byPrefix;

    record DeletedNames(List<String> names) {}

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return byPrefix ? deleteAll() : deleteOne();
    }

    private int deleteAll() throws CommandFailed, InterruptedException {
      String prefix = subscriber == null ? topic : subscriber;
      if (prefix.isEmpty()) {
        throw CommandFailed.usage("the prefix must not be empty");
      }
      Set<String> deleted = new TreeSet<>();
      String after = null;
      while (true) {
        TopicApi.TopicPage page = agents.callStore(TopicApi.TOPICS, new TopicApi.ListTopics(after));
        int before = deleted.size();
        for (String name : names(page)) {
          if (name.startsWith(prefix) && deleted.add(name)) {
            var request =
                subscriber == null
                    ? new TopicApi.Delete(name, null)
                    : new TopicApi.Delete(topic, name);
            var _ = agents.callStore(TopicApi.DELETE, request);
          }
        }
        if (!page.more()) {
          return output.line(
              new DeletedNames(List.copyOf(deleted)), _ -> "deleted " + deleted.size());
        }
        // After deletions, the same page may show subscribers that were cut off.
        after = deleted.size() > before ? after : page.topics().getLast().topic();
      }
    }

    private List<String> names(TopicApi.TopicPage page) {
      return subscriber == null
          ? page.topics().stream().map(TopicApi.Listed::topic).toList()
          : page.topics().stream()
              .filter(each -> each.topic().equals(topic))
              .flatMap(each -> each.subscribers().stream())
              .map(TopicApi.Subscriber::subscriber)
              .toList();
    }

    private int deleteOne() throws CommandFailed, InterruptedException {
      TopicApi.Deleted answer =
          agents.callStore(TopicApi.DELETE, new TopicApi.Delete(topic, subscriber));
      String missing =
          subscriber == null
              ? "there is no topic \"" + topic + "\""
              : "\"" + topic + "\" has no subscriber \"" + subscriber + "\"";
      return print(answer, answer.deleted(), "deleted", missing);
    }
  }
}
