package dev.dcore.node.internal.base;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Customizes and documents the JSON field of a record component in the admin API. It is needed
/// only where the component's name and type are not enough.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Field {
  /// A special value for [#encoding]. The byte array is always written as Base64, and no encoding
  /// field is added.
  String BASE64 = "";

  /// The default name of the field that gives a byte array's encoding. See [#encoding].
  String ENCODING = "encoding";

  /// The field's description in the generated API reference.
  String value() default "";

  /// The name in JSON, if it is not the component's.
  String name() default "";

  /// A second name of the field, which the manual also shows. Writers send both names, and readers
  /// accept either. Not supported for byte arrays.
  String alias() default "";

  /// Whether the nested record's fields are inlined into the enclosing object. If the record is
  /// null, they are all omitted.
  boolean flat() default false;

  /// Whether the field is omitted when it is null, false or empty. A missing field is read as null,
  /// false, empty or 0.
  boolean optional() default false;

  /// The release that added the field. An agent may omit it, so it is read like an [#optional]
  /// field.
  String since() default "";

  /// Applies to byte arrays only. A byte array is written as a string, along with a second JSON
  /// field that says how the string is encoded: `utf-8` if the bytes are text, and `base64`
  /// otherwise. This attribute is the name of that second field.
  String encoding() default ENCODING;
}
