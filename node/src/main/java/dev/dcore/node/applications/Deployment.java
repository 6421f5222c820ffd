package dev.dcore.node.applications;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.applications.Supervisor;
import dev.dcore.node.Application;
import java.util.List;

/// The applications that a node is started with.
///
/// @param bindHost at which the node listens, and so its applications
/// @param specs of the applications, in the same order
/// @param supervisor of these specifications, and not used yet
public record Deployment(
    String bindHost,
    List<Application> applications,
    List<ApplicationSpec> specs,
    Supervisor supervisor) {}
