using System.Diagnostics.Metrics;
using Mesh.Gateway.Access;
using OpenTelemetry.Metrics;

namespace Mesh.Gateway.State;

/// <summary><c>/metrics</c>: the values of Mesh's meters, exported by OpenTelemetry in the text format that Prometheus scrapes.</summary>
internal static class MetricsEndpoint
{
    internal const string Path = "/metrics";

    /// <summary>.NET's own meter: garbage collections, the thread pool, memory.</summary>
    private const string Runtime = "System.Runtime";

    internal static void AddMeshMetrics(this IServiceCollection services) => services
        .ConfigureOpenTelemetryMeterProvider(
            (provider, metrics) => metrics.AddView(OfThisNode(provider.GetRequiredService<IMeterFactory>())))
        .AddOpenTelemetry()
        .WithMetrics(metrics => metrics
            .AddMeter(MeshMeters.All)
            .AddMeter(Runtime)
            .AddPrometheusExporter(prometheus => prometheus.ScrapeResponseCacheDurationMilliseconds = 0));

    /// <summary>Drops the metrics of other nodes in this process, whose meters have the same names.</summary>
    private static Func<Instrument, MetricStreamConfiguration?> OfThisNode(IMeterFactory own) =>
        instrument => instrument.Meter.Name == Runtime || instrument.Meter.Scope == own ? null : MetricStreamConfiguration.Drop;

    internal static void Map(IEndpointRouteBuilder app) =>
        app.MapPrometheusScrapingEndpoint(Path).WithMetadata(GatewayPolicies.Read, new HttpMethodMetadata([HttpMethods.Get]));
}
