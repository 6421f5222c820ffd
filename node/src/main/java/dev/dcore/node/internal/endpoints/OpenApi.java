package dev.dcore.node.internal.endpoints;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.json.Declared;
import dev.dcore.node.internal.base.json.Shape;
import dev.dcore.node.internal.base.json.Shape.Part;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Generates the OpenAPI document of the admin API from its [Endpoint]s. It uses OpenAPI 3.0, the
/// version that most client generators support.
public final class OpenApi {
  public static final Endpoint<None, Media> DOCUMENT =
      Endpoint.get("/v1/openapi.json", "Returns the OpenAPI 3 description of this API.")
          .returnsMedia("application/json")
          .openLocally()
          .needs(Need.anyToken());

  private static final String SCHEMAS = "#/components/schemas/";
  private static final String FAILURE = "Failure";
  private static final String SCHEME = "token";

  private final Map<String, JsonObject> schemas = new TreeMap<>();
  private final Map<String, Class<?>> typesBySchemaName = new TreeMap<>();

  private OpenApi() {}

  /// @param tags maps each endpoint to its OpenAPI tag, the name of the feature that serves it
  public static JsonObject of(Map<Endpoint<?, ?>, String> tags) {
    return new OpenApi().document(tags);
  }

  private JsonObject document(Map<Endpoint<?, ?>, String> tags) {
    Map<String, JsonObject> paths = new LinkedHashMap<>();
    tags.forEach(
        (endpoint, tag) ->
            paths
                .computeIfAbsent(endpoint.path(), _ -> new JsonObject())
                .put(endpoint.method().toLowerCase(Locale.ROOT), operation(endpoint, tag)));
    schemas.put(FAILURE, failure());
    JsonObject token =
        objectWithType("http")
            .with("scheme", "bearer")
            .with(
                "description",
                "The contents of the agent's `token` file, or a token from `dcore access grant`.");
    JsonObject failed = response("The request failed.", "application/json", reference(FAILURE));
    return objectOf("openapi", "3.0.3")
        .with("info", objectOf("title", "The admin API of distributed-core").with("version", "1"))
        .with("servers", List.of(objectOf("url", "/")))
        .with("security", List.of(objectOf(SCHEME, List.of())))
        .with("paths", paths)
        .with(
            "components",
            objectOf("securitySchemes", objectOf(SCHEME, token))
                .with("responses", objectOf(FAILURE, failed))
                .with("schemas", schemas));
  }

  private JsonObject operation(Endpoint<?, ?> endpoint, String tag) {
    JsonObject operation =
        objectOf("operationId", operationId(endpoint))
            .with("tags", List.of(tag))
            .with("summary", endpoint.summary)
            .with("x-role", endpoint.need().role().toString())
            .with("x-idempotent", endpoint.isIdempotent());
    Need.ByName<?> byName = endpoint.need().byName();
    if (byName != null) {
      operation.put("x-right", byName.text());
    }
    switch (endpoint.openTo()) {
      case NOBODY -> {}
      case THIS_MACHINE ->
          operation.put("security", List.of(objectOf(SCHEME, List.of()), Map.of()));
      case STATUS -> {
        operation.put("security", List.of(objectOf(SCHEME, List.of()), Map.of()));
        operation.put("x-probe", true);
      }
      case EVERYBODY -> operation.put("security", List.of());
    }
    List<JsonObject> parameters = new ArrayList<>();
    for (Parameter parameter : Query.parameters(endpoint.request)) {
      if (parameter.bodyBytesMax > 0) {
        operation.put("requestBody", body(parameter));
      } else {
        parameters.add(parameter(parameter, parameter.name.equals(endpoint.variable)));
      }
    }
    JsonObject responses = objectOf(String.valueOf(endpoint.status), success(endpoint));
    endpoint.refusals.forEach(
        (status, description) ->
            responses.put(
                status.toString(), response(description, "application/json", reference(FAILURE))));
    endpoint.otherAnswers.forEach(
        (status, description) ->
            responses.put(
                status.toString(),
                response(description, endpoint.mediaType, schema(endpoint.answer))));
    responses.put("default", objectOf("$ref", "#/components/responses/" + FAILURE));
    return operation.with("parameters", parameters).with("responses", responses);
  }

