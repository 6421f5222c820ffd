package dev.dcore.node.internal.endpoints;

import dev.dcore.node.internal.base.json.Shape;
import dev.dcore.node.internal.base.json.Shape.Part;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One parameter of an admin API request. Requests are Java records, so this describes a record
/// component and the settings of its [Param] annotation.
final class Parameter {
  private static final ClassValue<List<Parameter>> BY_REQUEST_TYPE =
      new ClassValue<>() {
        @Override
        protected List<Parameter> computeValue(Class<?> request) {
          List<Parameter> parameters = new ArrayList<>();
          for (Part part : Shape.of(request).parts) {
            parameters.add(new Parameter(part));
          }
          return parameters;
        }
      };

  final Part part;
  final String name;
  final Class<?> type;

  /// The description for the API reference.
  final @Nullable String description;

  final long min;
  final long max;

  /// The default value as it would appear in a query string, or null if there is none.
  final @Nullable String orElse;

  /// A custom error message for an invalid value, or null for the standard message.
  final @Nullable String refusal;

  /// Whether a boolean parameter reads an invalid value as false, instead of rejecting it.
  final boolean lenient;

  /// The size limit if this parameter is the request's body, or 0 for a query parameter.
  final int bodyBytesMax;

  private Parameter(Part part) {
    this.part = part;
    Param param = part.component.getAnnotation(Param.class);
    name = param == null || param.name().isEmpty() ? part.name : param.name();
    type = part.type;
    description = param == null ? part.sentence : Part.given(param.value());
    min = param == null ? 0 : param.min();
    max = param == null ? Long.MAX_VALUE : param.max();
    orElse = param == null ? null : Part.given(param.orElse());
    refusal = param == null ? null : Part.given(param.refusal());
    lenient = param != null && param.lenient();
    bodyBytesMax = param == null ? 0 : param.body();
  }

  /// Returns the parameters of a request type, in declaration order.
  static List<Parameter> of(Class<?> request) {
    return BY_REQUEST_TYPE.get(request);
  }
}
