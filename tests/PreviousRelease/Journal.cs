using System.Collections.Immutable;
using Mesh;

namespace PreviousRelease;

/// <summary>Records each change as a line, so that a lost or repeated change is visible.</summary>
[MeshService("journal")]
public interface IJournal
{
    /// <summary>Writes four lines: one directly, and one each through a message, an event and a reminder.</summary>
    ValueTask Post(string id, string otherKey);

    ValueTask Write(string text);

    [On<Posted>]
    ValueTask OnPosted(MeshEvent<Posted> posted);

    [ReadOnly]
    ValueTask<string[]> Lines();
}

[MeshTopic("posted")]
public sealed record Posted(string Id);

public sealed record Caller(string Tenant);

public sealed record Journal
{
    public ImmutableList<string> Lines { get; init; } = [];
}

public sealed class JournalService(
    IState<Journal> state, IMessages messages, IReminders<IJournal> reminders, IEvents events, IMeshContext<Caller> caller) : IJournal
{
    public ValueTask Post(string id, string otherKey)
    {
        var (message, reminder) = ($"message {id}", $"reminder {id}");
        messages.To<IJournal>(otherKey).Send(journal => journal.Write(message));
        events.Publish(otherKey, new Posted(id));
        reminders.Set(id, TimeSpan.FromSeconds(3), journal => journal.Write(reminder));
        return Write($"call {id}");
    }

    public ValueTask Write(string text)
    {
        var tenant = caller.TryGetValue(out var known) ? known.Tenant : "nobody";
        state.Value = new() { Lines = state.Value.Lines.Add($"{text} by {tenant}") };
        return default;
    }

    public ValueTask OnPosted(MeshEvent<Posted> posted) => Write($"event {posted.Value.Id}");

    public ValueTask<string[]> Lines() => new([.. state.Value.Lines]);
}
