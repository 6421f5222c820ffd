/// The Spring Boot starter. [dev.dcore.spring.DcoreAutoConfiguration] starts a member or a client
/// from [dev.dcore.spring.DcoreProperties], and the other auto-configurations build on that bean.
/// For scheduled methods, start with [dev.dcore.spring.OnOneInstance], and for workers and
/// subscribers with `Workers`.
///
/// Invariant: this package never uses more than the public API and `node.properties`, and never
/// loads a class of Actuator, Jackson or Spring Integration unless the application has it.
@NullMarked
package dev.dcore.spring;

import org.jspecify.annotations.NullMarked;
