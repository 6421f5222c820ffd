/// Builds a user's Maven project outside the checkout, against the jars of this build. Start with
/// [dev.dcore.testbed.maven.OutsideProject].
///
/// Invariant: this package never installs our libraries in the user's Maven repository.
@NullMarked
package dev.dcore.testbed.maven;

import org.jspecify.annotations.NullMarked;
