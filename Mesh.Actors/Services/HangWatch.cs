using System.Collections.Concurrent;
using Akka.Actor;
using Mesh.Configuration;
using Mesh.Contracts;
using Microsoft.Extensions.Logging;

namespace Mesh.Services;

/// <summary>
/// Finds the keys of a service whose method still runs after its deadline, even if no caller waits. Abandons the activation of such a key
/// if its state is stored. Thread-safe.
/// </summary>
/// <remarks>
/// The watch works from outside the key's turn, so it makes no difference whether the method awaits or blocks its thread. A key enters the
/// watch with a request, and leaves it at the first check that finds the key idle. A request therefore needs no timer.
/// </remarks>
internal sealed class HangWatch(KeyedHost host)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentQueue<Activation> _busy = new();
    private readonly List<Activation> _abandoned = []; // those whose methods may still run; also the lock of a check
    private readonly List<(Activation Activation, IMailboxHold Hold)> _holds = [];
    private readonly LostThreads _lostThreads = new();
    private TimeSpan? _checkedAt;

    /// <summary>How long after its deadline a method is abandoned; <see cref="TimeSpan.MaxValue"/> for never.</summary>
    public TimeSpan AbandonAfter { get; set; } = host.Definition.AbandonAfter ?? TimeSpan.FromMinutes(1);

    /// <summary>Each abandoned method may have taken a thread with it. At this number, further hung methods keep their keys.</summary>
    public int MaxAbandoned { get; set; } = host.Definition.MaxAbandoned ?? 100;

    public void Add(Activation activation) => _busy.Enqueue(activation);

    /// <summary>Returns all keys that run a request, and some that have just become idle.</summary>
    public Activation[] ListBusy()
    {
        lock (_abandoned) // a check takes each key out of the queue for a moment
        {
            return [.. _busy];
        }
    }

    /// <summary>Whether the messages of a key must wait for an abandoned message that still runs: under strict order, or with a hold.</summary>
    public bool HoldsMailbox(string key)
    {
        if (host.Hangs.Abandonments == 0) // each take asks, so avoid the lock
        {
            return false;
        }

        lock (_abandoned)
        {
            return _abandoned.Exists(activation => activation.Key == key && HoldsMailbox(activation.Method))
                || _holds.Exists(held => held.Activation.Key == key && held.Activation.Method is not null);
        }
    }

    /// <summary>Updates a hold at each check, until it has ended.</summary>
    public void AddHold(Activation activation, IMailboxHold hold)
    {
        lock (_abandoned)
        {
            _holds.Add((activation, hold));
        }
    }

    /// <summary>Checks the busy keys, unless the last check was a moment ago.</summary>
    public void Check(TimeSpan now)
    {
        lock (_abandoned)
        {
            if (now - _checkedAt < CheckInterval)
            {
                return;
            }

            _checkedAt = now;
            _abandoned.RemoveAll(static activation => activation.Method is null);
            _holds.RemoveAll(static held => !held.Hold.Update(isMethodRunning: held.Activation.Method is not null));
            for (var left = _busy.Count; left > 0 && _busy.TryDequeue(out var activation); left--)
            {
                if (activation.CheckForHang(now, out var isBusy) is { } call)
                {
                    Report(call);
                    AbandonIfDue(activation, now);
                }

                if (isBusy)
                {
                    _busy.Enqueue(activation);
                }
            }

            _lostThreads.Replace(_abandoned.Count);
        }
    }

    /// <summary>Logs a request that ignores its deadline and keeps its key, and raises the alarm for it. Each method is logged once.</summary>
    public void Report(KeyedCall call)
    {
        var activation = call.Activation;
        var method = activation.Method;
        if (Record(call, method) is not { } hung)
        {
            return;
        }

        if (host.LacksProcessor())
        {
            host.Log.Of(host.Definition.Name).RequestsStarved(host.Definition.Name);
        }
        else
        {
            GetLog(activation).RequestHangs(host.Definition.Name, activation.Key, hung.Name);
        }
    }

    /// <summary>Keeps a deactivation hook that is overdue from committing later. Returns false if the hook has returned.</summary>
    /// <remarks>The hook counts toward <see cref="MaxAbandoned"/>, but is also abandoned beyond it: its key must stop.</remarks>
    public bool AbandonHook(Activation activation)
    {
        if (activation.AbandonHook() is not { } hook)
        {
            return false;
        }

        lock (_abandoned)
        {
            _abandoned.Add(activation);
        }

        host.Hangs.CountAbandonment();
        host.Hangs.TryAdd(hook, new(hook.Describe(), activation.Key, host.Now, () => activation.Method != hook));
        return true;
    }

    /// <summary>Returns null if the method was recorded before.</summary>
    private HungMethod? Record(KeyedCall call, RunningMethod? method)
    {
        var activation = call.Activation;
        var hung = method is null || activation.Actor is not null
            ? new HungMethod(host.Describe(call.Request), activation.Key, call.Deadline, () => activation.GetRunning() != call)
            : new HungMethod(method.Describe(), activation.Key, method.Deadline ?? call.Deadline, () => activation.Method != method);
        return host.Hangs.TryAdd((object?)method ?? call, hung with { HoldsMailbox = HoldsMailbox(method) }) ? hung : null;
    }

    private bool HoldsMailbox(RunningMethod? method) =>
        method is { IsMessage: true } && host.Definition.MessageOrder == MessageOrder.Strict;

    private void AbandonIfDue(Activation activation, TimeSpan now)
    {
        // An actor's name is its key, so no second actor can start while the first one hangs.
        if (activation.Actor is not null || activation.Method is null || AbandonAfter == TimeSpan.MaxValue)
        {
            return;
        }

        if (_abandoned.Count >= MaxAbandoned)
        {
            host.Log.Of(host.Definition.Name).TooManyAbandoned(host.Definition.Name, MaxAbandoned);
        }
        else if (activation.TryAbandon(deadlineBefore: now - AbandonAfter) is { } turn)
        {
            _abandoned.Add(activation);
            host.Schedule(new Release(this, activation, turn));
        }
    }

    /// <summary>Frees everything that an abandoned activation holds, and lets the next request activate the key again.</summary>
    private async Task ReleaseAsync(Activation activation, AbandonedTurn turn)
    {
        try
        {
            host.Hangs.CountAbandonment();
            GetLog(activation).MethodAbandoned(turn.Method.Describe(), activation.Key, host.Definition.Name, AbandonAfter);
            if (HoldsMailbox(turn.Method))
            {
                GetLog(activation).MailboxAwaitsAbandonedMethod(activation.Key, host.Definition.Name, turn.Method.Describe());
            }

            activation.Cancel();
            turn.Waiting.ForEach(PassOn);
            await turn.Call.AbandonPartAsync().ConfigureAwait(false);
            await activation.Handler.AbandonAsync().ConfigureAwait(false);
        }
        finally
        {
            turn.Call.Abandon();
            if (!activation.IsDetached)
            {
                host.Owner?.Tell(new KeyedServiceActor.Stopped(activation), ActorRefs.NoSender);
            }
        }
    }

    /// <summary>Passes a waiting request to the key's next activation. Timers end with their activation.</summary>
    private void PassOn(KeyedCall call)
    {
        if (call.Kind != RequestKind.TimerTurn && host.Owner is { } owner)
        {
            owner.Tell(new KeyedServiceActor.Activate(call.Request), ActorRefs.NoSender);
        }
        else
        {
            host.TurnAway(call.Request, host.Unavailable);
        }
    }

    private ILogger GetLog(Activation activation) => host.Log.Of($"{host.Definition.Name}/{activation.Key}");

    private sealed class Release(HangWatch watch, Activation activation, AbandonedTurn turn) : IThreadPoolWorkItem
    {
        public void Execute() => _ = watch.ReleaseAsync(activation, turn);
    }
}

/// <summary>What an activation had at the moment at which it was abandoned.</summary>
/// <param name="Call">The request that has the turn.</param>
/// <param name="Method">The code that hangs.</param>
/// <param name="Waiting">The requests behind it.</param>
internal sealed record AbandonedTurn(KeyedCall Call, RunningMethod Method, List<KeyedCall> Waiting);
