using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>
/// Keeps a key from running a row that was canceled or replaced before its take, and lets due delayed messages join the mailbox.
/// Thread-safe.
/// </summary>
internal sealed class BatchCheck(Admitter admitter, MailNotices notices)
{
    /// <summary>Returns whether a batch may run. Otherwise the key's rows have been admitted, and the key must take again.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async ValueTask<bool> MayRunAsync(IAttemptScope context, StoredMailbox mailbox, IReadOnlyList<WorkRow> batch, StoreDeadline deadline)
    {
        if (!batch.Any(AdmissionRules.CanBeCovered))
        {
            return true;
        }

        WorkRow[] exposed = [.. batch.Where(AdmissionRules.CanBeCovered)];
        if (!exposed.Any(static row => row.IsScheduledMessage))
        {
            var rows = await context.Store.ListRowsAsync(new(context.Key), deadline.OrStopped).ConfigureAwait(false);
            exposed = [.. exposed.Where(row => IsOutdated(row, rows))];
            if (exposed.Length == 0)
            {
                return true;
            }
        }

        // The take has marked these rows, so an admission would wait for their attempts.
        var now = context.Clock.GetUtcNow();
        var tries = exposed.Where(static row => !row.IsScheduledMessage).ToDictionary(row => row, mailbox.Track);
        foreach (var (row, before) in tries)
        {
            await mailbox.ReturnAsync(row.Name, RowRules.Return(before, now)).ConfigureAwait(false);
        }

        var plan = await admitter.AdmitAsync(context.Key, releasesDue: true).ConfigureAwait(false);
        foreach (var row in exposed)
        {
            if (plan?.FindHold(row) is { } until)
            {
                context.Log.Of($"{context.Key.Service} {row.Method} held").DelayedMessageHeld(row.Method, context.Key.Service, context.Key.Key);
                var update = tries.GetValueOrDefault(row, row.Tries).ToUpdate(RowRules.GetWaitingState(row), until);
                await mailbox.ReturnAsync(row.Name, update).ConfigureAwait(false);
            }
        }

        return false;
    }

    /// <summary>Admits the rows that have waited for the attempts of a batch.</summary>
    public void OnEnded(IReadOnlyList<WorkRow> batch)
    {
        if (batch is [{ } first, ..] && (first.Kind == WorkKind.Job ? !JobKeys.IsGenerated(first.Key.Key) : first.Label is not null))
        {
            notices.RequestAdmission(first.Key);
        }
    }

    /// <summary>The take does not mark a crashed job, so an admission may have removed that job since.</summary>
    private static bool IsOutdated(WorkRow taken, IReadOnlyList<WorkRow> rows) =>
        rows.Any(change => change.AwaitsAdmission && AdmissionRules.Covers(change, taken))
        || (taken.Kind == WorkKind.Job && !rows.Any(row => row.Name == taken.Name));
}
