using System.Collections.ObjectModel;
using System.Diagnostics;
using Akka.Configuration;
using Mesh.FunctionalTests.Nodes;
using Mesh.Gateway.Hosting;
using Mesh.Node.Telemetry;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace Mesh.FunctionalTests.Telemetry;

/// <summary>
/// Three real nodes with their gateways, and an upstream that returns the trace context that it receives. Spans that are recorded
/// in this process go to OpenTelemetry's in-memory exporter.
/// </summary>
public sealed class TracedCluster : IAsyncLifetime
{
    private readonly ExportedSpans _exported = [];
    private WebApplication _backend = null!;
    private TracerProvider _tracer = null!;

    internal TestCluster Cluster { get; private set; } = null!;

    /// <summary>The gateway of the first node.</summary>
    internal HttpClient Gateway { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        _tracer = Sdk.CreateTracerProviderBuilder().AddMeshTraces().AddInMemoryExporter(_exported).Build();
        _backend = await BackendAsync();
        var apps = new List<WebApplication>();
        Cluster = await TestCluster.StartAsync(
            3,
            mesh => mesh.AddService<FlakyHandler>("flaky").AddService<TracedActor>("traced"),
            $$"""
            mesh {
              upstreams.shop.instances.one.address = "{{_backend.Urls.Single()}}"
              detection { min-ping-timeout = 10s, phi-threshold = 100 } # no machine is too busy for the route that is wanted
            }
            """,
            (config, services) =>
            {
                apps.Add(Build(config, services));
                return apps[^1];
            });
        Gateway = new HttpClient(new SocketsHttpHandler { ActivityHeadersPropagator = null }) { BaseAddress = new(apps[0].Urls.Single()) };
    }

    public async Task DisposeAsync()
    {
        Gateway.Dispose();
        await Cluster.DisposeAsync();
        await _backend.DisposeAsync();
        _tracer.Dispose();
    }

    /// <summary>Returns the spans of one trace, once there are enough.</summary>
    internal async Task<Activity[]> SpansAsync(ActivityTraceId trace, int count)
    {
        await Eventually.Async(
            () => Of(trace).Length >= count,
            () => $"there are only {string.Join(", ", Of(trace).Select(span => span.DisplayName))}",
            TimeSpan.FromMinutes(1));
        return Of(trace);
    }

    /// <summary>Returns all spans of a trace that have arrived so far.</summary>
    internal Activity[] Of(ActivityTraceId trace)
    {
        lock (_exported.Gate)
        {
            return [.. _exported.Where(span => span.TraceId == trace)];
        }
    }

    private static WebApplication Build(Config config, Action<MeshBuilder> services)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddMesh(config, services);
        builder.Services.AddMeshGateway(TestGateway.Options(hocon: "mesh.telemetry.traces.sample = 1"));
        var app = builder.Build();
        app.MapMeshGateway();
        return app;
    }

    private static async Task<WebApplication> BackendAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.Run(context => context.Response.WriteAsync(context.Request.Headers.TraceParent.ToString()));
        await app.StartAsync();
        return app;
    }

    /// <summary>Takes the lock of its readers: the spans of all other tests arrive, too.</summary>
    private sealed class ExportedSpans : Collection<Activity>
    {
        public Lock Gate { get; } = new();

        protected override void InsertItem(int index, Activity item)
        {
            lock (Gate)
            {
                base.InsertItem(index, item);
            }
        }
    }
}
