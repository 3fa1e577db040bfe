using System.Collections.Immutable;

namespace Mesh.TestKit.Tests.Filters;

public sealed record Caller(string Tenant);

public sealed record Correlation(string Id);

public sealed record Noted(string Text);

public sealed record Journal(ImmutableList<string> Lines)
{
    public Journal()
        : this([])
    {
    }
}

/// <summary>Each line of a journal has the context of the call that wrote it.</summary>
[MeshService("journal")]
public interface IJournal
{
    ValueTask<string> Write(string text);

    ValueTask<string> WriteTo(string key, string text);

    ValueTask Send(string key, string text);

    ValueTask Remind(string text);

    ValueTask StartTimer(string text);

    ValueTask Publish(string key, string text);

    [On<Noted>]
    ValueTask OnNoted(Noted noted);

    ValueTask WriteAndFail(string text);

    ValueTask WriteInBackground();

    [ReadOnly]
    ValueTask<ImmutableList<string>> Lines();

    [ReadOnly]
    IAsyncEnumerable<string> Stream(int count);
}

internal sealed class Background
{
    public TaskCompletionSource MayContinue { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<bool>? HasContext { get; set; }
}

internal sealed class JournalService(
    IState<Journal> state,
    IMeshContext<Caller> caller,
    IMeshContext<Correlation> correlation,
    IMesh mesh,
    IMessages messages,
    IReminders<IJournal> reminders,
    ITimers<IJournal> timers,
    IEvents events,
    Background background) : IJournal
{
    private string Context =>
        (caller.TryGetValue(out var known) ? known.Tenant : "nobody") + (correlation.TryGetValue(out var id) ? $" #{id.Id}" : "");

    public ValueTask<string> Write(string text)
    {
        state.Value = new(state.Value.Lines.Add($"{text} by {Context}"));
        return new(state.Value.Lines[^1]);
    }

    public ValueTask<string> WriteTo(string key, string text) => mesh.Get<IJournal>(key).Write(text);

    public ValueTask Send(string key, string text)
    {
        messages.To<IJournal>(key).Send(journal => journal.Write(text));
        return default;
    }

    public ValueTask Remind(string text)
    {
        reminders.Set(text, TimeSpan.FromMinutes(1), journal => journal.Write(text));
        return default;
    }

    public ValueTask StartTimer(string text)
    {
        timers.Once(text, TimeSpan.FromSeconds(1), journal => journal.Write(text));
        return default;
    }

    public ValueTask Publish(string key, string text)
    {
        events.Publish(key, new Noted(text));
        return default;
    }

    public async ValueTask OnNoted(Noted noted) => await Write(noted.Text);

    public async ValueTask WriteAndFail(string text)
    {
        await Write(text);
        throw new TimeoutException("as requested");
    }

    public ValueTask WriteInBackground()
    {
        background.HasContext = Task.Run(async () =>
        {
            await background.MayContinue.Task;
            return caller.TryGetValue(out _);
        });
        return default;
    }

    public ValueTask<ImmutableList<string>> Lines() => new(state.Value.Lines);

    public async IAsyncEnumerable<string> Stream(int count)
    {
        for (var i = 0; i < count; i++)
        {
            if (i % 700 == 0)
            {
                await Task.Yield();
            }

            yield return Context;
        }
    }
}
