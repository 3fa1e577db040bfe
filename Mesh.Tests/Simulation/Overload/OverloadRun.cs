using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.Tests.Transport;

namespace Mesh.Tests.Simulation.Overload;

public enum QueueKind
{
    Stateless,
    KeyInMemory,

    /// <summary>A key whose calls fail in their last 100 ms, as a commit does.</summary>
    StoredKey,

    /// <summary>A stored key whose time goes into commits.</summary>
    CommittingKey,
}

/// <summary>A real host with default limits in virtual time. Its method only waits. Use it without a synchronization context.</summary>
internal sealed class OverloadRun : IServiceHandler, IKeyHandler
{
    private readonly World _world;
    private readonly QueueKind _kind;
    private readonly TimeSpan _methodTime;
    private readonly ServiceHosts _hosts;
    private readonly List<SimulatedCall> _calls = [];
    private TimeSpan _stalledUntil;

    public OverloadRun(QueueKind kind, int methodMilliseconds, Safeguards? safeguards = null, ulong seed = 1, string hocon = "")
    {
        (_world, _kind, _methodTime) = (new(seed, new(isOn: false)), kind, TimeSpan.FromMilliseconds(methodMilliseconds));
        var clock = new WorldClock(_world);
        var running = new RunningRequests(clock, TimeSpan.FromMinutes(1));
        var definition = TestOptions.Of(hocon).ServiceDefaults with { Name = "s", Affinity = Affinity.Preferred };
        safeguards ??= Safeguards.All;
        var limit = definition.MaxQueueWait is { } max ? new QueueWaitLimit(max, clock) : null;
        Host = kind == QueueKind.Stateless
            ? new HandlerHost(definition, this, 100, clock, Log, running, limit) { Safeguards = safeguards }
            : new KeyedHost(definition, 100, clock, running, limit) { Safeguards = safeguards, Log = new ThrottledLog(Log, clock) };
        _hosts = new([Host], running);
        Capacity = (kind == QueueKind.Stateless ? definition.Concurrency : 1) / _methodTime.TotalSeconds;
        Sweep();
    }

    public ServiceHost Host { get; }

    public ListLogger Log { get; } = new();

    /// <summary>The calls that the service can answer in a second.</summary>
    public double Capacity { get; }

    public TimeSpan Deadline => TimeSpan.FromSeconds(IsStored ? 20 : 5);

    public TimeSpan Now => _world.Now;

    public IReadOnlyList<SimulatedCall> Calls => _calls;

    public bool IgnoresToken { get; init; }

    public int PayloadBytes { get; init; } = sizeof(int);

    /// <summary>The time after which a caller leaves; null if callers wait until their deadlines.</summary>
    public TimeSpan? Patience { get; init; }

    /// <summary>Whether a caller that leaves cancels its call.</summary>
    public bool CallersCancel { get; init; }

    public RequestMetadata? Metadata { get; set; }

    /// <summary>How often a caller of <see cref="Offer"/> repeats a call that has failed.</summary>
    public int Retries { get; init; }

    /// <summary>Methods and retry delays have fixed durations, so that calls end and return in waves.</summary>
    public bool HasFixedTimes { get; init; }

    /// <summary>While this is set, no call succeeds.</summary>
    public bool StoreMayBeLost { get; set; }

    public bool AwaitsStore => StoreMayBeLost || _kind == QueueKind.CommittingKey;

    public bool IsStored => _kind is QueueKind.StoredKey or QueueKind.CommittingKey;

    /// <summary>Sends calls at random times, at a multiple of the capacity. Returns the share of the capacity that was answered.</summary>
    public double Offer(double load, double seconds, TimeSpan? deadline = null)
    {
        var (start, end) = (Now, Now + TimeSpan.FromSeconds(seconds));
        _world.After(TimeSpan.Zero, Arrive);
        Pass(seconds);
        return _calls.Count(call => call.HasSucceeded && call.AnsweredAt > start) / seconds / Capacity;

        void Arrive()
        {
            if (Now < end)
            {
                SendWithRetries(Retries, deadline ?? Deadline);
                _world.After(TimeSpan.FromSeconds(-Math.Log(1 - _world.Random.NextDouble()) / load / Capacity), Arrive);
            }
        }
    }

    /// <summary>Plans calls for this moment.</summary>
    public SimulatedCall[] Burst(int count, string key = "a", TimeSpan? deadline = null, RequestKind? kind = null) =>
        [.. Enumerable.Range(0, count).Select(_ => Send(key, deadline ?? Deadline, kind, onAnswered: null))];

