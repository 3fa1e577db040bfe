using System.Collections.Concurrent;

namespace Mesh.TestKit.Tests.Live;

/// <summary>Records what the services of all nodes have done, without a call that would activate a key.</summary>
internal sealed class Observer
{
    public ConcurrentQueue<string> Events { get; } = new();

    /// <summary>Each tick awaits this task.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    public int Count(string prefix) => Events.Count(line => line.StartsWith(prefix, StringComparison.Ordinal));
}

internal sealed class Flywheel : IDisposable
{
    private readonly Observer _observer;
    private readonly MeshKey _key;

    public Flywheel(Observer observer, MeshKey key)
    {
        (_observer, _key) = (observer, key);
        observer.Events.Enqueue($"created {key}");
    }

    public int Turns { get; set; }

    public void Dispose() => _observer.Events.Enqueue($"disposed {_key}");
}

internal sealed record Engine
{
    public bool IsRunning { get; init; }

    public int Activations { get; init; }

    public string LastStop { get; init; } = "";
}

[MeshService("engine")]
public interface IEngine
{
    ValueTask<int> Turn(bool fails = false);

    ValueTask Refuse();

    [ReadOnly]
    ValueTask<int> Peek();

    ValueTask Start(bool keepsActive, bool fails = false);

    ValueTask Halt();

    ValueTask Delete();

    ValueTask Tick();

    ValueTask RemindInAMinute();

    ValueTask Ring();

    [ReadOnly]
    ValueTask<string> History();
}

internal sealed class EngineService(
    IState<Engine> state,
    ILocal<Flywheel> wheel,
    ITimers<IEngine> timers,
    IKeyActivation activation,
    IReminders<IEngine> reminders,
    Observer observer) : IEngine, IKeyLifecycle
{
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    public ValueTask OnActivatedAsync(CancellationToken cancellationToken)
    {
        observer.Events.Enqueue("activated");
        state.Value = state.Value with { Activations = state.Value.Activations + 1 };
        if (state.Value.IsRunning)
        {
            timers.Every("tick", Period, engine => engine.Tick());
        }

        return default;
    }

    public ValueTask OnDeactivatingAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        observer.Events.Enqueue($"deactivated {reason}");
        state.Value = state.Value with { LastStop = $"{reason}" };
        return default;
    }

    public ValueTask<int> Turn(bool fails)
    {
        var turns = ++wheel.Value.Turns;
        return fails ? throw new TimeoutException("as requested") : new(turns);
    }

    public ValueTask Refuse() => throw MeshException.Refused("no", "Not now.");

    public ValueTask<int> Peek() => new(wheel.Value.Turns);

    public ValueTask Start(bool keepsActive, bool fails)
    {
        timers.Every("tick", Period, engine => engine.Tick());
        (state.Value, activation.KeepActive) = (state.Value with { IsRunning = keepsActive }, keepsActive);
        return fails ? throw new TimeoutException("as requested") : default;
    }

    public ValueTask Halt()
    {
        timers.Cancel("tick");
        (state.Value, activation.KeepActive) = (state.Value with { IsRunning = false }, false);
        return default;
    }

    public ValueTask Delete()
    {
        state.DeleteKey();
        return default;
    }

    public async ValueTask Tick()
    {
        observer.Events.Enqueue("tick");
        await observer.Gate;
    }

    public ValueTask RemindInAMinute()
    {
        reminders.Set("ring", TimeSpan.FromMinutes(1), engine => engine.Ring());
        return default;
    }

    public ValueTask Ring()
    {
        observer.Events.Enqueue("ring");
        return default;
    }

    public ValueTask<string> History() => new($"{state.Value.Activations} {state.Value.LastStop}");
}
