using System.Diagnostics;
using System.Globalization;
using System.Net;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage.Memory;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>
/// A program that a test runs by <c>WebApplicationFactory</c>. Several of them run in one process with one configuration, so the node of each has
/// free ports and a cluster of its own. A program that a build tool runs gets such a node too, and never its configured store.
/// </summary>
internal static class ProgramUnderTest
{
    /// <summary>What is configured for nodes that others reach. The port is held, see <see cref="HeldPorts"/>.</summary>
    private const string Alone = """
        mesh {
          node { hostname = "127.0.0.1", bind-hostname = "", port = PORT, data-port = 0, seeds = ["127.0.0.1:PORT"], directory = "" }
          tls { directory = "", ca = "", certificate = "", key = "" }
          formation.alone = on
          drain.announce = 0ms
        }
        petabridge.cmd { host = "127.0.0.1", port = 0 }
        """;

    /// <summary>Keeps the node of a build tool away from everything that the deployed application stores or audits.</summary>
    private const string WithoutStorage = """
        mesh {
          state { store = memory, directory = "", local-directory = "", postgres = "" }
          cluster.postgres = ""
          http.store = ""
          audit.file = ""
        }
        """;

    /// <summary>Joining and leaving take several actions of the cluster's leader, which has no other node to wait for.</summary>
    private const string QuickLeader = "akka.cluster { leader-actions-interval = 20ms, periodic-tasks-initial-delay = 20ms }";

    /// <summary>Settings that name a store.</summary>
    public static readonly string[] Stores =
        ["mesh.state.directory", "mesh.state.postgres", "mesh.state.local-directory", ClusterOptionsReader.Postgres];

    /// <summary>Whether a test runs the program that calls this.</summary>
    /// <remarks>
    /// The factory listens to the hosts that the program builds, and to no others: see <c>HostFactoryResolver</c> in dotnet/runtime.
    /// </remarks>
    public static bool IsRunning()
    {
        using var hosts = new DiagnosticListener("Microsoft.Extensions.Hosting");
        return hosts.IsEnabled("HostBuilding") && (RunningProgram.Current.IsTest || IsFactoryLoaded());
    }

    /// <summary>Adds the node.</summary>
    /// <param name="services">The program's services.</param>
    /// <param name="deployment">The program's configuration.</param>
    /// <param name="mesh">What its code has set.</param>
    /// <param name="program">The test or the build tool.</param>
    /// <exception cref="MeshConfigurationException">The configuration can't be used; lists every fault.</exception>
    public static IServiceCollection AddMesh(IServiceCollection services, Deployment deployment, MeshBuilder mesh, RunningProgram program)
    {
        mesh.HasSeedsOfTest = ClusterOptionsReader.IsReplica(new SettingsReader(deployment.Hocon, Config.Empty));
        mesh.RunsSchedules = false; // otherwise the result of a test would depend on the time of day
        var ports = new HeldPorts();
        var port = ports.HoldFree(IPAddress.Loopback).ToString(CultureInfo.InvariantCulture);
        var hocon = ConfigurationFactory.ParseString(Alone.Replace("PORT", port, StringComparison.Ordinal)).WithFallback(deployment.Hocon);
        if (program.IsBuildTool)
        {
            hocon = ConfigurationFactory.ParseString(WithoutStorage).WithFallback(hocon);
            mesh.State = StateOptions.ForTest(new MemoryDatabase());
        }
        else
        {
            ThrownText.IsWhole = true;
        }

        mesh.State ??= NamesStore(hocon) ? null : StateOptions.ForTest(new MemoryDatabase());
        var clock = TimeProvider.System; // the test's clock may stand still
        return services.AddMesh(new Deployment(hocon) { Unread = deployment.Unread }, mesh, Safeguards.All)
            .AddSingleton(_ => ports) // by a factory, so that the container disposes of it
            .AddSingleton(new NodeSubstitutes(clock, clock, Connect: null, QuickLeader))
            .AddHostedService<ReadyStart>();
    }

    private static bool IsFactoryLoaded() =>
        AppDomain.CurrentDomain.GetAssemblies().Any(assembly => assembly.GetName().Name == "Microsoft.AspNetCore.Mvc.Testing");

    private static bool NamesStore(Config hocon) =>
        hocon.GetString("mesh.state.store") != "auto" || Stores.Any(setting => hocon.GetString(setting) is { Length: > 0 });
}
