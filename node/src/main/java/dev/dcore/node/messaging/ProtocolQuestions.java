package dev.dcore.node.messaging;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.node.Codec;
import dev.dcore.node.Node;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Serves the [Question]s of a node's protocols as requests, so that `dcore request` can ask them.
/// Questions and answers travel as JSON.
public final class ProtocolQuestions {
  /// Bounds the wait for a protocol that never answers.
  private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

  /// What `dcore request` sends if it is given no message.
  private static final byte[] EMPTY_TEXT = "\"\"".getBytes(StandardCharsets.UTF_8);

  private static final byte[] NULL = "null".getBytes(StandardCharsets.UTF_8);

  private ProtocolQuestions() {}

  /// Returns the name of a question's request, such as `Abd.Read`. The enclosing class leaves the
  /// simple name to an application's own handler.
  public static String name(Class<?> question) {
    return question.getName().replaceFirst(".*\\.", "").replace('$', '.');
  }

  /// Registers a handler for each type. A stalled question delays no other request.
  public static void serve(Node node, List<Class<?>> questions) {
    for (Class<?> type : questions) {
      node.messages().onUnordered(name(type), (body, _) -> answer(node, type, body));
    }
  }

  private static byte[] answer(Node node, Class<?> type, byte[] body)
      throws IOException, InterruptedException, InboundDispatcher.Unanswered {
    Object answer;
    try {
      answer = node.ask(question(type, body), ANSWER_MAX).get();
    } catch (ExecutionException e) {
      answer =
          new Outcome.Indeterminate(
              e.getCause() instanceof TimeoutException
                  ? "its protocol has not answered within " + ANSWER_MAX.toSeconds() + " s"
                  : String.valueOf(e.getCause() == null ? e : e.getCause().getMessage()));
    }
    if (answer instanceof Outcome.Rejected || answer instanceof Outcome.Indeterminate) {
      throw new InboundDispatcher.Unanswered((Outcome) answer);
    }
    Type declared = answerType(type);
    return answer == null
        ? NULL
        : Codec.JSON_RECORDS.forType(declared).encode(answer, Payloads.classOf(declared));
  }

  private static Question<?> question(Class<?> type, byte[] body)
      throws InboundDispatcher.Unanswered {
    String problem = ": it is null";
    try {
      byte[] json =
          body.length == 0 || Arrays.equals(body, EMPTY_TEXT) ? new byte[] {'{', '}'} : body;
      if (Codec.JSON_RECORDS.decode(json, type) instanceof Question<?> question) {
        return question;
      }
    } catch (IOException | RuntimeException e) {
      problem = Payloads.detailText(e);
    }
    throw new InboundDispatcher.Unanswered(
        new Outcome.Rejected(
            ErrorCode.INVALID_ARGUMENT, "the message is not a valid " + name(type) + problem));
  }

  /// Decodes the response to a question's request.
  public static @Nullable Object decodeAnswer(Class<?> question, byte[] response)
      throws IOException {
    Type declared = answerType(question);
    return Arrays.equals(response, NULL)
        ? null
        : Codec.JSON_RECORDS.forType(declared).decode(response, Payloads.classOf(declared));
  }

  /// Returns the `A` of `Question<A>`, or `Object` if the class leaves it open.
  public static Type answerType(Class<?> question) {
    for (Type parent : question.getGenericInterfaces()) {
      if (parent instanceof ParameterizedType generic
          && generic.getRawType().equals(Question.class)) {
        Type answer = generic.getActualTypeArguments()[0];
        return answer instanceof Class || answer instanceof ParameterizedType
            ? answer
            : Object.class;
      } else if (Question.class.isAssignableFrom(Payloads.classOf(parent))) {
        return answerType(Payloads.classOf(parent));
      }
    }
    return Object.class;
  }
}
