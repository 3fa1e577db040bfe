using System.Collections.Immutable;
using System.Globalization;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Gateway.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Node.Telemetry;
using Mesh.Primitives;
using Mesh.Storage.Sqlite;
using Mesh.Transport;
using Mesh.Upstreams;

namespace Mesh.Node.Startup;

/// <summary>Creates the plans of this process's nodes from the configuration.</summary>
internal static class NodePlans
{
    private const int MaxVoters = 3;
    private const int PortStep = 10;

    /// <summary>Returns the plans of all nodes; or every fault, and no plan.</summary>
    /// <param name="nodes">Number of nodes, 1 to 9. A single node uses the configuration as it is.</param>
    /// <param name="sources">The files, lowest precedence first.</param>
    /// <param name="environment">Returns a variable's value, or null when it is unset.</param>
    internal static (ImmutableArray<NodePlan> Plans, ImmutableArray<string> Faults) Read(
        int nodes,
        IEnumerable<HoconSource> sources,
        Func<string, string?> environment)
    {
        var (config, faults) = MeshConfig.Load(sources, environment);
        if (config is null)
        {
            return ([], faults);
        }

        // Several nodes in one process are an experiment, which must also run in a development container.
        var isDevelopment = nodes > 1 || string.Equals(environment("DOTNET_ENVIRONMENT"), Environments.Development, StringComparison.OrdinalIgnoreCase);
        var (first, firstFaults) = ReadOne(config, isDevelopment);
        if (first is null || nodes == 1)
        {
            return first is null ? ([], firstFaults) : ([first], []);
        }

        var read = Enumerable.Range(1, nodes)
            .Select(number => ReadOne(OfNode(first, number, nodes).WithFallback(config), isDevelopment))
            .ToImmutableArray();
        faults = [.. read.SelectMany(one => one.Faults).Distinct()];
        var hasLogLevel = SetsLogLevel(sources, environment);
        return faults.IsEmpty ? ([.. read.Select(one => one.Plan! with { HasExplicitLogLevel = hasLogLevel })], []) : ([], faults);
    }

    /// <summary>Shortens the output of several nodes in a terminal, unless the user has chosen a log level or JSON.</summary>
    internal static ImmutableArray<NodePlan> ForTerminal(ImmutableArray<NodePlan> plans)
    {
        if (plans.Length == 1 || plans[0].HasExplicitLogLevel || plans[0].Options.Log.IsJson)
        {
            return plans;
        }

        var terminal = new TerminalLog();
        return [.. plans.Select(plan => plan with { Terminal = terminal })];
    }

    /// <summary>Replaces the default levels with a marker, which remains only if no file and no variable sets a level.</summary>
    private static bool SetsLogLevel(IEnumerable<HoconSource> sources, Func<string, string?> environment)
    {
        const string Unset = "unset";
        string[] keys = ["mesh.log.level", "akka.loglevel"];
        var markers = new HoconSource("markers", string.Join('\n', keys.Select(key => $"{key} = {Unset}")));
        var config = MeshConfig.Load(sources.Prepend(markers), environment).Config!;
        return keys.Any(key => config.GetString(key) != Unset);
    }

    private static (NodePlan? Plan, ImmutableArray<string> Faults) ReadOne(Config config, bool isDevelopment)
    {
        var machine = NodeEnvironment.OfThisMachine with { IsDevelopment = isDevelopment };
        var (options, faults) = MeshOptionsReader.Read(config, Environment.GetEnvironmentVariable, machine);
        var settings = new SettingsReader(config, Config.Empty);
        foreach (var section in UnreadSections.Find(settings).Where(section => section.Meant is not null))
        {
            settings.Fault(section.ToString());
        }

        var gateway = GatewayOptions.Read(settings);
        GatewayOptionsValidator.Check(settings, gateway);
        var upstreams = UpstreamOptions.Read(settings);
        var telemetry = TelemetryOptions.Read(settings);
        if (options is not null)
        {
            (string, int)[] ports = [("mesh.gateway.port", gateway.Port), ("mesh.gateway.http2-port", gateway.Http2Port)];
            foreach (var port in ports)
            {
                OptionsValidator.PortsDiffer(settings, port, ("mesh.node.port", options.Node.Port));
                OptionsValidator.PortsDiffer(settings, port, ("mesh.node.data-port", options.Node.DataPort));
                OptionsValidator.PortsDiffer(settings, port, ("petabridge.cmd.port", options.Pbm.Port));
            }

            OptionsValidator.PortsDiffer(settings, ports[0], ports[1]);
        }

        faults = [.. faults, .. settings.Faults, .. options is null ? []
            : NodeCertificates.Read(options.Tls, options.Node, TimeProvider.System).Faults];
        return options is null || !faults.IsEmpty
            ? (null, faults)
            : (new NodePlan(config, options, gateway, upstreams, telemetry) { IsDevelopment = isDevelopment }, []);
    }

    /// <summary>
    /// The settings that distinguish one of several nodes. They override files and environment, which are the same for all of
    /// them and give the ports to count from.
    /// </summary>
    private static Config OfNode(NodePlan first, int number, int nodes)
    {
        var node = first.Options.Node;
        var seeds = Enumerable.Range(1, node.IsReplica ? 0 : Math.Min(nodes, MaxVoters))
            .Select(seed => $"\"{new HostPort(node.Hostname, PortOf(node.Port, seed))}\"");
        return ConfigurationFactory.ParseString(string.Create(CultureInfo.InvariantCulture, $$"""
            mesh {
              node {
                name = node{{number}}
                port = {{PortOf(node.Port, number)}}
                data-port = {{(node.DataPort == 0 ? 0 : PortOf(node.DataPort, number))}}
                seeds = [{{string.Join(", ", seeds)}}]
              }
              {{StoreOf(first.Options.State)}}
              gateway.port = {{first.Gateway.Port + number}}
              telemetry.otlp.traces = {{(number == 1 && first.Telemetry.Traces ? "on" : "off")}} # spans are of the whole process
              gateway.http2-port = {{(first.Gateway.Http2Port == 0 ? 0 : first.Gateway.Http2Port + number)}}
            }
            petabridge.cmd.port = {{(first.Options.Pbm.Port == 0 ? 0 : first.Options.Pbm.Port + number)}}
            """));
    }

    /// <summary>All nodes of this process share one SQLite file: their keys move between them. By default they do so anyway.</summary>
    private static string StoreOf(StateOptions state) =>
        state is { Provider: SqliteStoreProvider sqlite, IsDefault: false }
            ? $"state.directory = {SettingsTree.Quote(sqlite.Directory)}"
            : string.Empty;

    private static int PortOf(int first, int number) => first + (PortStep * (number - 1));
}
