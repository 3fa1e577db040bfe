using Mesh.Primitives;
using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>
/// Limits the suspects that run on a node, by <see cref="SuspectRules"/> and <see cref="SuspectPace"/>. A suspect is a message or reminder
/// that may have crashed a process. Thread-safe.
/// </summary>
/// <remarks>
/// After a crash, thousands of keys may have a suspect. The keys wait in a queue and do not poll the store. A key that leaves the queue is
/// invited to take a mailbox turn. The invitation reserves no place, because the key may be busy with its callers.
/// </remarks>
internal sealed class Suspects
{
    /// <summary>The recovery from a crash is over when there has been no suspect for this time.</summary>
    public static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly TimeProvider _clock;
    private readonly ILogger _log;
    private readonly Queue<TaskCompletionSource> _together = new();
    private readonly Queue<TaskCompletionSource> _alone = new();
    private readonly LinkedList<SuspectRun> _unproven = new(); // the running suspects that share the window, oldest first
    private SuspectCounts _running; // without the proven suspects
    private int _proven;
    private SuspectCounts _invited;
    private SuspectCounts _expected; // invited keys that have not tried to begin, even if their invitations have ended
    private TimeSpan? _lastSeenAt; // monotonic time; null unless the node is recovering
    private long _endedRuns; // in this recovery
    private long _totalRuns;

    public Suspects(TimeProvider clock, ILogger log, SuspectPace pace)
    {
        (_clock, _log, Pace) = (clock, log, pace);
        pace.Checked += OnPaceChecked;
    }

    public SuspectPace Pace { get; }

    /// <summary>The number of keys that run a suspect or wait to run one.</summary>
    public int Keys
    {
        get
        {
            lock (_lock)
            {
                return Waiting.Total + Started.Total + _proven;
            }
        }
    }

    /// <summary>The number of suspects that have run without a crash since the node started.</summary>
    public long TotalRuns => Interlocked.Read(ref _totalRuns);

    private SuspectCounts Waiting => new(_together.Count, _alone.Count);

    private SuspectCounts Started => new(_running.Together + _invited.Together, _running.Alone + _invited.Alone);

    /// <summary>Lets a suspect run; <see cref="End"/> must follow. Returns null if the limit does not allow it.</summary>
    /// <param name="step">How the suspect must run.</param>
    /// <param name="wasInvited">Whether the key has already waited in the queue. Other keys must not overtake the queue.</param>
    public LinkedListNode<SuspectRun>? TryBegin(MailStep step, bool wasInvited)
    {
        bool isFirst;
        LinkedListNode<SuspectRun>? run = null;
        lock (_lock)
        {
            isFirst = _lastSeenAt is null;
            _lastSeenAt = _clock.Monotonic();
            var hasCapacity = wasInvited
                ? SuspectRules.HasCapacity(step, _running, _endedRuns)
                : GetQueue(step).Count == 0 && SuspectRules.HasCapacity(step, Started, _endedRuns);
            if (hasCapacity && Pace.TryBegin(GetKind(step)))
            {
                _running = _running.Add(step, 1);
                var started = new SuspectRun(step, _clock.Monotonic());
                run = step == MailStep.RunAlone ? new(started) : _unproven.AddLast(started);
            }
        }

        if (isFirst)
        {
            _log.SuspectsFound();
        }

        return run;
    }

    /// <summary>Called when the suspect's outcome is stored.</summary>
    public void End(LinkedListNode<SuspectRun> run)
    {
        Interlocked.Increment(ref _totalRuns);
        Pace.End(GetKind(run.Value.Step));
        lock (_lock)
        {
            if (run.List is null && run.Value.Step != MailStep.RunAlone)
            {
                _proven--;
            }
            else
            {
                LeaveWindow(run);
            }

            _lastSeenAt = _clock.Monotonic();
        }

        Invite();
    }

