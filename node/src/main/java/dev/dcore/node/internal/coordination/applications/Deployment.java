package dev.dcore.node.internal.coordination.applications;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.internal.recipes.Supervisor;
import dev.dcore.node.Application;
import java.util.List;

/// The applications that a node is started with.
///
/// @param bindHost the host address on which the node and its applications listen
/// @param specs the specification of each application, in the same order as `applications`
/// @param supervisor a newly created supervisor for these applications
public record Deployment(
    String bindHost,
    List<Application> applications,
    List<ApplicationSpec> specs,
    Supervisor supervisor) {}
