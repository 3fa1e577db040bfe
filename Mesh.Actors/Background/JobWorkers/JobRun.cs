using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>The components with which the workers of a node run jobs.</summary>
internal sealed record JobSupport(
    NodeContext Node, StoreConnection Connection, StoreHealth Health, DurableKeyContextFactory Contexts, MailboxFactory Mailboxes,
    JobDelivery Delivery, JobLeases Leases, LeaseClock LeaseClock, JobDeclines Declines, Suspects Suspects, MailNotices Notices);

/// <summary>One attempt of a leased job. It has a slot of its service while its method runs.</summary>
/// <remarks>
/// The attempt runs in an activation that is detached from the ring, and claims no key. It therefore has the same call, the same rules for
/// failures, and the same watch for hung methods as a message.
/// </remarks>
internal sealed class JobRun : IKeyHandler, IReplySink
{
    private readonly JobSupport _support;
    private readonly Activation _activation;
    private readonly DurableKeyContext<NoState> _context;
    private readonly WorkRow _job;
    private readonly Action<JobRun> _onEnded;
    private readonly SkippedJobs _skipped;
    private readonly TaskCompletionSource _ended = new();
    private int _hasEnded;
    private int _hasFreedSlot;

    public JobRun(JobLease lease, KeyedHost host, IKeyRequests service, JobSupport support, SkippedJobs skipped, Action<JobRun> onEnded)
    {
        (Lease, _support, _skipped, _onEnded, _job) = (lease, support, skipped, onEnded, lease.Row);
        _activation = new(lease.Row.Key.Key, position: 0, limit: 1, host.Now) { HangWatch = host.HangWatch, IsDetached = true, Handler = this };
        _context = support.Contexts.Create<NoState>(service, lease.Row.Key, new(host, _activation), _activation.Work);
    }

    public JobLease Lease { get; }

    /// <summary>The job's access to the places for suspects; null unless the job has crashed.</summary>
    public SuspectGate? Gate { get; init; }

    /// <summary>Whether the job has not begun, because it has got no place. It keeps its lease, and its gate starts it again.</summary>
    public bool AwaitsPlace { get; private set; }

    /// <summary>Returns whether the run may free its slot when only the deletion of its row is left.</summary>
    public required Func<bool> MayFreeSlotEarly { private get; init; }

    public Task Ended => _ended.Task;

    public bool IsStored => true;

    public bool AwaitsStore => !_context.IsRunningMethod;

    private StoredMailbox Mailbox => field ??= _support.Mailboxes.CreateMailbox(_context, ahead: null, Lease);

    /// <summary>Starts the attempt. Called once the job has a slot.</summary>
    public void Start()
    {
        var (key, host) = (_context.Key, _context.Served.Host);
        var deadline = host.Now + MailRules.GetTurnTimeout(_context.LongestTimeout);
        host.StartDetached(_activation, new(0, this, key.Service, key.Key, KeyCalls.Mail, deadline) { InternalKind = RequestKind.MailboxTurn });
    }

    /// <summary>Releases the run's slot, unless that has happened already.</summary>
    public void FreeSlot()
    {
        if (Interlocked.Exchange(ref _hasFreedSlot, 1) == 0)
        {
            _context.Served.Host.Background.Release();
        }
    }

    /// <summary>Gives the method <see cref="MailRules.HandoverTime"/> to finish, because the node stops.</summary>
    public void Stop() => _activation.Cancel();

    public async Task RenewAsync(DateTimeOffset now)
    {
        if (!await Lease.RenewAsync(now).ConfigureAwait(false) && _activation.Method?.Job is { IsCanceled: false } running)
        {
            _context.Log.Of($"{_context.Key.Service} lease").JobLostLease(_context.Key.Key, _context.Key.Service);
            running.Cancel(_context.Clock.Monotonic());
        }
    }

    /// <summary>Returns the job to the store without using an attempt.</summary>
    public Task HandBackAsync() => ReportOutageAsync(Mailbox.RecordAsync(_job, AttemptResult.Interrupted));

    public Task ReleaseJobAsync()
    {
        _support.Leases.OnEnded(Lease); // the attempt may never end, and the other nodes of a test cluster share the list
        return ReportOutageAsync(Lease.MarkAsync(isRunning: false));
    }

