package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.node.Codec;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.json.Variants;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Serves the [Question]s of a node's protocols as requests, so that `dcore request` can ask them.
/// Questions and answers travel as JSON.
public final class ProtocolQuestions {
  /// Bounds the wait for a protocol that never answers.
  private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

  /// Stalled questions must not use up the node's limit on all requests.
  private static final int WAITING_MAX = 256;

  /// What `dcore request` sends if it is given no message.
  private static final byte[] EMPTY_TEXT = "\"\"".getBytes(StandardCharsets.UTF_8);

  private static final byte[] NULL = "null".getBytes(StandardCharsets.UTF_8);

  private ProtocolQuestions() {}

  /// Returns the name of a question's request: `Abd.Read` for a nested record, and `Question.Read`
  /// for any other. The simple name is left to an application's own handler.
  public static String name(Class<?> question) {
    String name = question.getName().replaceFirst(".*\\.", "").replace('$', '.');
    return question.getEnclosingClass() == null ? "Question." + name : name;
  }

  /// Registers a handler for each type. A stalled question delays no other request.
  public static void serve(Node node, List<Class<?>> questions) {
    Semaphore free = new Semaphore(WAITING_MAX);
    for (Class<?> type : questions) {
      node.messages()
          .onUnordered(
              name(type),
              (body, _) -> {
                if (!free.tryAcquire()) {
                  String why = WAITING_MAX + " questions are waiting for its protocol";
                  throw new InboundDispatcher.Unanswered(
                      new Outcome.Rejected(ErrorCode.OVERLOADED, why));
                }
                try {
                  return answer(node, type, body);
                } finally {
                  free.release();
                }
              });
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
    try {
      byte[] json =
          body.length == 0 || Arrays.equals(body, EMPTY_TEXT) ? new byte[] {'{', '}'} : body;
      if (!(tree(json) instanceof Map<?, ?> fields)) {
        throw new IOException("it must be one well-formed JSON object");
      }
      Question<?> question = (Question<?>) Codec.JSON_RECORDS.decode(json, type);
      requireNoNull(question, "the message");
      requireSameFields(fields, tree(Codec.JSON_RECORDS.encode(question)));
      return question;
    } catch (IOException | ReflectiveOperationException | RuntimeException e) {
      throw new InboundDispatcher.Unanswered(
          new Outcome.Rejected(
              ErrorCode.INVALID_ARGUMENT,
              "the message is not a valid " + name(type) + Payloads.detailText(e)));
    }
  }

  private static @Nullable Object tree(byte[] json) throws IOException {
    return Codec.JSON_RECORDS.decode(json, Object.class);
  }

  /// The codec reads a missing field as null. The protocol would throw, and so stop its node.
  private static void requireNoNull(@Nullable Object value, String name)
      throws IOException, ReflectiveOperationException {
    if (value == null) {
      throw new IOException(name + " is missing or null");
    } else if (value instanceof Record) {
      for (RecordComponent field : value.getClass().getRecordComponents()) {
        Method accessor = field.getAccessor();
        accessor.setAccessible(true);
        requireNoNull(accessor.invoke(value), field.getName());
      }
    } else if (value instanceof Map<?, ?> map) {
      requireNoNull(map.values(), name);
    } else if (value instanceof Collection<?> items) {
      for (Object item : items) {
        requireNoNull(item, "an item of " + name);
      }
    }
  }

  /// The codec skips a misspelt field, and reads a missing number as 0. The protocol would answer
  /// another question.
  private static void requireSameFields(@Nullable Object given, @Nullable Object decoded)
      throws IOException {
    if (given instanceof Map<?, ?> fields && decoded instanceof Map<?, ?> expected) {
      if (!namesOf(fields).equals(namesOf(expected))) {
        throw new IOException("it needs exactly the fields " + namesOf(expected));
      }
      for (Object name : fields.keySet()) {
        requireSameFields(fields.get(name), expected.get(name));
      }
    } else if (given instanceof List<?> items && decoded instanceof List<?> expected) {
      for (int i = 0; i < Math.min(items.size(), expected.size()); i++) {
        requireSameFields(items.get(i), expected.get(i));
      }
    }
  }

  /// The tag of a sealed type's variant is no field, and the request's name may stand for it.
  private static Set<?> namesOf(Map<?, ?> object) {
    Set<?> names = new LinkedHashSet<>(object.keySet());
    names.remove(Variants.FIELD);
    return names;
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