    /// <summary>Starts a caller that sends its next call as soon as it has an answer.</summary>
    public void StartWorker() => Send("a", Deadline, kind: null, _ => StartWorker());

    /// <summary>Lets the calls that start in the next seconds wait until those seconds are over.</summary>
    public void Stall(double seconds) => _stalledUntil = Now + TimeSpan.FromSeconds(seconds);

    public void Cancel(SimulatedCall call) => _world.After(TimeSpan.Zero, () =>
    {
        if (call.AnsweredAt is null)
        {
            _hosts.Cancel(call, id: 0);
        }
    });

    public void Pass(double seconds)
    {
        _world.RunUntil(Now + TimeSpan.FromSeconds(seconds));
        Assert.Empty(_world.Faults);
    }

    public Reply RefuseForStore() => Reply.Rejected(Reason.StoreUnavailable, "the store has not answered");

    public ValueTask<Reply> ReadAsync(Request request, CancellationToken cancellation) => HandleAsync(request, cancellation);

    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        _calls[BitConverter.ToInt32(request.Payload.Span)].StartedAt = Now;
        var reply = new TaskCompletionSource<Reply>();
        var spread = HasFixedTimes ? TimeSpan.Zero : _methodTime * 0.2;
        var time = StoreMayBeLost ? request.TimeLeft : _world.Random.Between(_methodTime - spread, _methodTime + spread);
        time += _stalledUntil > Now ? _stalledUntil - Now : TimeSpan.Zero;
        var missesCommit = IsStored && request.TimeLeft - time < TimeSpan.FromMilliseconds(100);
        var registration = IgnoresToken
            ? default
            : cancellationToken.Register(() => reply.TrySetResult(Reply.Rejected(Reason.Cancelled, "cut off")));
        _world.After(time, () =>
        {
            registration.Dispose();
            reply.TrySetResult(missesCommit ? RefuseForStore() : Reply.Empty);
        });
        return new(reply.Task);
    }

    private void SendWithRetries(int retries, TimeSpan deadline) => Send("a", deadline, kind: null, call =>
    {
        if (!call.HasSucceeded && retries > 0)
        {
            _world.After(HasFixedTimes ? TimeSpan.FromSeconds(0.1) : _world.Random.Seconds(0, 0.2), () => SendWithRetries(retries - 1, deadline));
        }
    });

    private SimulatedCall Send(string key, TimeSpan deadline, RequestKind? kind, Action<SimulatedCall>? onAnswered)
    {
        if (Host is KeyedHost keyed && !keyed.Activations.ContainsKey(key))
        {
            keyed.Activations.GetOrAdd(key, keyed.NewActivation).Handler = this;
        }

        var call = new SimulatedCall(_world, Now + (Patience ?? deadline), onAnswered);
        var payload = new byte[PayloadBytes];
        BitConverter.GetBytes(_calls.Count).CopyTo(payload, 0);
        var request = new IncomingRequest(0, call, "s", key, payload, Now + deadline)
        {
            InternalKind = kind,
            Metadata = Metadata,
        };
        _calls.Add(call);
        _world.After(TimeSpan.Zero, () => Host.Accept(request));
        if (CallersCancel)
        {
            _world.After(Patience!.Value, () => Cancel(call));
        }

        return call;
    }

    private void Sweep()
    {
        _hosts.Sweep(Now);
        _world.After(TimeSpan.FromMilliseconds(10), Sweep);
    }

    private sealed class WorldClock(World world) : TimeProvider
    {
        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => world.Now.Ticks;
    }
}

/// <summary>What has happened to one call.</summary>
internal sealed class SimulatedCall(World world, TimeSpan deadline, Action<SimulatedCall>? onAnswered) : IReplySink
{
    public TimeSpan SentAt { get; } = world.Now;

    public TimeSpan? StartedAt { get; set; }

    public TimeSpan? AnsweredAt { get; private set; }

    public bool HasSucceeded { get; private set; }

    public bool IsOverloaded { get; private set; }

    public void Reply(ulong id, in AttemptReply answer)
    {
        Assert.Null(AnsweredAt);
        AnsweredAt = world.Now;
        HasSucceeded = answer.Outcome == Outcome.Replied && world.Now < deadline;
        IsOverloaded = answer is { Outcome: Outcome.Rejected, Reason: Reason.Overloaded };
        onAnswered?.Invoke(this);
    }
}
