using System.Collections.Immutable;
using Mesh;

namespace PreviousRelease;

/// <summary>Records each call together with the tenant in its context.</summary>
[MeshService("journal")]
public interface IJournal
{
    [MeshMethod("write", "note")]
    ValueTask Write(string text);

    /// <summary>Sends a message and an event to each of the keys.</summary>
    ValueTask Spread(string[] keys);

    ValueTask Remind(int seconds);

    ValueTask Repeat(int seconds);

    [On<Noted>]
    ValueTask OnNoted(MeshEvent<Noted> noted);

    [ReadOnly]
    IAsyncEnumerable<string> Lines();
}

[MeshTopic("noted")]
public sealed record Noted(string Text);

public sealed record Caller(string Tenant);

public sealed record Journal
{
    public ImmutableList<string> Lines { get; init; } = [];
}

#if HAS_CONTEXT
public sealed class Author(IMeshContext<Caller> caller)
{
    public string Name => caller.TryGetValue(out var known) ? known.Tenant : "nobody";
}
#else
public sealed class Author
{
    public string Name => "nobody";
}
#endif

public sealed class JournalService(IState<Journal> state, IMessages messages, IReminders<IJournal> reminders, IEvents events, Author author) : IJournal
{
    public ValueTask Write(string text)
    {
        state.Value = new() { Lines = state.Value.Lines.Add(text.Length > 0 ? $"{text} by {author.Name}" : throw MeshException.Refused("empty", "No text.")) };
        return default;
    }

    public ValueTask Spread(string[] keys)
    {
        foreach (var key in keys)
        {
            messages.To<IJournal>(key).Send(journal => journal.Write("message"));
            events.Publish(key, new Noted("event"));
        }

        return default;
    }

    public ValueTask Remind(int seconds)
    {
        reminders.Set("once", TimeSpan.FromSeconds(seconds), journal => journal.Write("reminder"));
        return default;
    }

    public ValueTask Repeat(int seconds)
    {
#if HAS_CONTEXT
        reminders.Every("periodic", TimeSpan.FromSeconds(seconds), journal => journal.Write("periodic"));
#endif
        return default;
    }

    public ValueTask OnNoted(MeshEvent<Noted> noted) => Write(noted.Value.Text);

    public IAsyncEnumerable<string> Lines() => state.Value.Lines.ToAsyncEnumerable();
}
