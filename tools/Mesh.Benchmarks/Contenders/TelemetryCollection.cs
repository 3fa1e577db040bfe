using System.Collections.Immutable;
using System.Diagnostics;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Mesh.Benchmarks.Contenders;

/// <summary>
/// Collects this process's telemetry until it is disposed, as a deployment does: metrics each second, and batches of recorded
/// spans for an exporter that ignores them.
/// </summary>
/// <param name="sampled">Configures which traces are recorded, and from which sources.</param>
internal sealed class TelemetryCollection(Func<TracerProviderBuilder, TracerProviderBuilder> sampled) : IDisposable
{
    private const int MetricsEveryMs = 1_000;
    private const string YoungestGarbage = "0x600000";

    /// <summary>
    /// The garbage collector settings of Mesh.Node, for comparisons without and with telemetry. The server's collector handles
    /// more garbage at once where spans outlive a collection. So does the workstation's on a machine that hides its caches,
    /// because it begins with 2 MiB there instead of the 6 MiB that it may take.
    /// </summary>
    internal static ImmutableDictionary<string, string?> Environment { get; } =
        ImmutableDictionary<string, string?>.Empty
            .Add("DOTNET_gcServer", "0")
            .Add("DOTNET_GCGen0MaxBudget", YoungestGarbage)
            .Add("DOTNET_GCgen0size", YoungestGarbage);

    private readonly MeterProvider _metrics = Sdk.CreateMeterProviderBuilder()
        .AddMeter(MeshMeters.All)
        .AddMeter("System.Runtime")
        .AddReader(new PeriodicExportingMetricReader(new Nowhere<Metric>(), MetricsEveryMs))
        .Build();

    private readonly TracerProvider _traces = sampled(Sdk.CreateTracerProviderBuilder())
        .AddProcessor(new BatchActivityExportProcessor(new Nowhere<Activity>()))
        .Build();

    public void Dispose()
    {
        _traces.Dispose();
        _metrics.Dispose();
    }

    private sealed class Nowhere<T> : BaseExporter<T>
        where T : class
    {
        public override ExportResult Export(in Batch<T> batch)
        {
            foreach (var one in batch)
            {
                _ = one; // reads the batch, as an exporter does
            }

            return ExportResult.Success;
        }
    }
}