  /// Derives an operation id from the method and path, such as `putKvCas` for `PUT /v1/kv/cas`.
  /// Generated clients use these ids as method names, so they must not change.
  private static String operationId(Endpoint<?, ?> endpoint) {
    StringBuilder id = new StringBuilder(endpoint.method().toLowerCase(Locale.ROOT));
    for (String word : endpoint.path().replace("/v1/", "/").replace("{", "by/").split("\\W", -1)) {
      if (!word.isEmpty()) {
        id.append(Character.toUpperCase(word.charAt(0))).append(word, 1, word.length());
      }
    }
    // Add a suffix for HTML pages, so that `/dashboard` and `/v1/dashboard` get different ids.
    return id.append(endpoint.mediaType.startsWith("text/html") ? "Page" : "").toString();
  }

  private JsonObject success(Endpoint<?, ?> endpoint) {
    String done = endpoint.status == 200 ? "Done." : "Accepted.";
    String type = endpoint.mediaType;
    return switch (endpoint.form) {
      case OBJECT -> response(done, type, schema(endpoint.answer));
      case LIST ->
          response(done, type, objectWithType("array").with("items", schema(endpoint.answer)));
      case STREAM ->
          response(
              "A stream with one object per line. Lines may be empty.",
              type,
              schema(endpoint.answer));
      case MEDIA ->
          response(
              done,
              type,
              type.startsWith("text/")
                  ? objectWithType("string")
                  : type.endsWith("/json") ? objectWithType("object") : binary());
    };
  }

  private JsonObject body(Parameter parameter) {
    // List `text/plain` before the binary type. Most client generators use the first type, and
    // several cannot send a binary body.
    JsonObject content =
        parameter.type.isRecord()
            ? content("application/json", schema(parameter.type))
            : content("text/plain", objectWithType("string"));
    if (parameter.type == byte[].class) {
      content.putAll(content("application/octet-stream", binary()));
    }
    return withDescription(objectOf("x-bytes-max", parameter.bodyBytesMax), parameter.description)
        .with("content", content);
  }

  private JsonObject parameter(Parameter parameter, boolean inPath) {
    boolean time = parameter.type == Instant.class;
    JsonObject schema =
        schema(parameter.type == byte[].class ? String.class : parameter.part.generic);
    if (time) {
      schema = schema(long.class).with("x-unit", "milliseconds since 1970");
    }
    String defaultText = Query.defaultText(parameter);
    if ("integer".equals(schema.get("type"))) {
      if (parameter.min != Long.MIN_VALUE) {
        schema.put("minimum", parameter.min);
      }
      if (parameter.max != Long.MAX_VALUE) {
        schema.put("maximum", parameter.max);
      }
      // Publish the default only if it is within the bounds. Otherwise it is an internal marker for
      // "not given", which a client must not send.
      long number = defaultText.isEmpty() ? 0 : Long.parseLong(defaultText);
      if (!defaultText.isEmpty() && number >= parameter.min && number <= parameter.max) {
        schema.put("default", number);
      }
    } else if (!defaultText.isEmpty()) {
      boolean flag = "boolean".equals(schema.get("type"));
      schema.put("default", flag ? (Object) Boolean.valueOf(defaultText) : defaultText);
    }
    return withDescription(objectOf("name", parameter.name), parameter.description)
        .with("in", inPath ? "path" : "query")
        .with("required", inPath || Query.isRequired(parameter))
        .with("schema", schema);
  }

  private JsonObject schema(Type type) {
    return schema(Declared.of(type));
  }

  private JsonObject schema(Declared declared) {
    Class<?> type = declared.raw;
    if (type == String.class) {
      return objectWithType("string");
    } else if (type == boolean.class || type == Boolean.class) {
      return objectWithType("boolean");
    } else if (type == int.class || type == Integer.class) {
      return objectWithType("integer").with("format", "int32");
    } else if (type == long.class || type == Long.class) {
      return objectWithType("integer").with("format", "int64");
    } else if (type == double.class || type == Double.class) {
      return objectWithType("number").with("format", "double");
    } else if (type == Duration.class) {
      return schema(long.class).with("x-unit", "milliseconds");
    } else if (type == Instant.class) {
      return objectWithType("string").with("format", "date-time");
    } else if (type == byte[].class) {
      return objectWithType("string").with("format", "byte");
    } else if (type.isEnum()) {
      return objectWithType("string").with("enum", ApiDialect.words(type));
    } else if (type == List.class) {
      return objectWithType("array").with("items", schema(declared.arguments()[0]));
    } else if (type == Map.class) {
      return objectWithType("object").with("additionalProperties", schema(declared.arguments()[1]));
    } else if (type == JsonObject.class) {
      return objectWithType("object");
    }
    return type == Object.class ? new JsonObject() : reference(declare(type));
  }

