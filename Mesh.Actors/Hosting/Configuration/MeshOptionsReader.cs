using System.Collections.Immutable;
using Akka.Configuration;
using Mesh.Administration;
using Mesh.Hosting;
using Mesh.Membership;
using Mesh.Primitives;
using Microsoft.Extensions.Logging;

namespace Mesh.Configuration;

/// <summary>Reads and validates <see cref="MeshOptions"/>, and reports all configuration errors at once.</summary>
internal static class MeshOptionsReader
{
    private const int KiB = 1 << 10;
    private const int MiB = 1 << 20;
    private const int GiB = 1 << 30;
    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan TenMilliseconds = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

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
        var formation = Formation(settings);
        var ring = new RingOptions(settings.Number("mesh.ring.points-per-weight", 1, 4_096));
        var requests = Requests(settings);
        var options = new MeshOptions(
            node,
            formation,
            ring,
            requests,
            Links(settings),
            Detection(settings),
            Lease(settings),
            Ejection(settings),
            Pbm(settings),
            ServiceDefinitionReader.ReadDefaults(settings, requests),
            ServiceDefinitionReader.Read(settings, requests))
        {
            Dedup = new DedupOptions(
                settings.Duration("mesh.requests.dedup-window", Millisecond, TimeSpan.FromHours(1)),
                settings.Bytes("mesh.requests.dedup-memory", KiB, GiB)),
            Decisions = settings.Number("mesh.decisions", 0, 1_048_576),
            Audit = new AuditOptions(settings.Text("mesh.audit.file")),
            Log = new LogOptions(settings.Number("mesh.log.kept", 0, 100_000), IsJson(settings, environment))
            {
                Level = settings.Choice("mesh.log.level", ["debug", "info", "warn", "error"]) switch
                {
                    "debug" => LogLevel.Debug,
                    "warn" => LogLevel.Warning,
                    "error" => LogLevel.Error,
                    _ => LogLevel.Information,
                },
            },
            Drain = new DrainOptions(
                settings.Duration("mesh.drain.announce", TimeSpan.Zero, Minute),
                settings.Duration("mesh.drain.timeout", TimeSpan.Zero, Minute)),
            State = StateOptionsReader.Read(settings, node, environment, machine),
            ComparesReads = ClusterOptionsReader.HasDatabase(settings),
            FlexiblePorts = ClusterOptionsReader.GetFlexiblePorts(settings),
            HoldsReminders = settings.Flag("mesh.state.hold-reminders"),
            StoresExceptions = settings.Flag("mesh.state.store-exceptions"),
            RetryJitterPercent = settings.NumberOr("auto", "mesh.requests.retry.background-jitter", 0, RetryJitter.MaxPercent),
            MayStandAside = settings.Flag(ClusterOptionsReader.StandAside),
            MayForceExit = settings.Flag("mesh.drain.force-exit"),
            SuspectWait = settings.DurationOr("auto", "mesh.state.suspect-wait", TimeSpan.Zero, TimeSpan.FromHours(1)),
            BackgroundConnections = settings.NumberOr("auto", "mesh.state.background-connections", 1, 10_000),
            ConcurrentStarts = settings.Number("mesh.workflows.concurrent-starts", 1, 1_024),
            AlwaysOpensStore = settings.Flag("mesh.state.always-open"),
            UsesDatabaseClock = settings.Choice("mesh.state.lease-clock", ["node", "database"]) == "database",
            InboxRetention = settings.Duration("mesh.state.inbox-retention", Minute, TimeSpan.FromDays(365)),
            Tls = TlsOptionsReader.Read(settings),
            Serializers = JoinTypeNames(settings.List("mesh.remoting.serializers")),
            Tokens = TokenReader.Read(settings),
        };
        options = options with
        {
            Lease = options.Lease with { ReadDuration = ReadLease.DurationFor(options.Lease.Duration, options.Detection.PingInterval) },
        };
        OptionsValidator.Check(settings, options);
        OptionsValidator.LeaseEndsBeforeDowning(settings, options.Lease, AkkaConfig.StableAfter(config));
        foreach (var fault in options.Services.SelectMany(service => ServiceDefinitionReader.FaultsOf(service, json: null)))
        {
            settings.Fault(fault);
        }

