using Mesh.Configuration;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.TypedServices;

/// <content>Messages. Several share a commit; one that fails leaves no trace in it, and comes again later.</content>
internal sealed partial class DurableKeyHandler<TState>
{
    private readonly TakenMail _taken = new();
    private long _aloneUpTo = long.MinValue; // messages up to this one have a commit each: one that they shared was refused
    private bool _wasBlocked; // under strict order: a failed message blocked the mailbox at the last check

    private bool HasStrictOrder => served.Definition.MessageOrder == MessageOrder.Strict;

    /// <summary>Whether what can't be read was probably stored by a newer version of the service, which runs elsewhere.</summary>
    private bool IsOfNewerVersion => store.HasNewerVersionOf(key.Service);

    /// <summary>Runs some of the messages that wait; returns null if there are none, or if others have to come first.</summary>
    private async Task<CommitResult?> RunMessagesAsync(LoadedState<TState> loaded, MailRun run, StoreDeadline deadline)
    {
        var messages = await (HasStrictOrder ? TakeInOrderAsync(deadline) : store.Store.TakeAsync(key, deadline.OrStopped))
            .ConfigureAwait(false);
        var changes = loaded.Begin(service.Class, store);
        var (ran, failed) = (0, new List<(StoredMessage Message, MailFault Fault)>(0));

        // All are noted at once: the store has counted an end for each, also for those that this turn does not come to.
        foreach (var (message, tries) in messages.Select(message => (message, _taken.TriesOf(message))).ToArray())
        {
            var step = MailRules.Judge(tries.Failures, service.IsTrusted ? 0 : tries.UnknownEnds);
            if (store.HoldsReminders && tries.Failures > 0)
            {
                await ReturnAsync(message.Name, tries, store.Clock.GetUtcNow() + MailRules.HoldRecheckInterval).ConfigureAwait(false);
                if (HasStrictOrder)
                {
                    break;
                }

                continue;
            }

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
                await ReturnAsync(message.Name, tries, MailRules.AtOnce(store.Clock.GetUtcNow())).ConfigureAwait(false);
            }

            if (step == MailStep.RunAlone || message.Seq <= _aloneUpTo || (fault is not null && HasStrictOrder))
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
            _aloneUpTo = changes.Consumed.Select(message => message.Seq).Append(_aloneUpTo).Max();
            if (changes.Consumed.Count == 1)
            {
                var refused = messages.First(message => message.Name == changes.Consumed[0]);
                failed.Add((refused, new(result.Detail ?? NotAccepted)));
            }
        }

        foreach (var (message, fault) in failed)
        {
            await SetAsideAsync(message, _taken.TriesOf(message), fault).ConfigureAwait(false);
        }

        return messages.Count == 0 ? null : result;
    }

    /// <summary>Takes the messages that are ready; returns none while a failed message waits for its retry or is parked.</summary>
    private async Task<IReadOnlyList<StoredMessage>> TakeInOrderAsync(StoreDeadline deadline)
    {
        // Read before the messages are taken: a failed message that becomes due in between is missing from them, and must still block.
        var now = store.Clock.GetUtcNow();
        if (_wasBlocked && await IsBlockedAsync(now, deadline).ConfigureAwait(false))
        {
            return [];
        }

        var messages = await store.Store.TakeAsync(key, deadline.OrStopped).ConfigureAwait(false);
        foreach (var message in messages)
        {
            _taken.TriesOf(message); // the store counts a taken message as begun, although it may not run
        }

        // Checked after the messages are taken: the key's previous owner may record a failure at any moment.
        return messages.Count > 0 && await IsBlockedAsync(now, deadline).ConfigureAwait(false) ? [] : messages;
    }

    private async Task<bool> IsBlockedAsync(DateTimeOffset now, StoreDeadline deadline)
    {
        var blocker = await store.Store.FindPostponedAsync(key, now, deadline.OrStopped).ConfigureAwait(false);
        if (blocker is { } number && !_wasBlocked)
        {
            store.Log.Of(key.Service).MailboxBlocked(key.Service, key.Key, number);
        }

        return _wasBlocked = blocker is not null;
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
            var messages = HasStrictOrder
                ? (await TakeInOrderAsync(deadline).ConfigureAwait(false)).Take(1)
                : await store.Store.TakeAsync(key, deadline.OrStopped).ConfigureAwait(false);
            foreach (var message in messages)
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
            log.MessageFailed(fault.Exception, key.Service, message.Method, key.Key, next - now, fault.Why);
        }
        else
        {
            log.MessageParked(fault.Exception, key.Service, message.Method, key.Key, message.Seq, tries, fault.Why);
        }

        _taken.Remove(message.Name);
        return PostponeAsync(message.Name, new(tries, UnknownEnds: 0), due);
    }

    /// <summary>Puts a message back without counting a try.</summary>
    private async Task ReturnAsync(MessageName message, MessageTries tries, DateTimeOffset due)
    {
        await PostponeAsync(message, tries, due).ConfigureAwait(false);
        _taken.Remove(message);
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
            foreach (var (message, tries) in HasStrictOrder ? _taken.All.Take(MailRules.MaxReturnedInOrder) : _taken.All)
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
}
