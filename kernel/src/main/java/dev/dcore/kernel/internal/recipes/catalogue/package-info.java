/// The service registry: the address and health of each instance of a service. Start with
/// [CatalogueDuty], which watches the catalogue's keys.
///
/// Invariant: this package writes an instance's health or new address only if its registration is
/// unchanged, so a delayed write never resurrects a removed instance.
@NullMarked
package dev.dcore.kernel.internal.recipes.catalogue;

import org.jspecify.annotations.NullMarked;
