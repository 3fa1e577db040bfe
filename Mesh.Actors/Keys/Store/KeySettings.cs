using System.Collections.Frozen;
using System.Text.Json;
using Mesh.TypedServices;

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
}
