/// User events: best-effort broadcast from an application to all members, modelled on Serf's. Start
/// with [Events].
///
/// | idea | class |
/// |---|---|
/// | infection-style dissemination (SWIM section 4.1) | [EventQueue] |
/// | anti-entropy (Demers et al., PODC 1987) | [RecentEvents] |
/// | Lamport clock, coalescing | [UserEvents] |
/// | duplicate detection | [ReplayWindows] |
///
/// Invariant: this package never delivers an event twice during one run of a node's process.
@NullMarked
package dev.dcore.kernel.internal.membership.events;

import org.jspecify.annotations.NullMarked;
