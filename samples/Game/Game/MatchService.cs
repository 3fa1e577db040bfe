using Mesh;

namespace Game;

public sealed class MatchService(IState<Frame> state, ILocal<Court> court, ITimers<IMatch> timers, IKeyActivation activation)
    : IMatch, IKeyLifecycle
{
    public static readonly TimeSpan TickTime = TimeSpan.FromMilliseconds(50);

    private const int TicksPerCheckpoint = 20;

    /// <summary>Mesh can drop the live object at any time between two methods. The match then continues from its checkpoint.</summary>
    private Court Court => court.GetOrCreate(() => new Court(state.Value));

    public ValueTask Start()
    {
        if (!state.Value.IsRunning)
        {
            state.Value = new() { IsRunning = true };
            court.Reset();
            activation.KeepActive = true; // the next node activates the match without a caller
            StartTimer();
        }

        return default;
    }

    public ValueTask<Frame> Play(Side? side, double target)
    {
        if (side is not null)
        {
            Court.Steer(side.Value, target);
        }

        return new(Court.Frame);
    }

    public ValueTask<Frame> Saved() => new(state.Value);

    /// <summary>Only a tick that changes the state writes to the database.</summary>
    public ValueTask Tick()
    {
        if (Court.Frame.IsRunning)
        {
            Court.Step();
        }

        if (Court.Frame.Tick % TicksPerCheckpoint == 0 || !Court.Frame.IsRunning)
        {
            state.Value = Court.Frame;
        }

        if (!Court.Frame.IsRunning)
        {
            timers.Cancel("tick");
            activation.KeepActive = false;
        }

        return default;
    }

    public ValueTask OnActivatedAsync(CancellationToken cancellationToken)
    {
        if (state.Value.IsRunning)
        {
            StartTimer();
        }

        return default;
    }

    /// <summary>After a deployment, the match continues at the same tick. After a crash, it continues from its checkpoint.</summary>
    public ValueTask OnDeactivatingAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (state.Value.IsRunning)
        {
            state.Value = Court.Frame;
        }

        return default;
    }

    private void StartTimer() => timers.Every("tick", TickTime, match => match.Tick());
}