    /// <summary>
    /// Lets the suspects that have run for <see cref="PaceRules.ProofTime"/> count as ended, so that long jobs do not keep other suspects
    /// waiting. Called regularly.
    /// </summary>
    public void ReleaseProven()
    {
        var hasReleased = false;
        lock (_lock)
        {
            while (_unproven.First is { } oldest && _clock.Monotonic() - oldest.Value.StartedAt >= PaceRules.ProofTime)
            {
                LeaveWindow(oldest);
                _proven++;
                hasReleased = true;
            }
        }

        if (hasReleased)
        {
            Invite();
        }
    }

    /// <summary>Queues a key. <see cref="EndInvitation"/> must follow, unless the key cancels the invitation while it waits.</summary>
    public void Enqueue(MailStep step, TaskCompletionSource invitation)
    {
        lock (_lock)
        {
            GetQueue(step).Enqueue(invitation);
        }

        Invite();
    }

    /// <summary>Called when an invited key has tried to begin, or is not expected to try soon.</summary>
    public void EndInvitation(MailStep step)
    {
        lock (_lock)
        {
            _invited = _invited.Add(step, -1);
        }

        Invite();
    }

    /// <summary>Counts an invited key until it tries to begin. The node keeps its permission meanwhile.</summary>
    /// <param name="step">How the suspect must run.</param>
    /// <param name="change">1 when the key is invited, and -1 afterward.</param>
    public void Expect(MailStep step, int change)
    {
        lock (_lock)
        {
            _expected = _expected.Add(step, change);
        }
    }

    /// <summary>Reports a recovery that is over, and resets the window for the next crash.</summary>
    public void EndRecoveryIfQuiet()
    {
        long runs;
        lock (_lock)
        {
            if (_lastSeenAt is not { } lastSeenAt || _clock.Monotonic() - lastSeenAt < QuietTime || Keys > 0)
            {
                return;
            }

            (runs, _endedRuns, _lastSeenAt) = (_endedRuns, 0, null);
        }

        if (runs > 0) // otherwise, the suspects have only moved to another node
        {
            _log.SuspectsCleared(runs);
        }
    }

    private static SuspectKind GetKind(MailStep step) => step == MailStep.RunAlone ? SuspectKind.LoneMail : SuspectKind.Mail;

    /// <summary>Returns the number of keys that wait only for a place on this node.</summary>
    private int CountPermitted(MailStep step) => GetQueue(step).Count is > 0 and var count && Pace.CanBegin(GetKind(step)) ? count : 0;

    private Queue<TaskCompletionSource> GetQueue(MailStep step) => step == MailStep.RunAlone ? _alone : _together;

    private void LeaveWindow(LinkedListNode<SuspectRun> run)
    {
        run.List?.Remove(run);
        _running = _running.Add(run.Value.Step, -1);
        _endedRuns++;
    }

    private void OnPaceChecked()
    {
        lock (_lock)
        {
            // Asking keeps the rounds running.
            _ = _expected.Together > 0 && Pace.CanBegin(SuspectKind.Mail);
            _ = _expected.Alone > 0 && Pace.CanBegin(SuspectKind.LoneMail);
        }

        Invite();
    }

    private void Invite()
    {
        while (TakeNext() is var (step, invitation))
        {
            if (!invitation.TrySetResult()) // the key has stopped
            {
                lock (_lock)
                {
                    _invited = _invited.Add(step, -1);
                }
            }
        }
    }

    private (MailStep Step, TaskCompletionSource Invitation)? TakeNext()
    {
        lock (_lock)
        {
            var permitted = new SuspectCounts(CountPermitted(MailStep.RunAsSuspect), CountPermitted(MailStep.RunAlone));
            if (SuspectRules.ChooseNext(permitted, Started, _endedRuns) is not { } step)
            {
                return null;
            }

            _invited = _invited.Add(step, 1);
            return (step, GetQueue(step).Dequeue());
        }
    }
}

/// <summary>A suspect that has begun.</summary>
/// <param name="Step">How the suspect runs.</param>
/// <param name="StartedAt">The monotonic time of its start.</param>
internal readonly record struct SuspectRun(MailStep Step, TimeSpan StartedAt);
