package dev.dcore.node.admin;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes the reference of `docs/admin-api.md` from the OpenAPI document: a section for each
/// feature, with its operations and then the objects that are nested in their answers.
final class ReferencePage {
  private static final String REFERENCE = "$ref";

  /// A field's sentence that occurs more often is given once.
  private static final int REPEATS_MAX = 5;

  private final JsonObject document;
  private final String whole;
  private final JsonObject schemas;
  private final StringBuilder page = new StringBuilder();

  /// The objects that the page links to, and those of them that it has yet to describe.
  private final Set<String> linked = new HashSet<>();

  private final List<String> pending = new ArrayList<>();
  private final Set<String> said = new HashSet<>();

  private ReferencePage(JsonObject document) throws IOException {
    this.document = document;
    this.whole = document.toString();
    this.schemas = document.object("components").object("schemas");
  }

  static String of(JsonObject document) throws IOException {
    return new ReferencePage(document).write();
  }

  private String write() throws IOException {
    Map<String, Map<String, JsonObject>> byTag = new LinkedHashMap<>();
    JsonObject paths = document.object("paths");
    for (String path : paths.keySet()) {
      for (String method : paths.object(path).keySet()) {
        JsonObject operation = paths.object(path).object(method);
        byTag
            .computeIfAbsent(operation.texts("tags").getFirst(), _ -> new LinkedHashMap<>())
            .put(method.toUpperCase(Locale.ROOT) + " " + path, operation);
      }
    }
    for (var section : byTag.entrySet()) {
      page.append("\n## Reference: ").append(section.getKey()).append('\n');
      for (var each : section.getValue().entrySet()) {
        operation(each.getKey(), each.getValue());
      }
      while (!pending.isEmpty()) {
        String name = pending.removeFirst();
        page.append("\n### ").append(name).append("\n\n");
        fields(schemas.object(name), "");
      }
    }
    return page.toString();
  }

  private void operation(String route, JsonObject operation) throws IOException {
    page.append("\n### `").append(route).append("`\n\n").append(operation.exact("summary"));
    page.append(' ').append(access(operation));
    boolean notable = operation.flag("x-idempotent") && !route.startsWith("GET");
    page.append(notable ? " Idempotent.\n\n" : "\n\n");
    for (JsonObject parameter : operation.list("parameters")) {
      String type = type(parameter.object("schema"));
      item(
          "- Parameter `" + parameter.exact("name") + "`",
          parameter.flag("required") ? type + ", required" : type,
          parameter);
    }
    if (operation.containsKey("requestBody")) {
      JsonObject body = operation.object("requestBody");
      String most = ", at most " + size(body.number("x-bytes-max"));
      item("- Body", type(schema(body)) + most, body);
    }
    JsonObject responses = operation.object("responses");
    for (String status : responses.keySet()) {
      if (status.startsWith("2")) {
        answer(status, responses.object(status));
      } else if (!status.equals("default")) {
        page.append("- Status ").append(status).append(": ");
        page.append(responses.object(status).exact("description")).append('\n');
      }
    }
  }

  private static String size(long bytes) {
    return bytes % 1_024 == 0 ? bytes / 1_024 + " KiB" : bytes + " bytes";
  }

  private static String access(JsonObject operation) throws IOException {
    String role = "Role `" + operation.exact("x-role") + "`";
    if (!operation.containsKey("security")) {
      return role + ".";
    }
    return operation.list("security").isEmpty()
        ? "Needs no token."
        : role + ", or no token on the agent's machine.";
  }

  /// An object that only this operation has is described in place.
  private void answer(String status, JsonObject response) throws IOException {
    String media = response.object("content").keySet().iterator().next();
    boolean stream = media.endsWith("ndjson");
    JsonObject schema = schema(response);
    page.append(stream ? "- Each line of the [stream](#streams)" : "- Answer");
    page.append(status.equals("200") ? ":" : " (" + status + "):");
    if (schema.containsKey(REFERENCE) && uses("/" + name(schema)) == 1) {
      page.append('\n');
      fields(schemas.object(name(schema)), "  ");
    } else {
      boolean json = schema.containsKey(REFERENCE) || schema.containsKey("items");
      page.append(' ').append(json ? type(schema) : "`" + media + "`").append('\n');
    }
  }

