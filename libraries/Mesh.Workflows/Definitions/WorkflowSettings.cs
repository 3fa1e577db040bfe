using System.Collections.Immutable;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Workflows;

/// <summary>The settings in <c>mesh.workflows</c>, which <c>reference.conf</c> describes.</summary>
internal sealed record WorkflowSettings(TimeSpan KeepFor, int Steps, TimeSpan StopGrace, int MaxEntries, int MaxHistoryBytes)
{
    public const string RetiredPath = "mesh.workflows.retired";
    public const int MaxSteps = 100_000;

    public static readonly TimeSpan MinKeepFor = TimeSpan.FromMinutes(1);
    public static readonly TimeSpan MaxKeepFor = TimeSpan.FromDays(3_650);

    public ImmutableArray<(string Service, string Name)> Retired { get; init; } = [];

    /// <summary>How long the workflow's own code can run between two waits.</summary>
    public TimeSpan MethodTimeout { get; init; }

    /// <inheritdoc cref="WorkflowOptions.Timeout"/>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The settings of the limits that this node defines, by name, as each ask carries them.</summary>
    public ImmutableDictionary<string, RawJson> Limits { get; init; } = ImmutableDictionary<string, RawJson>.Empty;

    /// <summary>The places of a <see cref="StartGate"/>; null for no pacing. The node reads this setting, and announces it to senders.</summary>
    public int? ConcurrentStarts { get; init; }

    /// <summary>Null for <c>auto</c>.</summary>
    public bool? AlwaysReplay { get; init; }

    /// <summary>Whether each turn runs both without and with a replay, which is what <c>auto</c> means in a test cluster.</summary>
    public bool ComparesReplays { get; init; }

    public Safeguards Safeguards { get; init; } = Safeguards.All;

    /// <summary>The value of <c>mesh.state.store-exceptions</c>.</summary>
    public bool StoresExceptions { get; init; } = true;

    /// <summary>Whether decisions may depend on what the workflow's code does with its tasks.</summary>
    public bool InspectsTasks => TaskProbe.IsSupported && Safeguards.IsOn(Safeguard.SignalsWaitForAnAwait);

    /// <exception cref="MeshConfigurationException">A setting is invalid.</exception>
    public static WorkflowSettings Read(Config config)
    {
        var reader = new SettingsReader(config, MeshConfig.Reference(static _ => null));
        var settings = new WorkflowSettings(
            reader.Duration("mesh.workflows.keep-for", MinKeepFor, MaxKeepFor),
            reader.Number("mesh.workflows.steps", 1, MaxSteps),
            reader.Duration("mesh.workflows.stop-grace", TimeSpan.Zero, TimeSpan.FromMinutes(1)),
            reader.Number("mesh.workflows.max-entries", 10, 1_000_000),
            reader.Bytes("mesh.workflows.max-history", 1 << 20, 1 << 30))
        {
            Retired = [.. ReadRetired(reader)],
            MethodTimeout = reader.Duration("mesh.workflows.method-timeout", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1)),
            AlwaysReplay = reader.FlagOr("auto", "mesh.workflows.always-replay"),
            StoresExceptions = reader.Flag("mesh.state.store-exceptions"),
        };
        return reader.Faults.IsEmpty ? settings : throw new MeshConfigurationException(reader.Faults);
    }

    public WorkflowSettings With(WorkflowOptions options) =>
        this with { KeepFor = options.KeepFor ?? KeepFor, Steps = options.MaxConcurrentSteps ?? Steps, Timeout = options.Timeout };

    private static IEnumerable<(string, string)> ReadRetired(SettingsReader reader)
    {
        foreach (var entry in reader.List(RetiredPath))
        {
            if (entry.Split(':', 2, StringSplitOptions.TrimEntries) is [var service, { Length: > 0 } name] && NameSyntax.IsValid(service))
            {
                yield return (service, name);
            }
            else
            {
                reader.Fault(RetiredPath, Setting.Show(entry), "a list of entries of the form \"workflow:name\", such as \"order:notify\"");
            }
        }
    }
}
