using Mesh.Primitives;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Mesh.Node.Telemetry;

/// <summary>Exports spans and metrics to a collector, if the deployment names one.</summary>
internal static class Export
{
    internal static void AddMeshExport(this IServiceCollection services, TelemetryOptions options, string node)
    {
        var telemetry = services.AddOpenTelemetry().ConfigureResource(resource => resource.AddService(
            "mesh", serviceVersion: MeshVersion.Current,
            autoGenerateServiceInstanceId: false, serviceInstanceId: node));
        if (options.Endpoint is null)
        {
            return;
        }

        if (options.Metrics)
        {
            telemetry.WithMetrics(metrics => metrics.AddOtlpExporter((otlp, reader) =>
            {
                Apply(otlp, options, "metrics");
                reader.PeriodicExportingMetricReaderOptions.ExportIntervalMilliseconds = (int)options.Interval.TotalMilliseconds;
            }));
        }

        if (options.Traces)
        {
            telemetry.WithTracing(traces => traces.AddMeshTraces().AddOtlpExporter(otlp => Apply(otlp, options, "traces")));
        }
    }

    /// <summary>Adds Mesh's spans, including the gateway's, of each trace whose origin wants it recorded.</summary>
    internal static TracerProviderBuilder AddMeshTraces(this TracerProviderBuilder traces) => traces
        .AddSource(MeshTraces.SourceName)
        .SetSampler(new ParentBasedSampler(new AlwaysOnSampler()));

    private static void Apply(OtlpExporterOptions otlp, TelemetryOptions options, string signal)
    {
        otlp.Protocol = options.IsHttp ? OtlpExportProtocol.HttpProtobuf : OtlpExportProtocol.Grpc;
        otlp.Endpoint = options.EndpointOf(signal);
    }
}
