using Mesh.Storage;

namespace Mesh.TypedServices;

/// <content>Mail that was under way when a process ended: see <see cref="MailRules.Judge"/>.</content>
internal sealed partial class DurableKeyHandler<TState>
{
    private int _isQueued; // 1 while the key waits for other suspects

    /// <summary>Whether a message's step can be taken now. If not, the key looks again later.</summary>
    private bool TryBegin(StoredMessage message, in MessageTries tries, MailStep step)
    {
        if (step == MailStep.RunAlone && !store.Suspects.TryBegin())
        {
            QueueAsSuspect();
            return false;
        }

        // The sweep brings the key back to such a message, since it is due. A reminder becomes a message in order to be parked.
        if (tries.UnknownEnds >= MailRules.MaxUnknownEnds && ParkedReminder.CalledOf(message.Body) is null
            && store.Suspects.MayStillRun(key, message.Name))
        {
            return false;
        }

        store.Suspects.Forget(key, message.Name);
        return true;
    }

    /// <summary>Runs a message that has the node's turn for suspects, and passes that turn on.</summary>
    private async Task<MailFault?> DeliverSuspectAsync(StoredMessage message, MessageTries tries, KeyChanges<TState> changes, MailRun run)
    {
        try
        {
            var begun = tries with { UnknownEnds = tries.UnknownEnds + 1 };
            _taken.OnStored(message.Name, begun);
            await StoreTriesAsync(message.Name, begun).ConfigureAwait(false);
            var fault = await DeliverAsync(message, changes, run).ConfigureAwait(false);

            // Its process may still end before the commit, and not for its sake. A try that was interrupted does not count.
            var ended = fault is not null && run.IsInterrupted ? tries : tries with { UnknownEnds = 0 };
            await StoreTriesAsync(message.Name, ended).ConfigureAwait(false);
            _taken.Remove(message.Name);
            return fault;
        }
        finally
        {
            store.Suspects.End();
        }
    }

    /// <summary>Urgent: while the store takes a suspect for running, any crash parks it.</summary>
    private Task StoreTriesAsync(MessageName message, MessageTries tries) =>
        PostponeAsync(message, tries, MailRules.AtOnce(store.Clock.GetUtcNow()), isUrgent: true);

    private void QueueAsSuspect()
    {
        if (Interlocked.Exchange(ref _isQueued, 1) == 0)
        {
            _ = store.Suspects.QueueAsync(Look, stopping);
        }

        Task Look()
        {
            Volatile.Write(ref _isQueued, 0);
            return _mailboxTurns.AskAsync();
        }
    }
}
