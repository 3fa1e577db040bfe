using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Mesh.Workflows;

namespace Mesh.EntityFrameworkCore.Tests.Fixtures;

/// <summary>A service that leaves something of every kind behind.</summary>
[MeshService("desk")]
public interface IDesk
{
    ValueTask<int> Add();

    ValueTask Fill();

    ValueTask Note(string text);

    ValueTask Fail();

    /// <summary>Passes a message from key to key, and starts a job at the end. A negative number never ends.</summary>
    ValueTask Relay(int hops);

    ValueTask Hold(bool observesToken, CancellationToken cancellationToken = default);

    ValueTask Announce(string text);

    [ReadOnly]
    ValueTask<long> CountPapers();

    [On<Memo>(ByRequest = true)]
    ValueTask OnMemo(Memo memo);
}

/// <summary>A service that also works without a store.</summary>
[MeshService("bell")]
public interface IBell
{
    ValueTask<int> Ring();

    [On<Chime>]
    ValueTask OnChime(Chime chime);

    [ReadOnly]
    IAsyncEnumerable<int> Watch(CancellationToken cancellationToken = default);
}

/// <summary>A stateless receiver of messages.</summary>
[MeshService("porter")]
public interface IPorter
{
    ValueTask Carry(string text, CancellationToken cancellationToken = default);
}

[MeshService("letter")]
public interface ILetter : IWorkflow<string>;

public sealed record Memo(string Text);

public sealed record Chime;

public sealed record Whisper(string Text);

public sealed record Tally
{
    [Indexed]
    public int Count { get; init; }
}

/// <summary>What the services have done outside of Mesh.</summary>
public sealed class Effects
{
    public ConcurrentQueue<string> All { get; } = new();

    public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task WaitForAsync(string effect) =>
        Eventually.Async(() => All.Contains(effect), () => string.Join(", ", All), TimeSpan.FromMinutes(1));
}

public sealed class DeskService(
    IState<Tally> state,
    IStateMap<string, int> papers,
    IMessages messages,
    IReminders<IDesk> reminders,
    ITimers<IDesk> timers,
    IEvents events,
    Effects effects) : IDesk
{
    public ValueTask<int> Add() => new((state.Value = new() { Count = state.Value.Count + 1 }).Count);

    public ValueTask Fill()
    {
        papers.Set("paper", 1);
        reminders.Set("reminder", TimeSpan.FromHours(1), desk => desk.Note("reminder"));
        timers.Every("timer", TimeSpan.FromHours(1), desk => desk.Note("timer"));
        messages.To<IDesk>("failing").Send(desk => desk.Fail());
        events.Subscribe<Memo>("news");
        return default;
    }

    public ValueTask Note(string text)
    {
        effects.All.Enqueue(text);
        return default;
    }

    public ValueTask Fail()
    {
        effects.All.Enqueue("failure");
        throw new InvalidOperationException("This message always fails.");
    }

    public async ValueTask Relay(int hops)
    {
        await Add();
        if (hops == 0)
        {
            messages.To<ILetter>("relayed").Send(letter => letter.StartAsync("relayed"));
        }
        else
        {
            messages.To<IDesk>($"relay{hops % 3}").Send(desk => desk.Relay(hops - 1));
        }
    }

    public async ValueTask Hold(bool observesToken, CancellationToken cancellationToken)
    {
        await Add();
        effects.All.Enqueue("holding");
        await effects.Released.Task.WaitAsync(observesToken ? cancellationToken : CancellationToken.None);
    }

    public ValueTask Announce(string text)
    {
        events.Publish("news", new Memo(text));
        return default;
    }

    public ValueTask<long> CountPapers() => papers.CountAsync();

    public ValueTask OnMemo(Memo memo) => Note(memo.Text);
}

public sealed class BellService(IState<Tally> state, IEvents events, Effects effects) : IBell
{
    public ValueTask<int> Ring()
    {
        events.Publish(new Chime());
        return new((state.Value = new() { Count = state.Value.Count + 1 }).Count);
    }

    public ValueTask OnChime(Chime chime)
    {
        effects.All.Enqueue("chime");
        throw new InvalidOperationException("This event always fails.");
    }

    public async IAsyncEnumerable<int> Watch([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return 1;
        await effects.Released.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        effects.All.Enqueue("stream ended");
    }
}

public sealed class PorterService(Effects effects) : IPorter
{
    public async ValueTask Carry(string text, CancellationToken cancellationToken)
    {
        effects.All.Enqueue(text);
        if (text == "heavy")
        {
            await effects.Released.Task.WaitAsync(cancellationToken);
        }
    }
}

public sealed class LetterJob(Effects effects) : IWorkflowDefinition<string>
{
    public Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) => context.StepAsync(
        "send",
        async step =>
        {
            await Task.Yield();
            effects.All.Enqueue(input);
            if (input == "endless")
            {
                await effects.Released.Task.WaitAsync(step.CancellationToken);
            }
        },
        new StepOptions { Limit = "post" },
        cancellationToken);
}
