package dev.dcore.node.internal.endpoints;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.base.json.Shape;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts a request record to an HTTP path, query string and body, and back. Each record
/// component is one parameter; see [Param]. A component with a positive `bodyBytesMax` is sent as
/// the body.
final class Query {
  /// The longest duration whose nanoseconds fit into a `long`.
  private static final long MILLIS_MAX = Long.MAX_VALUE / 1_000_000;

  private static final int BAD_REQUEST = 400;

  private Query() {}

  /// Returns the parameters and the body of a request, with nested records flattened.
  static List<Parameter> parameters(Class<?> type) {
    List<Parameter> parameters = new ArrayList<>();
    for (Parameter parameter : Parameter.of(type)) {
      if (isNested(parameter)) {
        parameters.addAll(parameters(parameter.type));
      } else {
        parameters.add(parameter);
      }
    }
    return parameters;
  }

  private static boolean isNested(Parameter parameter) {
    return parameter.bodyBytesMax == 0 && parameter.type.isRecord();
  }

  static boolean isRequired(Parameter parameter) {
    return defaultText(parameter).isEmpty()
        && parameter.type != List.class
        && !parameter.part.isNullable();
  }

  /// Returns the default of a parameter as text, or empty if it has none.
  static String defaultText(Parameter parameter) {
    return parameter.orElse != null
        ? parameter.orElse
        : parameter.type == boolean.class ? "false" : "";
  }

  static long max(Parameter parameter) {
    boolean isInt = parameter.type == int.class || parameter.type == Integer.class;
    long typeMax = parameter.type == Duration.class ? MILLIS_MAX : Long.MAX_VALUE;
    return Math.min(parameter.max, isInt ? Integer.MAX_VALUE : typeMax);
  }

  /// Builds the path and query string of a request.
  ///
  /// @param pathVariable the name of the record component that is appended to the path, or null
  static String target(String prefix, @Nullable String pathVariable, Object request) {
    StringBuilder path = new StringBuilder(prefix);
    StringBuilder query = new StringBuilder();
    append(path, query, pathVariable, request);
    return path.append(query).toString();
  }

  private static void append(
      StringBuilder path, StringBuilder query, @Nullable String pathVariable, Object request) {
    for (Parameter parameter : Parameter.of(request.getClass())) {
      Object value = parameter.bodyBytesMax > 0 ? null : parameter.part.of(request);
      if (value == null) {
        continue;
      }
      if (isNested(parameter)) {
        append(path, query, pathVariable, value);
      } else if (parameter.name.equals(pathVariable)) {
        path.append(encoded(value).replace("+", "%20"));
      } else {
        for (Object each : value instanceof List<?> list ? list : List.of(value)) {
          String text = encoded(each);
          if (text.isEmpty() || !text.equals(defaultText(parameter))) {
            query
                .append(query.isEmpty() ? '?' : '&')
                .append(parameter.name)
                .append('=')
                .append(text);
          }
        }
      }
    }
  }

