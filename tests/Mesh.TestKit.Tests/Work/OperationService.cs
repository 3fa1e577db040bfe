using System.Collections.Concurrent;

namespace Mesh.TestKit.Tests.Work;

[MeshService("operations")]
public interface IOperations
{
    ValueTask Run(CancellationToken cancellationToken = default);

    ValueTask RunWith(int argument);

    ValueTask Call(string key);

    ValueTask SendTo(string key);

    ValueTask RemindOnce(DateTimeOffset due);

    ValueTask RemindDaily();

    ValueTask Delete();

    ValueTask Subscribe();

    ValueTask Publish();

    ValueTask Remind(TimeSpan period);

    ValueTask StartTimer(TimeSpan delay);

    [On<Pinged>(ByRequest = true)]
    ValueTask OnPinged(Pinged pinged, CancellationToken cancellationToken = default);
}

[MeshService("operation-echo")]
public interface IOperationEcho
{
    ValueTask<string?> GetId();
}

[MeshService("memory-operations")]
public interface IMemoryOperations
{
    ValueTask Subscribe();

    ValueTask Publish();

    [On<Pinged>(ByRequest = true)]
    ValueTask OnPinged(Pinged pinged, CancellationToken cancellationToken = default);
}

public sealed record Pinged;

public sealed record OperationCaller(string Name);

public sealed record SeenOperation(string Key, string? Id, MeshCallKind Kind, DateTimeOffset? DueTime);

/// <summary>Records the attempts of all nodes, and lets the test disturb the first attempt.</summary>
public sealed class OperationProbe
{
    public ConcurrentQueue<SeenOperation> Attempts { get; } = new();

    public ConcurrentQueue<SeenOperation> Hooks { get; } = new();

    public Func<CancellationToken, Task> FirstAttempt { get; set; } = _ => Task.CompletedTask;

    public Task RunAsync(SeenOperation seen, CancellationToken cancellationToken)
    {
        var running = Attempts.IsEmpty ? FirstAttempt(cancellationToken) : Task.CompletedTask;
        Attempts.Enqueue(seen);
        return running;
    }
}

/// <summary>Publishes and handles events without a store.</summary>
public sealed class MemoryOperationService(MeshKey key, IMeshOperation operation, IEvents events, OperationProbe probe) : IMemoryOperations
{
    public ValueTask Subscribe()
    {
        events.Subscribe<Pinged>("pings");
        return default;
    }

    public ValueTask Publish()
    {
        events.Publish("pings", new Pinged());
        return default;
    }

    public ValueTask OnPinged(Pinged pinged, CancellationToken cancellationToken) =>
        new(probe.RunAsync(new(key.Value, operation.Id, operation.Kind, operation.DueTime), cancellationToken));
}

public sealed class OperationService(
    MeshKey key,
    IMeshOperation operation,
    IState<FeatureState> state,
    IMesh mesh,
    IMessages messages,
    IEvents events,
    IReminders<IOperations> reminders,
    ITimers<IOperations> timers,
    OperationProbe probe) : IOperations, IKeyLifecycle
{
    private SeenOperation Seen => new(key.Value, operation.Id, operation.Kind, operation.DueTime);

    public ValueTask Run(CancellationToken cancellationToken) => new(probe.RunAsync(Seen, cancellationToken));

    public ValueTask RunWith(int argument) => Run(default);

    public ValueTask Call(string key) => mesh.Get<IOperations>(key).Run();

    public ValueTask RemindOnce(DateTimeOffset due)
    {
        reminders.Set("run", due, self => self.Run(default));
        return default;
    }

    public ValueTask RemindDaily()
    {
        reminders.Cron("run", "0 19 * * *", "UTC", self => self.Run(default));
        return default;
    }

    public ValueTask Delete()
    {
        state.DeleteKey();
        return default;
    }

    public ValueTask SendTo(string key)
    {
        messages.To<IOperations>(key).Send(receiver => receiver.Run(default));
        return default;
    }

    public ValueTask Subscribe()
    {
        events.Subscribe<Pinged>("pings");
        return default;
    }

    public ValueTask Publish()
    {
        events.Publish("pings", new Pinged());
        return default;
    }

    public ValueTask Remind(TimeSpan period)
    {
        reminders.Every("run", period, self => self.Run(default));
        return default;
    }

    public ValueTask StartTimer(TimeSpan delay)
    {
        timers.Once("run", delay, self => self.Run(default));
        return default;
    }

    public ValueTask OnPinged(Pinged pinged, CancellationToken cancellationToken) => Run(cancellationToken);

    public ValueTask OnActivatedAsync(CancellationToken cancellationToken)
    {
        probe.Hooks.Enqueue(Seen);
        return default;
    }
}

/// <summary>A service without state, whose dependency resolves the operation without declaring it in a constructor.</summary>
public sealed class OperationEchoService(Func<IMeshOperation> getOperation) : IOperationEcho
{
    public ValueTask<string?> GetId() => new(getOperation().Id);
}