  /// Adds a record's schema to the document if necessary, and returns the schema's name. For
  /// example, the schema of `KvApi.Item` is named `KvItem`.
  private String declare(Class<?> type) {
    Class<?> outer = type.getNestHost();
    String prefix = outer == type ? "" : outer.getSimpleName().replaceFirst("Api$", "");
    String simpleName = type.getSimpleName();
    String name = simpleName.startsWith(prefix) ? simpleName : prefix + simpleName;
    Class<?> earlier = typesBySchemaName.putIfAbsent(name, type);
    if (earlier == null) {
      JsonObject properties = new JsonObject();
      List<String> required = new ArrayList<>();
      addFields(type, properties, required);
      JsonObject schema = objectWithType("object").with("properties", properties);
      schemas.put(name, required.isEmpty() ? schema : schema.with("required", required));
    } else if (earlier != type) {
      throw new IllegalStateException(earlier + " and " + type + " are both named " + name);
    }
    return name;
  }

  private void addFields(Class<?> type, JsonObject properties, List<String> required) {
    for (Part part : Shape.of(type).parts) {
      if (part.flat) {
        addFields(part.type, properties, part.isNullable() ? new ArrayList<>() : required);
        continue;
      }

      JsonObject schema = schema(part.encoding != null ? String.class : part.generic);
      boolean nullable = part.isNullable() && !part.optional;
      if (schema.containsKey("$ref") && (nullable || part.sentence != null)) {
        // Wrap the reference in `allOf`, because a `$ref` cannot have sibling keys. Also add a
        // `type`, which `nullable` requires.
        schema = objectWithType("object").with("allOf", List.of(schema));
      }
      if (nullable) {
        schema.put("nullable", true);
      }
      properties.putIfAbsent(part.name, withDescription(schema, part.sentence));
      if (part.encoding != null) {
        JsonObject encoding = objectWithType("string").with("enum", List.of("utf-8", "base64"));
        properties.put(
            part.encoding, withDescription(encoding, "The encoding of `" + part.name + "`."));
      }
      if (part.alias != null) {
        JsonObject alias = new JsonObject();
        alias.putAll(schema);
        withDescription(alias, "The older name of `" + part.name + "`.").put("deprecated", true);
        properties.putIfAbsent(part.alias, alias);
      }
      // For a renamed field, require the old name, because every agent sends that name.
      String requiredName = part.alias == null ? part.name : part.alias;
      if (!part.mayBeAbsent() && !required.contains(requiredName)) {
        required.add(requiredName);
      }
    }
  }

  private static JsonObject failure() {
    List<ErrorCode> codes = Arrays.asList(ErrorCode.values());
    JsonObject code =
        objectWithType("string")
            .with("enum", codes.stream().map(ErrorCode::name).toList())
            .with(
                "x-retryable",
                codes.stream().filter(ErrorCode::retryable).map(Enum::name).toList());
    return objectWithType("object")
        .with(
            "properties",
            objectOf(
                    "error", withDescription(objectWithType("string"), "A human-readable message."))
                .with(
                    "code",
                    withDescription(
                        code,
                        "Why the request failed. Only `INDETERMINATE` means that it may "
                            + "have taken effect. Later releases may add codes.")))
        .with("required", List.of("error"));
  }

  private static JsonObject response(String description, String type, JsonObject schema) {
    return objectOf("description", description).with("content", content(type, schema));
  }

  private static JsonObject content(String type, JsonObject schema) {
    return objectOf(type, objectOf("schema", schema));
  }

  private static JsonObject withDescription(JsonObject json, @Nullable String description) {
    return description == null || description.isEmpty()
        ? json
        : json.with("description", description);
  }

  private static JsonObject reference(String name) {
    return objectOf("$ref", SCHEMAS + name);
  }

  private static JsonObject binary() {
    return objectWithType("string").with("format", "binary");
  }

  private static JsonObject objectWithType(String type) {
    return objectOf("type", type);
  }

  private static JsonObject objectOf(String field, Object value) {
    return new JsonObject().with(field, value);
  }
}