    public async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        var turn = new RunningTurn(request, _context.Served.Definition, _context.Clock, _context.Stopping, cancellationToken);
        var mayBegin = !turn.IsStopping && !_context.IsPaused && !Lease.IsLost;
        await (mayBegin ? ReportOutageAsync(RunAsync(turn)) : HandBackAsync()).ConfigureAwait(false);
        return Reply.Empty;
    }

    public Task AbandonAsync() => Lease.IsLost ? Task.CompletedTask : ReportOutageAsync(Mailbox.RecordAbandonedAsync(_job));

    void IReplySink.Reply(ulong id, in AttemptReply answer)
    {
        if (Interlocked.Exchange(ref _hasEnded, 1) == 0)
        {
            Gate?.Exit();
            _onEnded(this);
            _ended.SetResult();
        }
    }

    private async Task RunAsync(RunningTurn turn)
    {
        var tries = _job.Tries;
        var final = tries.All == 0 ? null : Mailbox.FindFinalFailure(_job, tries);
        var step = (tries.All, final) switch
        {
            (0, _) => MailStep.Run,
            (_, null) => MailRules.ChooseStep(tries.Failures, tries.UnknownEnds, Mailbox.GetRetries(_job)),
            _ => MailRules.ChooseHandlerStep(tries.UnknownEnds),
        };
        if (MessageBatchRules.FindParkReason(new(step) { HasReachedCrashLimit = tries.UnknownEnds >= MailRules.CrashLimit }) is { } limit)
        {
            await Mailbox.RecordAsync(_job, AttemptResult.Fail(limit)).ConfigureAwait(false);
            return;
        }

        if (step != MailStep.Run && !await TryBeginAsSuspectAsync(step).ConfigureAwait(false))
        {
            return;
        }

        var empty = LoadedState<NoState>.Parse(_context.Key, new(0, StoredState.None), check: default, static () => false, _context.Settings.Json);
        var changes = _context.BeginChanges(empty);
        var result = await _support.Delivery.RunAsync(_context, new(_job, tries, final), changes, turn).ConfigureAwait(false);

        // A job that has succeeded after the loss of its lease need not run again.
        if (!result.RemovesRow && !(changes.JobEnd is not null && Lease.IsLost))
        {
            var isHandedBack = turn.WasInterrupted && result.End != AttemptEnd.Canceled;
            await (isHandedBack ? HandBackAsync() : Mailbox.RecordAsync(_job, result, TryDecline(result))).ConfigureAwait(false);
            return;
        }

        if (MayFreeSlotEarly())
        {
            FreeSlot();
        }

        var startedAt = _context.Clock.Monotonic();
        if (await Lease.EndAsync(changes.JobEnd!).ConfigureAwait(false))
        {
            _support.Health.OnCommitted(_context.Key.Service, new(CommitOutcome.Committed), _context.Clock.Monotonic() - startedAt, bytes: 0);
            changes.OnCommitted();
        }
    }

    /// <summary>Returns whether a job that has crashed may begin. A cancellation may have been committed while it has waited.</summary>
    private async Task<bool> TryBeginAsSuspectAsync(MailStep step)
    {
        using var deadline = _context.CreateDeadline(BackgroundTimeouts.Load);
        var rows = await _context.Store.ListRowsAsync(new(_context.Key), deadline.OrStopped).ConfigureAwait(false);
        if (rows.Any(row => row.AwaitsAdmission))
        {
            await HandBackAsync().ConfigureAwait(false);
            return false;
        }

        AwaitsPlace = !Gate!.TryEnter(step);
        if (AwaitsPlace || !await Lease.MarkAsync(isRunning: true).ConfigureAwait(false))
        {
            return false;
        }

        if (step == MailStep.RunAlone)
        {
            Gate.Announce($"the job '{_job.Method}' (number {_job.Seq})", _context.Key);
        }

        return true;
    }

    private JobDecline? TryDecline(AttemptResult result) =>
        result.Failure is { MayRunElsewhere: true } && _support.Declines.Decline(_context.Key.Service, _job) is { } decline
        && _skipped.TryAdd(_job.Seq, _context.Clock.Monotonic())
            ? decline
            : null;

    private async Task ReportOutageAsync(Task work)
    {
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            _context.ReportStoreNotReached(exception.Message); // the lease expires, and the job runs again
        }
    }
}
