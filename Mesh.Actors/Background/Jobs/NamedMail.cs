using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Finds the messages in a mailbox that set or cancel one name, including postponed and parked messages.</summary>
/// <exception cref="StoreUnavailableException">Every method reports a failure of the store with this exception.</exception>
internal readonly struct NamedMail(StateStore store, DurableKey key, string name, StoreDeadline deadline)
{
    /// <summary>Lists the messages below a sequence number, oldest first. The limit of a mailbox bounds the result.</summary>
    /// <param name="before">The sequence number.</param>
    /// <param name="dueMethods">Also lists the calls of these methods. Only its arguments show the name of a message that has become due.</param>
    public async Task<IEnumerable<MessageName>> ListAsync(long before = long.MaxValue, IEnumerable<string>? dueMethods = null)
    {
        string[] methods = [.. MessageCodec.GetDeferralMethods(name), .. (dueMethods ?? []).Select(MessageCodec.GetExtendedName)];
        for (var limit = 256; ; limit *= 4)
        {
            var found = await store.ListMailAsync(key, methods, limit, before, deadline.OrStopped).ConfigureAwait(false);
            if (found.Count < limit)
            {
                return found;
            }
        }
    }

    /// <summary>Does the same as <see cref="ListAsync"/> for the name of jobs, and includes a job that was not delayed.</summary>
    public async Task<IEnumerable<MessageName>> ListJobsAsync(long before) =>
        (await store.ListJobRowsAsync(key, deadline.OrStopped).ConfigureAwait(false))
        .Select(row => row.Name).Where(message => message.Seq < before);

    /// <summary>Reads those of the listed messages that still exist. Only a page of them is in memory at a time.</summary>
    public async IAsyncEnumerable<(WorkRow Row, StoredCall Call)> ReadAsync(IEnumerable<MessageName> messages)
    {
        long[] unread = [.. messages.Select(message => message.Seq)];
        while (unread.Length > 0 && await ReadPageAsync(unread).ConfigureAwait(false) is [.., var last] page)
        {
            foreach (var row in page)
            {
                if (row.Call is { } call && (row.DelayName == name || (name == Deferral.JobName && row.Kind == WorkKind.Job)))
                {
                    yield return (row, call);
                }
            }

            unread = [.. unread.Where(number => number > last.Seq)];
        }
    }

    private async Task<IReadOnlyList<WorkRow>> ReadPageAsync(long[] numbers)
    {
        try
        {
            return RowCodec.Decode(await store.Work!.ReadAsync(numbers).WaitAsync(deadline.OrStopped).ConfigureAwait(false));
        }
        catch (Exception exception) when (exception is DatabaseException or OperationCanceledException)
        {
            throw new StoreUnavailableException($"Failed to read the messages of {key}: {exception.Message}", exception);
        }
    }
}
