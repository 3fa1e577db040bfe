using System.Collections.Immutable;
using System.Globalization;
using System.Net.NetworkInformation;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Identity;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Samples.AccessLog;

/// <summary>Runs this process as a cluster member that sends requests, but offers no services and owns no keys.</summary>
internal sealed class MemberNode : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(20);

    private readonly IHost _host;

    private MemberNode(IHost host) => _host = host;

    /// <summary>The services that <see cref="MeshHosting.AddMesh"/> registers.</summary>
    public IServiceProvider Services => _host.Services;

    /// <summary>This node's view of the cluster.</summary>
    public IMeshState State => Services.GetRequiredService<IMeshState>();

    /// <summary>Joins the cluster, and waits until this node is ready.</summary>
    /// <exception cref="OpenFailedException">The node did not become ready in time.</exception>
    /// <exception cref="MeshConfigurationException">The seeds, the host name or the certificate are invalid.</exception>
    public static async Task<MemberNode> JoinAsync(Way way, CancellationToken cancellation)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null); // no logging, because the console shows the replay
        builder.Services.AddMesh(ConfigOf(way));
        builder.Services.AddSingleton(AccessLogPalette.Create());
        var node = new MemberNode(builder.Build());
        try
        {
            await node._host.StartAsync(cancellation);
            await node.ReadyAsync(way.Seeds, cancellation);
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>Leaves the cluster, and waits until the other nodes have noticed.</summary>
    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    /// <summary>Builds the configuration. Environment variables are ignored, because they may be intended for another node.</summary>
    private static Config ConfigOf(Way way)
    {
        var tls = way.Certificate ?? new TlsFiles(string.Empty, string.Empty, string.Empty);
        var list = string.Join(", ", way.Seeds.Select(seed => $"\"{seed}\""));
        var text = string.Create(CultureInfo.InvariantCulture, $$"""
            mesh.node {
              name = "access-log-{{Guid.NewGuid():N}}"
              hostname = "{{way.Hostname}}"
              port = {{FreePort()}}
              data-port = 0
              seeds = [{{list}}]
            }
            mesh.tls {
              ca = "{{tls.Authorities}}"
              certificate = "{{tls.Certificate}}"
              key = "{{tls.Key}}"
            }
            petabridge.cmd.port = {{way.PbmPort}}
            """);
        var (config, faults) = MeshConfig.Load([new HoconSource("the command line", text)], _ => null);
        return config ?? throw new MeshConfigurationException(faults);
    }

    /// <summary>
    /// Finds a free port, because the address of the control plane must be known before the node listens. The port is below the ephemeral
    /// range, from which the operating system assigns the port of the data plane.
    /// </summary>
    private static int FreePort()
    {
        var taken = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port);
        return Enumerable.Range(30_000, 2_768).Except(taken).Shuffle().First();
    }

    private async Task ReadyAsync(ImmutableArray<HostPort> seeds, CancellationToken cancellation)
    {
        var state = State;
        using var patience = new CancellationTokenSource(Patience);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellation);
        try
        {
            while (!state.Readiness.IsReady)
            {
                await Task.Delay(Look, either.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new OpenFailedException(
                $"Failed to join the cluster of {string.Join(", ", seeds)} within {Patience.TotalSeconds} s: "
                + string.Join(" ", state.Readiness.Faults));
        }
    }
}