        return settings.Faults is { IsEmpty: false } faults ? (null, faults) : (options, []);
    }

    /// <summary>
    /// In a container only programs read the log, so <c>auto</c> means JSON there.
    /// </summary>
    private static bool IsJson(SettingsReader settings, Func<string, string?> environment) =>
        settings.Choice("mesh.log.format", ["auto", "text", "json"]) switch
        {
            "auto" => NodeEnvironment.IsContainer(environment),
            var format => format == "json",
        };

    private static FormationOptions Formation(SettingsReader settings) => new(
        settings.Flag("mesh.formation.alone"),
        settings.Duration("mesh.formation.sole-seed-wait", Millisecond, Minute),
        settings.Duration("mesh.formation.give-up-after", TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10)));

    internal static int ReadMaxPayload(SettingsReader settings) => settings.Bytes("mesh.requests.max-payload", KiB, 64 * MiB);

    private static RequestLimits Requests(SettingsReader settings) => new(
        settings.Duration("mesh.requests.default-deadline", Millisecond, TimeSpan.FromHours(1)),
        settings.Duration("mesh.requests.max-deadline", TenMilliseconds, TimeSpan.FromHours(1)),
        ReadMaxPayload(settings),
        settings.Number("mesh.requests.max-in-flight", 1, 1_048_576),
        Retry(settings));

    private static RetryOptions Retry(SettingsReader settings) => new(
        settings.Fraction("mesh.requests.retry.budget", 0, 1),
        settings.Number("mesh.requests.retry.min-budget", 0, 65_536),
        settings.Number("mesh.requests.retry.max-attempts", 1, 10),
        settings.Duration("mesh.requests.retry.min-backoff", Millisecond, Minute),
        settings.Duration("mesh.requests.retry.max-backoff", Millisecond, Minute));

    private static LinkOptions Links(SettingsReader settings) => new(
        settings.Bytes("mesh.links.max-outbox", KiB, GiB),
        settings.Duration("mesh.links.hello-timeout", TenMilliseconds, Minute),
        settings.Duration("mesh.links.reconnect-min", Millisecond, Minute),
        settings.Duration("mesh.links.reconnect-max", Millisecond, Minute),
        settings.Number("mesh.links.max-connections", 1, 65_535))
    {
        FullMesh = settings.Number("mesh.links.full-mesh", 1, 4_096),
        IdleAfter = settings.Duration("mesh.links.idle-after", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1)),
        BusyPoll = settings.FlagOr("auto", "mesh.links.busy-poll"),
    };

    private static DetectionOptions Detection(SettingsReader settings) => new(
        settings.Duration("mesh.detection.ping-interval", TenMilliseconds, Minute),
        settings.Duration("mesh.detection.busy-ping-interval", Millisecond, Minute),
        settings.Duration("mesh.detection.min-ping-timeout", Millisecond, Minute),
        settings.Fraction("mesh.detection.round-trip-factor", 1, 1_000),
        settings.Fraction("mesh.detection.phi-threshold", 0.1, 100),
        settings.Duration("mesh.detection.min-deviation", Millisecond, Minute),
        settings.Number("mesh.detection.max-samples", 10, 10_000),
        settings.Number("mesh.detection.good-answers", 1, 100),
        settings.Duration("mesh.detection.tick", Millisecond, Minute),
        settings.Number("mesh.detection.max-doubt", 1, 8));

    private static EjectionOptions Ejection(SettingsReader settings) => new(
        settings.Flag("mesh.ejection.enabled"),
        settings.Number("mesh.ejection.failures-in-a-row", 1, 1_000),
        settings.Number("mesh.ejection.least-requests", 1, 100_000),
        settings.Fraction("mesh.ejection.least-good", 0, 1),
        settings.Duration("mesh.ejection.first", TenMilliseconds, TimeSpan.FromHours(1)),
        settings.Duration("mesh.ejection.longest", TenMilliseconds, TimeSpan.FromHours(1)));

    private static LeaseOptions Lease(SettingsReader settings) => new(
        settings.Duration("mesh.lease.duration", TimeSpan.FromMilliseconds(100), Minute),
        settings.Duration("mesh.lease.exit-after", Millisecond, TimeSpan.FromHours(1)))
    {
        ConfirmReads = settings.Flag("mesh.lease.confirm-reads"),
    };

    private static PbmOptions Pbm(SettingsReader settings) => new(
        NodeOptionsReader.ListenAddress(settings, "petabridge.cmd.host"),
        settings.Number("petabridge.cmd.port", 0, 65_535),
        settings.Flag("petabridge.cmd.log-palettes-on-startup"));

    /// <summary>A list in one string is split at each comma, also at the comma between a type and its assembly.</summary>
    private static ImmutableArray<string> JoinTypeNames(ImmutableArray<string> entries) =>
        entries.Length % 2 == 0 && !entries.Any(entry => entry.Contains(',', StringComparison.Ordinal))
            ? [.. entries.Chunk(2).Select(pair => string.Join(", ", pair))]
            : entries;
}
