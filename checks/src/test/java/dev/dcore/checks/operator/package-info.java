/// The random operator. The [dev.dcore.checks.operator.Planner] draws days of operation from a
/// seed, a [dev.dcore.checks.operator.Rehearsal] performs them on whole nodes in virtual time, and
/// the [dev.dcore.checks.operator.Judge] decides whether what users see breaks a promise. Start
/// with [dev.dcore.checks.operator.Inventory], which says what an operator may do.
///
/// Invariant: no judgement depends on the layout or on a member's mark, and every complaint counts.
package dev.dcore.checks.operator;
