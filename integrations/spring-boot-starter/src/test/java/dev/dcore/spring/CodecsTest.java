package dev.dcore.spring;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dcore.jackson.JacksonCodec;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.node.Codec;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.spring.Apps.Beans;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

@Tag("real-time")
class CodecsTest {
  private static final JsonMapper SNAKE_CASE =
      JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();

  @RegisterExtension final Apps apps = new Apps();

  /// The default codec rejects this class, so a successful round trip proves that Jackson was used.
  static final class Mail {
    public String replyTo = "none";

    static Mail of(String replyTo) {
      Mail mail = new Mail();
      mail.replyTo = replyTo;
      return mail;
    }
  }

  @Test
  void aMemberAndAClientUseTheCodecForEveryKindOfValue(@TempDir Path home) throws Exception {
    Node member =
        apps.start(
                Beans.NONE.and(JsonMapper.class, SNAKE_CASE),
                "dcore.codec=jackson",
                "dcore.data-directory=" + home,
                "dcore.admin=127.0.0.1:0")
            .getBean(Node.class);
    Beans own =
        context -> context.registerBean("own", Codec.class, () -> JacksonCodec.of(SNAKE_CASE));
    Dcore client =
        apps.start(own, "dcore.codec=own", "dcore.client.directory=" + home).getBean(Dcore.class);

    for (Dcore each : new Dcore[] {member, client}) {
      Dcore other = each.equals(member) ? client : member;
      String name = each.name();
      Dcore.await(each.queue(name, Mail.class).put(Mail.of("job")));
      var jobs = Dcore.await(other.queue(name, byte[].class).take(1, PATIENCE, PATIENCE));
      assertThat(new String(jobs.getFirst().body(), UTF_8)).isEqualTo("{\"reply_to\":\"job\"}");

      CompletableFuture<String> heard = new CompletableFuture<>();
      Dcore.await(each.durableTopic(name, Mail.class).publish(Mail.of("news")));
      try (var _ =
          other
              .durableTopic(name, Mail.class)
              .subscribe("reader", (mail, _) -> heard.complete(mail.replyTo))) {
        assertThat(heard).succeedsWithin(PATIENCE).isEqualTo("news");
      }

      each.crdts().map(name, Mail.class).put("k", Mail.of("value"), Consistency.ALL);
      assertThat(other.crdts().map(name, Mail.class).get("k").orElseThrow().replyTo)
          .isEqualTo("value");
    }
    member.messages().on(Mail.class, (mail, _) -> Mail.of(mail.replyTo + "!"));
    Mail answer =
        Dcore.await(
            client.requests().toMember(member.name(), Mail.of("hello"), Mail.class, PATIENCE));
    assertThat(answer.replyTo).isEqualTo("hello!");
    apps.closeAll();
  }

  @Test
  void onlyThePropertyChoosesACodec() throws Exception {
    var beans = new DefaultListableBeanFactory();
    assertThat(new String(Codecs.named("Jackson", beans).encode(new Mail()), UTF_8))
        .contains("replyTo");
    beans.registerSingleton("own", JacksonCodec.create());
    beans.registerSingleton("one", SNAKE_CASE);
    beans.registerSingleton("other", new JsonMapper());

    assertThat(Codecs.named(null, beans)).isSameAs(Codec.JSON_RECORDS);
    assertThatThrownBy(() -> Codecs.named("one", beans)).hasMessageContaining("Codec are [own]");
    assertThatThrownBy(() -> Codecs.named("jackson", beans)).hasMessageContaining("@Primary");
  }
}
