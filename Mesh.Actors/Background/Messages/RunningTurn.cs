using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>A mailbox turn in progress. Tracks the turn's time, and calls methods with their time limits. Not thread-safe.</summary>
/// <param name="turnRequest">The request that started the turn.</param>
/// <param name="settings">The settings of the key's service.</param>
/// <param name="clock">The clock of the time limits.</param>
/// <param name="stopping">Cancelled when the key must move to another node. No further method starts after that.</param>
/// <param name="cancellationToken">Cancelled when a running method must stop.</param>
internal sealed class RunningTurn(
    Request turnRequest, ServiceDefinition settings, TimeProvider clock, CancellationToken stopping, CancellationToken cancellationToken)
{
    private readonly TimeSpan _endsAt = clock.Monotonic() + MailRules.TurnTime;
    private TimeSpan? _batchEndsAt;
    private bool _lastCallTimedOut;
    private bool _lastCallWasHandedOver; // cancelled because the key is moving, or the job is gone

    /// <summary>
    /// Whether the turn has processed every message that was ready at its last read of the mailbox. Another read is then unnecessary,
    /// because the notification of a later message starts another turn.
    /// </summary>
    public bool HasEmptiedMailbox { get; set; }

    /// <summary>The reply of the last call. Valid only if <see cref="CallAsync"/> has returned null.</summary>
    public Reply LastReply { get; private set; }

    /// <summary>Whether the node interrupted the last call, so that its failure does not count. A timeout always counts.</summary>
    public bool WasInterrupted => (cancellationToken.IsCancellationRequested || _lastCallWasHandedOver) && !_lastCallTimedOut;

    /// <summary>Whether the key is moving, or the turn was cancelled.</summary>
    public bool IsStopping => stopping.IsCancellationRequested || cancellationToken.IsCancellationRequested;

    /// <summary>Whether the key's callers have waited long enough.</summary>
    public bool IsTimeUp => clock.Monotonic() >= _endsAt;

    /// <summary>Whether the calls that have run must be committed before another call starts.</summary>
    public bool MustCommit => clock.Monotonic() >= (_batchEndsAt ?? _endsAt) || IsStopping;

    /// <summary>Gives a batch that was taken ahead the time of a whole turn, so that a slow claim or commit does not split it.</summary>
    public void BeginBatchTakenAhead() => _batchEndsAt = clock.Monotonic() + MailRules.TurnTime;

    /// <summary>Calls the method of a message or a reminder. Returns null if it succeeded, or if it refused a sender that awaits the answer.</summary>
    /// <param name="service">Runs the method.</param>
    /// <param name="changes">Receives the method's changes.</param>
    /// <param name="call">The call.</param>
    /// <param name="maxReplyBytes">The maximum size of the result. A larger result fails the call.</param>
    public async Task<DeliveryFailure?> CallAsync(IKeyRequests service, KeyState changes, BackgroundCall call, int maxReplyBytes)
    {
        var timeout = call.Options?.Timeout ?? settings.BackgroundTimeout;
        using var timeLimit = new CancellationTokenSource(timeout, clock);
        using var handover = timeout > MailRules.HandoverTime ? new CancellationTokenSource(Timeout.InfiniteTimeSpan, clock) : null;
        using var onStopping = handover is null ? default : (call.Job?.Stopping ?? stopping).UnsafeRegister(StartHandoverTimer, handover);
        using var linked = handover is null && call.Job is null
            ? CancellationTokenSource.CreateLinkedTokenSource(timeLimit.Token, cancellationToken)
            : CancellationTokenSource.CreateLinkedTokenSource(timeLimit.Token, cancellationToken, handover?.Token ?? default, call.Job?.Canceled ?? default);
        try
        {
            var request = turnRequest with
            {
                Kind = call.Kind,
                AttemptsId = call.Id,
                Payload = TypedCall.ToPayload(call.Stored.Method, call.Stored.Arguments),
                Metadata = CreateMetadata(call),
                TimeLeft = timeout,
                MayHaveRun = true,
                IsStored = true,
                AwaitsAnswer = call.Stored.ReplyTo is not null,
                NeedsAuthorization = call.Stored.Checks is { HasAuthorization: false },
            };
            var reply = await service.HandleAsync(request, changes, linked.Token).ConfigureAwait(false);
            LastReply = reply;
            var isAnswer = call is { Stored.ReplyTo: not null, Final: null } && ReplyAddress.IsRefusal(reply);
            return isAnswer ? null : FindFailure(reply, maxReplyBytes, isJob: call.Job is not null);
        }
        catch (Exception exception) when (timeLimit.IsCancellationRequested)
        {
            var setting = call.Options?.Timeout is null ? $"mesh.services.{settings.Name}.background-timeout" : "TimeoutSeconds in [MessageOptions]";
            return new(
                $"the method was cancelled after {timeout.TotalSeconds} s, and its changes were discarded. If the method needs more time, "
                + $"raise {setting}.",
                Exception: exception)
            {
                HasTimedOut = true,
            };
        }
        catch (Exception exception) when (RetryLaterRules.Unwrap(exception) is MeshException { RetryLaterDelay: { } delay } later)
        {
            return DeliveryFailure.FromRetryLater(later.ReadMessage(), delay);
        }
        catch (UndeliverableException exception)
        {
            return DeliveryFailure.FromUndeliverable(exception);
        }
        catch (Exception exception)
        {
            return new($"{exception.GetType().Name}: {exception.ReadMessage()}", Exception: exception);
        }
        finally
        {
            _lastCallTimedOut = timeLimit.IsCancellationRequested;
            _lastCallWasHandedOver = handover is { IsCancellationRequested: true } || call.Job is { IsCanceled: true };
        }
    }

    private static RequestMetadata? CreateMetadata(in BackgroundCall call)
    {
        if (call.Final is { } final)
        {
            var dueTime = call.DueTime ?? final.Error.ReminderDue;
            return new FailureMetadata(call.Stored.Context, dueTime, final.Attempts, final.Error.Summary, final.Cause);
        }

        return call.DueTime is { } due ? new ScheduledMetadata(call.Stored.Context, due) : RequestMetadata.Create(context: call.Stored.Context);
    }

    private static DeliveryFailure? FindFailure(in Reply reply, int maxReplyBytes, bool isJob)
    {
        if (RetryLaterRules.FindReason(reply.Outcome, reply.Reason, reply.Detail) is { } reason)
        {
            return DeliveryFailure.FromRetryLater(reason, reply.RetryAfter);
        }

        if (RolledBackException.IsAnswer(reply))
        {
            return new(reply.Detail!) { HasLostTransaction = true };
        }

        if (reply.Reason != Reason.None)
        {
            var needsOtherVersion = reply.Reason is Reason.UnknownMethod or Reason.StoreUnavailable;
            return new(reply.Detail ?? $"{reply.Reason}", needsOtherVersion)
            {
                IsForbidden = reply.Reason == Reason.Forbidden,
                SkipsHandler = reply.Reason is Reason.Unauthenticated or Reason.Malformed,
                HasUnreadableArguments = isJob && reply.Reason == Reason.Malformed,
            };
        }

        if (reply.Payload.Length > maxReplyBytes)
        {
            return new(
                $"the method's result has {reply.Payload.Length} bytes; the maximum is {maxReplyBytes} (mesh.requests.max-payload).");
        }

        return null;
    }

    private static void StartHandoverTimer(object? handover) => ((CancellationTokenSource)handover!).CancelAfter(MailRules.HandoverTime);
}

/// <summary>The call that a message or a reminder makes.</summary>
/// <param name="Kind"><see cref="RequestKind.Message"/> or <see cref="RequestKind.Reminder"/>.</param>
/// <param name="Id">The request id, from <see cref="BackgroundCallIds"/>.</param>
/// <param name="Stored">The method, its arguments and its context.</param>
/// <param name="DueTime">The time for which a reminder or a delayed message was due; otherwise null.</param>
internal readonly record struct BackgroundCall(RequestKind Kind, string Id, StoredCall Stored, DateTimeOffset? DueTime = null)
{
    /// <summary>The options of the called method; null if it has none.</summary>
    public MessageOptionsAttribute? Options { get; init; }

    /// <summary>Set if the service's failure handler runs instead of the method.</summary>
    public FinalFailure? Final { get; init; }

    /// <summary>Set if the message is a job.</summary>
    public RunningJob? Job { get; init; }
}
