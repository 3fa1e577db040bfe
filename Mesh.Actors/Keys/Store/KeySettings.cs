using System.Collections.Frozen;
using System.Text.Json;
using Mesh.Primitives;
using Mesh.TypedServices;
using static Mesh.Primitives.Units;

namespace Mesh.Keys;

/// <summary>The settings that apply to all stateful keys of a node.</summary>
/// <param name="MaxPayloadBytes">The largest payload of a request and of a reply.</param>
internal sealed record KeySettings(int MaxPayloadBytes)
{
    /// <summary>How state and arguments are stored.</summary>
    public JsonSerializerOptions Json { get; init; } = ContractJson.Options;

    /// <summary>Whether reminders and failed messages are held back, so that an operator can inspect them after a restore.</summary>
    public bool HoldsReminders { get; init; }

    /// <summary>Whether <c>mesh.state.lease-clock</c> is <c>database</c>.</summary>
    public bool UsesDatabaseClock { get; init; }

    /// <summary>The names of the services that have <c>on-rollback = keep-state</c>.</summary>
    public FrozenSet<string> KeepStateServices { get; init; } = [];

    /// <summary>The value of <c>mesh.state.store-exceptions</c>.</summary>
    public bool StoresExceptions { get; init; } = true;

    /// <summary>The value of <c>mesh.state.inbox-retention</c>.</summary>
    public TimeSpan InboxRetention { get; init; }

    /// <summary>
    /// Whether a lease can prove that state in memory is current. The code of a request asks <see cref="CurrentState{TState}"/> instead.
    /// </summary>
    public bool TrustsLease { get; init; } = true;

    /// <summary>The value of <c>mesh.state.background-connections</c>; null for auto.</summary>
    public int? BackgroundConnections { get; init; }

    /// <summary>How long the suspects of a crash wait for the lost node to be replaced; null for the default.</summary>
    public TimeSpan? SuspectWait { get; init; }

    /// <summary>Whether the node opens its store even if it has no stateful service, in order to send durable messages.</summary>
    public bool AlwaysOpensStore { get; init; }

    /// <summary>Reads the settings of <c>mesh.state</c> that do not choose the store.</summary>
    public static KeySettings Read(SettingsReader settings, int maxPayloadBytes) => new(maxPayloadBytes)
    {
        HoldsReminders = settings.Flag("mesh.state.hold-reminders"),
        StoresExceptions = settings.Flag("mesh.state.store-exceptions"),
        SuspectWait = settings.DurationOr("auto", "mesh.state.suspect-wait", TimeSpan.Zero, Hour),
        BackgroundConnections = settings.NumberOr("auto", "mesh.state.background-connections", 1, 10_000),
        AlwaysOpensStore = settings.Flag("mesh.state.always-open"),
        UsesDatabaseClock = settings.Choice("mesh.state.lease-clock", ["node", "database"]) == "database",
        InboxRetention = settings.Duration("mesh.state.inbox-retention", Minute, TimeSpan.FromDays(365)),
    };
}
