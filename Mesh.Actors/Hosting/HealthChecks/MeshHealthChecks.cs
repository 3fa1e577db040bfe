using Mesh.Hosting;
using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Mesh;

/// <summary>Adds the health checks of a Mesh node to ASP.NET Core health checks.</summary>
public static class MeshHealthChecks
{
    /// <summary>The name of the check that reports whether the node accepts requests.</summary>
    private const string Readiness = "mesh";
    private const string ReadyTag = "ready";

    /// <summary>The name of the check that reports whether the process should keep running.</summary>
    private const string Liveness = "mesh-live";
    private const string LiveTag = "live";

    /// <summary>The name of the check that reports whether the state of typed services can be stored.</summary>
    private const string Storage = "mesh-state";
    private const string StateTag = "state";

    /// <summary>Adds a readiness check, a liveness check and a check of the state store.</summary>
    /// <remarks>
    /// <para>
    /// The check <c>mesh</c> has the tag <c>ready</c>. It is unhealthy while the node does not accept requests. See
    /// <see cref="IMeshState.Readiness"/>. ASP.NET Core logs an error for each probe during that time.
    /// </para>
    /// <para>
    /// The check <c>mesh-live</c> has the tag <c>live</c>. It is unhealthy after the node has exited, which only a restart can fix.
    /// </para>
    /// <para>
    /// The check <c>mesh-state</c> has the tag <c>state</c>. It is degraded while the state store is unavailable. Services that do not use
    /// the store continue to work.
    /// </para>
    /// </remarks>
    /// <param name="builder">The builder that <c>AddHealthChecks()</c> returns.</param>
    public static IHealthChecksBuilder AddMesh(this IHealthChecksBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);

        return builder
            .Add(new(Readiness, provider => new Check(() => CheckReadiness(provider.GetRequiredService<IMeshState>())), null, [ReadyTag]))
            .Add(new(Liveness, provider => new Check(() => CheckLiveness(provider.GetRequiredService<MeshRuntime>())), null, [LiveTag]))
            .Add(new(Storage, provider => new Check(() => CheckStore(provider)), null, [StateTag]));
    }

    private static HealthCheckResult CheckReadiness(IMeshState state)
    {
        var readiness = state.Readiness;
        var data = readiness.Checks.ToDictionary(check => check.Name, object (check) => check.Reason ?? check.Warning ?? "ok");
        return readiness.IsReady
            ? HealthCheckResult.Healthy($"{state.NodeName} is ready to accept requests.", data)
            : HealthCheckResult.Unhealthy(
                $"{state.NodeName} is not ready to accept requests: {string.Join(' ', readiness.Faults)}", data: data);
    }

    private static HealthCheckResult CheckLiveness(MeshRuntime runtime) => runtime.Lifecycle.HasEnded
        ? HealthCheckResult.Unhealthy($"{runtime.Node.Name} has exited{(runtime.Lifecycle.Ending is { } end ? $": {end.Why}" : ".")}")
        : HealthCheckResult.Healthy();

    private static HealthCheckResult CheckStore(IServiceProvider provider) =>
        CheckStore(provider.GetRequiredService<StoreConnection>(), provider.GetRequiredService<StoreHealth>());

    private static HealthCheckResult CheckStore(StoreConnection connection, StoreHealth health) =>
        (connection.WaitReason ?? health.CheckError ?? health.RequestError) is { } error
        ? HealthCheckResult.Degraded($"The state of typed services cannot be loaded or stored: {error}")
        : HealthCheckResult.Healthy();

    private sealed class Check(Func<HealthCheckResult> evaluate) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
            Task.FromResult(evaluate());
    }
}
