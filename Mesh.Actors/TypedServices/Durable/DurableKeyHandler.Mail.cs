using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.TypedServices;

/// <content>
/// Mail: reminders that are due, and messages. What a method changes and what it was called for are stored in one commit, which several
/// messages share. One that fails leaves no trace in it, and comes again later.
/// </content>
internal sealed partial class DurableKeyHandler<TState>
{
    private readonly TakenMail _taken = new();

    /// <summary>Whether what can't be read was probably stored by a newer version of the service, which runs elsewhere.</summary>
    private bool IsOfNewerVersion => store.HasNewerVersionOf(key.Service);

    /// <summary>Waits for a look at the mail that begins from now on.</summary>
    private async ValueTask<Reply> LookAsync(CancellationToken cancellation)
    {
        var answer = await _mailboxTurns.AskAsync().WaitAsync(cancellation).ConfigureAwait(false);
        return answer.Outcome switch
        {
            Outcome.Replied => Reply.Empty,
            Outcome.Rejected => Reply.Rejected(answer.Reason, answer.Detail ?? "", answer.RetryAfter),
            Outcome.Unreachable => Moved,
            _ => Reply.Unknown(answer.Reason, answer.Detail ?? ""),
        };
    }

    /// <summary>Runs the mail of the key until there is none, or its callers have waited long enough for their turn.</summary>
    private async ValueTask<Reply> RunMailAsync(Request turn, CancellationToken cancellation)
    {
        _mailboxTurns.Begin();
        var run = new MailRun(turn, store.Clock, stopping, cancellation);
        try
        {
            var (isReminder, isEmpty) = (true, true);
            for (var idle = 0; idle < 2; isReminder = !isReminder) // by turns, so that neither keeps the other waiting
            {
                if (run.IsStopping)
                {
                    return Moved;
                }

                if (run.IsOver)
                {
                    _ = _mailboxTurns.AskAsync();
                    break;
                }

                using var deadline = new StoreDeadline(store.Clock, MailRules.LoadTime, stopping);
                var (loaded, refusal) = await PrepareAsync(turn, deadline).ConfigureAwait(false);
                if (loaded is null)
                {
                    return refusal;
                }

                var result = isReminder
                    ? await RunReminderAsync(loaded, run).ConfigureAwait(false)
                    : await RunMessagesAsync(loaded, run, deadline).ConfigureAwait(false);
                idle = result is null ? idle + 1 : 0;
                isEmpty &= result is null;
                if (result is { Outcome: not (CommitOutcome.Committed or CommitOutcome.Refused) } failed)
                {
                    return AnswerOf(failed, Reply.Empty);
                }
            }

            if (isEmpty) // the node that woke the key may know more of the key than this node
            {
                using var deadline = new StoreDeadline(store.Clock, MailRules.LoadTime, stopping);
                await _key.RefreshAsync(deadline.OrStopped).ConfigureAwait(false);
            }

            return Reply.Empty;
        }
        catch (Exception fault) when (fault is StoreRefusedException or StoreUnavailableException)
        {
            return AnswerTo(fault);
        }
        catch (IncompatibleStateException fault) // the key can't be loaded, so nothing of it runs
        {
            return await SetAllAsideAsync(fault).ConfigureAwait(false);
        }
    }

    /// <summary>Runs some of the messages that wait; returns null if there are none, or if others have to come first.</summary>
    private async Task<CommitResult?> RunMessagesAsync(LoadedState<TState> loaded, MailRun run, StoreDeadline deadline)
    {
        var messages = await store.Store.TakeAsync(key, deadline.OrStopped).ConfigureAwait(false);
        var changes = loaded.Begin(service.Class, store);
        var (ran, failed) = (0, new List<(StoredMessage Message, MailFault Fault)>(0));

        // All are noted at once: the store has counted an end for each, also for those that this turn does not come to.
        foreach (var (message, tries) in messages.Select(message => (message, _taken.TriesOf(message))).ToArray())
        {
            var step = MailRules.Judge(tries.Failures, service.IsTrusted ? 0 : tries.UnknownEnds);
            if (ran > 0 && (run.MustCommit || step != MailStep.Run || changes.SentBytes > MailRules.MaxSentBytes))
            {
                break;
            }

            if (!TryBegin(message, tries, step))
            {
                return null; // those behind it wait as well: they keep their order
            }

            ran++;
            var fault = step switch
            {
                MailStep.Park => MailFault.EndedProcesses,
                MailStep.RunAlone => await DeliverSuspectAsync(message, tries, changes, run).ConfigureAwait(false),
                _ => await DeliverAsync(message, changes, run).ConfigureAwait(false),
            };
            if (fault is null)
            {
                changes.Consume(message.Name);
            }
            else if (step == MailStep.Park || !run.IsInterrupted)
            {
                failed.Add((message, fault.Value));
            }
            else if (step == MailStep.Run)
            {
                // Its try does not count.
                await PostponeAsync(message.Name, tries, MailRules.AtOnce(store.Clock.GetUtcNow())).ConfigureAwait(false);
                _taken.Remove(message.Name);
            }

            if (step == MailStep.RunAlone)
            {
                break;
            }
        }

        var result = changes.IsChangeOf(loaded)
            ? await CommitMailAsync(loaded, changes, ifFull: CommitOutcome.Unavailable).ConfigureAwait(false) // they wait, in their order
            : new(CommitOutcome.Committed);
        if (result.Outcome == CommitOutcome.Committed)
        {
            changes.Consumed.ToList().ForEach(_taken.Remove);
        }
        else if (result.Outcome == CommitOutcome.Refused)
        {
            run.RunsAlone = true;
            if (changes.Consumed.Count == 1)
            {
                var refused = messages.First(message => message.Name == changes.Consumed[0]);
                failed.Add((refused, new(result.Detail ?? "the store does not accept what it changed.")));
            }
        }

        foreach (var (message, fault) in failed)
        {
            await SetAsideAsync(message, _taken.TriesOf(message), fault).ConfigureAwait(false);
        }

        return messages.Count == 0 ? null : result;
    }

