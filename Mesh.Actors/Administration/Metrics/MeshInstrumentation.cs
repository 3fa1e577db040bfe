using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Mesh;

/// <summary>Provides extension methods that add Mesh's metrics and traces to OpenTelemetry.</summary>
public static class MeshInstrumentation
{
    /// <summary>Adds all of Mesh's meters. See <see cref="MeshMeters"/>.</summary>
    /// <param name="metrics">The builder that <c>WithMetrics</c> provides.</param>
    public static MeterProviderBuilder AddMeshInstrumentation(this MeterProviderBuilder metrics)
    {
        ArgumentNullException.ThrowIfNull(metrics);

        return metrics.AddMeter(MeshMeters.All);
    }

    /// <summary>Adds the trace spans of Mesh requests. See <see cref="MeshTraces"/>.</summary>
    /// <param name="traces">The builder that <c>WithTracing</c> provides.</param>
    public static TracerProviderBuilder AddMeshInstrumentation(this TracerProviderBuilder traces)
    {
        ArgumentNullException.ThrowIfNull(traces);

        return traces.AddSource(MeshTraces.SourceName);
    }
}