  private static String encoded(Object value) {
    if (value instanceof byte[] bytes) {
      // ISO 8859-1 maps each byte to one character.
      return URLEncoder.encode(
          new String(bytes, StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1);
    }
    Object plain = value instanceof Instant time ? (Object) time.toEpochMilli() : Json.tree(value);
    return URLEncoder.encode(String.valueOf(plain), StandardCharsets.UTF_8);
  }

  /// The body of a request; empty if it has none.
  static byte[] body(Object request) {
    for (Parameter parameter : Parameter.of(request.getClass())) {
      Object value =
          parameter.bodyBytesMax > 0 || isNested(parameter) ? parameter.part.of(request) : null;
      byte[] body = value == null ? new byte[0] : isNested(parameter) ? body(value) : bytes(value);
      if (body.length > 0) {
        return body;
      }
    }
    return new byte[0];
  }

  /// Encodes a request body. This uses `instanceof` instead of a pattern switch, because the JVM
  /// needs milliseconds to link such a switch, which would slow down the CLI's startup.
  private static byte[] bytes(Object body) {
    if (body instanceof Record record) {
      return ((Answer.Whole) Routes.json(Json.object(record)).content()).bytes();
    }
    return body instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : (byte[]) body;
  }

  /// Parses an incoming request into its record.
  static Object read(Class<?> type, @Nullable String pathVariable, Request request, byte[] body)
      throws RequestRefused {
    List<Parameter> parameters = Parameter.of(type);
    @Nullable Object[] values = new Object[parameters.size()];
    for (int i = 0; i < values.length; i++) {
      Parameter parameter = parameters.get(i);
      if (parameter.bodyBytesMax > 0) {
        values[i] = readBody(parameter, body);
      } else if (isNested(parameter)) {
        values[i] = read(parameter.type, pathVariable, request, body);
      } else if (parameter.name.equals(pathVariable)) {
        values[i] = parse(parameter, request.path().substring(request.path().lastIndexOf('/') + 1));
      } else {
        values[i] = readParameter(parameter, request);
      }
    }
    return Shape.of(type).make(values);
  }

  private static Object readBody(Parameter parameter, byte[] body) throws RequestRefused {
    if (parameter.type == byte[].class) {
      return body;
    }
    String text = Texts.ofValid(body);
    if (text == null) {
      throw new RequestRefused(BAD_REQUEST, "the body must be text in UTF-8");
    }
    try {
      return parameter.type == String.class
          ? text
          : Json.read(parameter.type, JsonObject.parse(text));
    } catch (IOException e) {
      String why = String.valueOf(e.getMessage());
      throw new RequestRefused(BAD_REQUEST, "the body cannot be read: " + why);
    }
  }

  private static @Nullable Object readParameter(Parameter parameter, Request request)
      throws RequestRefused {
    if (parameter.type == List.class) {
      return request.texts(parameter.name);
    }
    Object value =
        parameter.type == byte[].class
            ? request.bytesOrNull(parameter.name)
            : request.textOrNull(parameter.name);
    if (value != null) {
      return value instanceof String text ? parse(parameter, text) : value;
    }
    if (isRequired(parameter)) {
      throw new RequestRefused(BAD_REQUEST, "the parameter " + parameter.name + " is missing");
    }
    String defaultText = defaultText(parameter);
    return defaultText.isEmpty()
        ? null
        : convert(parameter.type, defaultText, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  private static Object parse(Parameter parameter, String text) throws RequestRefused {
    if (parameter.lenient) {
      return text.equals("true");
    }
    Object value = convert(parameter.type, text, parameter.min, max(parameter));
    if (value == null) {
      throw new RequestRefused(
          BAD_REQUEST,
          parameter.refusal == null
              ? parameter.name + " must be " + expected(parameter)
              : parameter.refusal);
    }
    return value;
  }

  /// Returns null if the text is not a valid value of the type.
  private static @Nullable Object convert(Class<?> type, String text, long min, long max) {
    if (type == String.class) {
      return text;
    } else if (type == boolean.class || type == Boolean.class) {
      return (text.equals("true") || text.equals("false")) ? Boolean.valueOf(text) : null;
    } else if (type.isEnum()) {
      return ApiDialect.constant(type, text);
    }
    try {
      if (type == double.class || type == Double.class) {
        return ApiDialect.number(type, new BigDecimal(text).doubleValue());
      }
      long number = Long.parseLong(text);
      if (number < min || number > max) {
        return null;
      }
      return type == Instant.class ? Instant.ofEpochMilli(number) : ApiDialect.number(type, number);
    } catch (NumberFormatException _) {
      return null;
    }
  }

  /// Describes a parameter's valid values, for an error message.
  static String expected(Parameter parameter) {
    Class<?> type = parameter.type;
    if (type == boolean.class || type == Boolean.class) {
      return "true or false";
    } else if (type.isEnum()) {
      return oneOf(ApiDialect.words(type));
    } else if (type == Instant.class) {
      return "a number of milliseconds since 1970";
    }
    String number = type == Duration.class ? "a number of milliseconds" : "a number";
    if (parameter.max != Long.MAX_VALUE) {
      return number + " from " + parameter.min + " to " + parameter.max;
    } else if (parameter.min == Long.MIN_VALUE) {
      return number;
    }
    return number + (parameter.min == 1 ? " above 0" : ", " + parameter.min + " or more");
  }

  static String oneOf(List<String> words) {
    String others = String.join(", ", words.subList(0, words.size() - 1));
    return others.isEmpty() ? words.getLast() : others + " or " + words.getLast();
  }
}