    /// <summary>Runs a message; returns why it failed, or null.</summary>
    private async Task<MailFault?> DeliverAsync(StoredMessage message, KeyChanges<TState> changes, MailRun run)
    {
        if (EventMethod.TopicOf(message.Method) is { } topic
            && service.Class?.Contract.FindOn(topic) is null
            && !store.Topics.Subscribers.IsTaken(topic, key.Service))
        {
            store.Log.Of($"{key.Service} {message.Method}").EventsNotTaken(key.Service, topic);
            return null;
        }

        var span = MessageTrace.SenderOf(message.Body) is { } sender ? Spans.OfDelivery(sender, key.Service, store.NodeName) : null;
        span?.SetTag(Labels.Topic, key.Service == TopicKey.Service ? TopicKey.Parse(key.Key)?.Topic : EventMethod.TopicOf(message.Method));
        var payload = TypedCall.ToPayload(message.Method, message.Body);
        _runsMethod = true;
        var fault = await run.CallAsync(service, changes, MailNames.Of(store, message), payload, store.MaxPayloadBytes)
            .ConfigureAwait(false);
        _runsMethod = false;
        if (span is not null)
        {
            RequestTrace.Finish(span, fault is null ? Outcome.Replied : Outcome.HandlerFailed, Reason.None);
        }

        return fault is { } why && changes.State.Misfit is not null
            ? why with { NeedsOtherVersion = why.NeedsOtherVersion || IsOfNewerVersion }
            : fault;
    }

    /// <summary>Counts a failure for each message that waits, without running it, and lets the reminders pause.</summary>
    private async Task<Reply> SetAllAsideAsync(IncompatibleStateException fault)
    {
        store.Log.Of($"{key.Service} unreadable").KeyUnreadable(key.Service, key.Key, fault.Message);
        using var deadline = new StoreDeadline(store.Clock, MailRules.StoreTime, stopping);
        try
        {
            await _key.PauseUnreadableAsync(store.Clock.GetUtcNow(), deadline.OrStopped).ConfigureAwait(false);
            foreach (var message in await store.Store.TakeAsync(key, deadline.OrStopped).ConfigureAwait(false))
            {
                await SetAsideAsync(message, message.Tried with { UnknownEnds = 0 }, new(fault.Message, IsOfNewerVersion))
                    .ConfigureAwait(false);
            }

            return fault.ToReply();
        }
        catch (StoreUnavailableException failure)
        {
            return AnswerTo(failure);
        }
    }

    private Task SetAsideAsync(StoredMessage message, in MessageTries before, in MailFault fault)
    {
        var now = store.Clock.GetUtcNow();
        var (tries, due) = fault == MailFault.EndedProcesses
            ? (before.All, null)
            : MailRules.AfterFailure(before.Failures, fault.NeedsOtherVersion, now);
        var log = store.Log.Of($"{key.Service} {message.Method}");
        if (due is { } next)
        {
            log.MessageFailed(fault.Exception, key.Service, message.Method, next - now, fault.Why);
        }
        else
        {
            log.MessageParked(fault.Exception, key.Service, message.Method, key.Key, message.Seq, tries, fault.Why);
        }

        _taken.Remove(message.Name);
        return PostponeAsync(message.Name, new(tries, UnknownEnds: 0), due);
    }

    private async Task PostponeAsync(MessageName message, MessageTries tries, DateTimeOffset? due, bool isUrgent = false)
    {
        using var deadline = new StoreDeadline(store.Clock, MailRules.StoreTime, stopping);
        await store.Store.PostponeAsync(key, message, tries.Stored, due, isUrgent, deadline.Token).ConfigureAwait(false);
    }

    /// <summary>Says of messages that this node leaves to the next owner that it has not ended with them.</summary>
    private async Task ReturnMailAsync(CancellationToken giveUp)
    {
        try
        {
            foreach (var (message, tries) in _taken.All)
            {
                await store.Store.PostponeAsync(key, message, tries.Stored, MailRules.AtOnce(store.Clock.GetUtcNow()), giveUp)
                    .ConfigureAwait(false);
            }
        }
        catch (StoreUnavailableException)
        {
            // The next owner runs them one by one.
        }
    }

    /// <summary>Stores what mail has changed.</summary>
    /// <param name="before">What it began with.</param>
    /// <param name="changes">What it has changed.</param>
    /// <param name="ifFull">
    /// How it ends if too many messages wait for another key to which it sends. This one may be at work on its own.
    /// </param>
    private async Task<CommitResult> CommitMailAsync(LoadedState<TState> before, KeyChanges<TState> changes, CommitOutcome ifFull)
    {
        using var deadline = new StoreDeadline(store.Clock, MailRules.StoreTime, stopping);
        var toOthers = changes.Sent.Where(message => message.To != key);
        if (await store.Mailboxes.FaultAsync(store.Store, toOthers, MailRules.MailboxLimitForMail, deadline.Token).ConfigureAwait(false)
            is not { } full)
        {
            return await CommitAsync(before, changes, answer: null, deadline.Token).ConfigureAwait(false);
        }

        if (ifFull == CommitOutcome.Unavailable)
        {
            store.Log.Of($"{key.Service} held up").MessagesHeldUp(key.Service, key.Key, full);
        }

        return new(ifFull, full);
    }
}