  private static JsonObject schema(JsonObject withContent) throws IOException {
    JsonObject content = withContent.object("content");
    return content.object(content.lastEntry().getKey()).object("schema");
  }

  /// Fields without a sentence share a line with their neighbours.
  private void fields(JsonObject object, String indent) throws IOException {
    JsonObject properties = object.object("properties");
    List<String> plain = new ArrayList<>();
    for (String name : properties.keySet()) {
      JsonObject field = properties.object(name);
      String type = type(field) + (field.flagOrFalse("nullable") ? " or null" : "");
      if (!object.textsOrNone("required").contains(name)) {
        type += ", may be absent";
      }
      if (isEncoding(field)) {
        plain.add("`" + name + "` ([encoding](#requests-and-answers))");
      } else if (field.containsKey("description") && isWorthSaying(field.exact("description"))) {
        flush(plain, indent);
        item(indent + "- `" + name + "`", type, field);
      } else {
        plain.add("`" + name + "` (" + type + ")");
      }
    }
    if (properties.isEmpty()) {
      plain.add("no fields");
    }
    flush(plain, indent);
  }

  private boolean isWorthSaying(String sentence) {
    return said.add(sentence) || uses(sentence) <= REPEATS_MAX;
  }

  /// How often the document has a text.
  private int uses(String text) {
    return whole.split(Pattern.quote(text) + "[,}]", -1).length - 1;
  }

  private static boolean isEncoding(JsonObject field) throws IOException {
    return field.textsOrNone("enum").contains("base64");
  }

  private void flush(List<String> plain, String indent) {
    if (!plain.isEmpty()) {
      page.append(indent).append("- ").append(String.join(", ", plain)).append('\n');
      plain.clear();
    }
  }

  private void item(String what, String type, JsonObject described) throws IOException {
    page.append(what).append(" (").append(type).append(')');
    if (described.containsKey("description")) {
      page.append(": ").append(described.exact("description"));
    }
    page.append('\n');
  }

  private String type(JsonObject schema) throws IOException {
    if (schema.containsKey("allOf")) {
      return type(schema.list("allOf").getFirst());
    } else if (schema.containsKey(REFERENCE)) {
      String name = name(schema);
      if (linked.add(name)) {
        pending.add(name);
      }
      return "[" + name + "](#" + name.toLowerCase(Locale.ROOT) + ")";
    }
    String type =
        switch (String.valueOf(schema.get("type"))) {
          case "array" -> "list of " + type(schema.object("items"));
          case "object" ->
              schema.containsKey("additionalProperties")
                  ? "map of " + type(schema.object("additionalProperties"))
                  : "object";
          case "integer" -> schema.getOrDefault("x-unit", "integer") + bounds(schema);
          case "string" -> text(schema);
          case "null" -> "any JSON";
          default -> schema.exact("type");
        };
    Object fallback = schema.get("default");
    return fallback == null || fallback.equals(false) ? type : type + ", default " + fallback;
  }

  private static String bounds(JsonObject schema) throws IOException {
    Long least = schema.numberOrNull("minimum");
    if (schema.get("maximum") instanceof Number most && most.longValue() < Long.MAX_VALUE - 1) {
      return ", " + least + " to " + most;
    }
    return least == null || least == 0 ? "" : ", at least " + least;
  }

  private static String text(JsonObject schema) throws IOException {
    if (schema.containsKey("enum")) {
      return schema.texts("enum").stream().collect(Collectors.joining("`, `", "one of `", "`"));
    }
    return switch (String.valueOf(schema.get("format"))) {
      case "date-time" -> "time";
      case "byte" -> "base64";
      case "binary" -> "bytes";
      default -> "text";
    };
  }

  private static String name(JsonObject schema) throws IOException {
    return schema.exact(REFERENCE).replaceFirst(".*/", "");
  }
}
