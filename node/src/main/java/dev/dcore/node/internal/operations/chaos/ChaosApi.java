package dev.dcore.node.internal.operations.chaos;

import dev.dcore.io.runtime.Faults;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Param;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The operations that inject faults. An agent serves them even while it is partitioned or paused.
public final class ChaosApi {
  public static final Endpoint<None, ActiveFaults> LIST =
      Endpoint.get("/v1/chaos", "Lists the active faults.")
          .returns(ActiveFaults.class)
          .needs(Role.READ);

  public static final Endpoint<Inject, Injected> INJECT =
      Endpoint.post("/v1/chaos", "Injects a fault on all members.")
          .takes(Inject.class)
          .returns(Injected.class)
          .needs(Role.ADMINISTER)
          .refuses(
              409,
              "The agent was started without `--chaos`, or the voters would lose their majority.");

  /// This endpoint stays available while the agent is stopping, because a paused node cannot leave
  /// the cluster until the fault is cleared.
  public static final Endpoint<Heal, Healed> HEAL =
      Endpoint.delete("/v1/chaos", "Clears all faults on all members.")
          .takes(Heal.class)
          .returns(Healed.class)
          .needs(Role.ADMINISTER)
          .idempotent()
          .whileLeaving()
          .refuses(409, "The agent was started without `--chaos`.");

  private ChaosApi() {}

  public record ActiveFaults(
      String name,
      @Field("Whether the agent allows fault injection.") boolean enabled,
      List<ActiveFault> faults) {}

  public record ActiveFault(
      String id,
      String fault,
      String kind,
      @Field("Null for a network fault.") @Nullable String victim,
      @Field(name = "forMillis") Duration lasts,
      @Field(name = "leftMillis") Duration left) {
    static ActiveFault of(Faults.Active active) {
      return new ActiveFault(
          active.id(),
          active.fault().toString(),
          active.fault().kind(),
          Json.orNull(active.fault().victim()),
          active.lasts(),
          active.left());
    }
  }

  public record Inject(
      @Param("The fault, such as `partition n1 / n2,n3`.") String fault,
      @Param(
              value = "How long the fault lasts, up to an hour.",
              name = "for",
              min = 1,
              orElse = "60000")
          Duration lasts,
      @Param(value = "Injects the fault even if the voters lose their majority.", lenient = true)
          boolean force,
      @Param(
              "The ID of a fault already injected on other agents. If set, only this agent "
                  + "injects it.")
          @Nullable String id) {}

  public record Injected(
      String id,
      String fault,
      @Field(name = "forMillis") Duration lasts,
      @Field("The members that could not be notified.") List<String> missing) {}

  public record Heal(
      @Param(value = "Clears faults on this agent only.", lenient = true) boolean alone) {}

  public record Healed(
      String name, @Field("The members that could not be notified.") List<String> missing) {}
}
