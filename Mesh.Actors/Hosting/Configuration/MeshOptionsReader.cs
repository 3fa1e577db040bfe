using System.Collections.Immutable;
using Akka.Configuration;
using Mesh.Administration;
using Mesh.FailureDetection;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Primitives;

namespace Mesh.Configuration;

/// <summary>Reads and validates <see cref="MeshOptions"/>, and reports all configuration errors at once.</summary>
internal static class MeshOptionsReader
{
    /// <summary>
    /// Reads the options. Settings that the configuration omits come from <c>reference.conf</c> and the environment variables.
    /// </summary>
    /// <param name="config">The deployment's configuration. To load files, use <see cref="MeshConfig.Load"/>.</param>
    /// <returns>
    /// The options. If the configuration is invalid, the options are null, and <c>Faults</c> has one message for each error.
    /// </returns>
    public static (MeshOptions? Options, ImmutableArray<string> Faults) Read(Config config)
    {
        ArgumentNullException.ThrowIfNull(config);

        return Read(config, Environment.GetEnvironmentVariable, NodeEnvironment.OfThisMachine);
    }

    internal static (MeshOptions? Options, ImmutableArray<string> Faults) Read(
        Config config,
        Func<string, string?> environment,
        NodeEnvironment machine)
    {
        var settings = new SettingsReader(config, MeshConfig.Reference(environment));
        foreach (var fault in ConfigKeyChecker.Faults(settings))
        {
            settings.Fault(fault);
        }

        var node = NodeOptionsReader.Read(settings, machine);
        node = node with { Directory = NodeOptionsReader.Directory(settings, node, environment, machine) };
        var requests = RequestLimits.Read(settings);
        var detection = DetectionOptions.Read(settings);
        var lease = LeaseOptions.Read(settings, detection.PingInterval);
        var options = new MeshOptions(
            node,
            FormationOptions.Read(settings, node, lease),
            RingOptions.Read(settings),
            requests,
            LinkOptions.Read(settings, requests),
            detection,
            lease,
            EjectionOptions.Read(settings),
            PbmOptions.Read(settings),
            ServiceDefinitionReader.ReadDefaults(settings, requests),
            ServiceDefinitionReader.Read(settings, requests))
        {
            Dedup = DedupOptions.Read(settings),
            Decisions = settings.Number("mesh.decisions", 0, 1_048_576),
            Audit = AuditOptions.Read(settings),
            Log = LogOptions.Read(settings, NodeEnvironment.IsContainer(environment)),
            Drain = DrainOptions.Read(settings),
            State = StateOptionsReader.Read(settings, node, environment, machine),
            Keys = KeySettings.Read(settings, requests.MaxPayloadBytes),
            ComparesReads = ClusterOptionsReader.HasDatabase(settings),
            FlexiblePorts = ClusterOptionsReader.GetFlexiblePorts(settings),
            StandAside = StandAsideOptions.Read(settings),
            ConcurrentStarts = settings.Number("mesh.workflows.concurrent-starts", 1, 1_024),
            Tls = TlsOptionsReader.Read(settings),
            Serializers = JoinTypeNames(settings.List("mesh.remoting.serializers")),
            Tokens = TokenReader.Read(settings),
        };
        PbmOptionsValidator.Check(settings, options.Pbm, node.Name, options.Tls, options.Tokens);
        OptionsValidator.Check(settings, options, AkkaConfig.StableAfter(config));
        foreach (var fault in options.Services.SelectMany(service => ServiceDefinitionReader.FaultsOf(service, json: null)))
        {
            settings.Fault(fault);
        }

        return settings.Faults is { IsEmpty: false } faults ? (null, faults) : (options, []);
    }

    /// <summary>A list in one string is split at each comma, also at the comma between a type and its assembly.</summary>
    private static ImmutableArray<string> JoinTypeNames(ImmutableArray<string> entries) =>
        entries.Length % 2 == 0 && !entries.Any(entry => entry.Contains(',', StringComparison.Ordinal))
            ? [.. entries.Chunk(2).Select(pair => string.Join(", ", pair))]
            : entries;
}
