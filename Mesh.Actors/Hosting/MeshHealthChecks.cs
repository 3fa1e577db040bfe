using Mesh.Hosting;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Mesh;

/// <summary>Health checks of a node, for the host's own <c>/health</c>.</summary>
public static class MeshHealthChecks
{
    /// <summary>The name and the tag of the check whether the node accepts requests.</summary>
    private const string Readiness = "mesh";
    private const string ReadyTag = "ready";

    /// <summary>The name and the tag of the check whether the process should go on.</summary>
    private const string Liveness = "mesh-live";
    private const string LiveTag = "live";

    /// <summary>The name and the tag of the check whether the state of typed services can be stored.</summary>
    private const string Storage = "mesh-state";
    private const string StateTag = "state";

    /// <summary>
    /// Adds three checks: <c>mesh</c>, tagged <c>ready</c>, fails while the node accepts no requests (<see cref="IMeshState.Readiness"/>);
    /// <c>mesh-live</c>, tagged <c>live</c>, fails once the node has ended, so that only a restart helps;
    /// <c>mesh-state</c>, tagged <c>state</c>, is degraded while the store of typed services can't be reached: all else goes on.
    /// </summary>
    /// <param name="builder">What <c>AddHealthChecks()</c> returns.</param>
    public static IHealthChecksBuilder AddMesh(this IHealthChecksBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);

        return builder
            .Add(new(Readiness, provider => new Check(() => ReadyOf(provider.GetRequiredService<IMeshState>())), null, [ReadyTag]))
            .Add(new(Liveness, provider => new Check(() => LiveOf(provider.GetRequiredService<MeshRuntime>())), null, [LiveTag]))
            .Add(new(Storage, provider => new Check(() => StateOf(provider.GetRequiredService<NodeStore>())), null, [StateTag]));
    }

    private static HealthCheckResult ReadyOf(IMeshState state)
    {
        var readiness = state.Readiness;
        var data = readiness.Checks.ToDictionary(check => check.Name, object (check) => check.Reason ?? check.Warning ?? "ok");
        return readiness.IsReady
            ? HealthCheckResult.Healthy($"{state.NodeName} takes requests.", data)
            : HealthCheckResult.Unhealthy($"{state.NodeName} does not take requests now: {string.Join(' ', readiness.Faults)}", data: data);
    }

    private static HealthCheckResult LiveOf(MeshRuntime runtime) => runtime.Lifecycle.HasEnded
        ? HealthCheckResult.Unhealthy($"{runtime.Node.Name} has ended{(runtime.Lifecycle.Ending is { } end ? $": {end.Why}" : ".")}")
        : HealthCheckResult.Healthy();

    private static HealthCheckResult StateOf(NodeStore store) =>
        (store.Connection.WaitReason ?? store.Health.CheckError ?? store.Health.RequestError) is { } trouble
        ? HealthCheckResult.Degraded($"The state of typed services can't be loaded or stored: {trouble}")
        : HealthCheckResult.Healthy();

    private sealed class Check(Func<HealthCheckResult> judge) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
            Task.FromResult(judge());
    }
}
