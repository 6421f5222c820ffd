package dev.dcore.node.internal.coordination.limiter;

import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.Param;
import dev.dcore.node.internal.store.StoreApi.Origin;
import org.jspecify.annotations.Nullable;

/// The admin API for rate limiters.
public final class LimiterApi {
  public static final Endpoint<Acquire, Acquired> ACQUIRE =
      Endpoint.post("/v1/limiter/acquire", "Takes a permit of a rate limiter, if one is available.")
          .takes(Acquire.class)
          .returns(Acquired.class)
          .refuses(404, "No rate is set, and the request declares none.")
          .needs(Need.write(Kind.LOCKS, Acquire::name));

  public static final Endpoint<Named, Shown> SHOW =
      Endpoint.get("/v1/limiter", "Shows a limiter's rate and the permits that are left.")
          .takes(Named.class)
          .returns(Shown.class)
          .refuses(404, "No rate is set, and the limiter is idle.")
          .needs(Need.read(Kind.LOCKS, Named::name));

  public static final Endpoint<SetRate, Shown> SET =
      Endpoint.put("/v1/limiter", "Sets a limiter's rate, which overrides all declared rates.")
          .takes(SetRate.class)
          .returns(Shown.class)
          .needs(Need.write(Kind.LOCKS, SetRate::name));

  public static final Endpoint<Named, WasReset> RESET =
      Endpoint.delete("/v1/limiter", "Removes the rate that was set for a limiter.")
          .takes(Named.class)
          .returns(WasReset.class)
          .needs(Need.write(Kind.LOCKS, Named::name));

  private LimiterApi() {}

  public record Named(String name) {}

  public record Acquire(
      String name,
      @Param("The permits per second, unless the limiter has another rate. Needs `burst`.")
          @Nullable Double rate,
      @Param(value = "The most permits at once. Needs `rate`.", min = 1) @Nullable Integer burst) {}

  public record Acquired(
      @Field(flat = true) Origin origin,
      String name,
      boolean acquired,
      @Field("After a refusal, the time until a permit is expected.") long retryMillis) {}

  public record SetRate(
      String name,
      @Param("The permits per second.") double rate,
      @Param(value = "The most permits at once.", min = 1) int burst) {}

  public record Shown(
      @Field(flat = true) Origin origin,
      String name,
      @Field("The permits per second.") double rate,
      int burst,
      @Field("False if the rate is the one that callers declare.") boolean set,
      @Field("The permits that are left.") int available) {}

  public record WasReset(
      @Field(flat = true) Origin origin,
      String name,
      @Field("False if no rate was set.") boolean reset) {}
}
