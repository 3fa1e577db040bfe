using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Makes the job of a key free for the workers of other nodes, while the key waits for a slot on its own node.</summary>
/// <remarks>
/// A worker takes only a job that is the single row of its key, and has no mark of a start. Only the key can apply a cancellation, drop a
/// duplicate, or admit a crash suspect. None of that runs a method of the service, so this turn needs no slot.
/// </remarks>
internal static class JobHandover
{
    public static async Task RunAsync(IMailboxScope context, MessageProcessor messages, Request request, RunningTurn turn)
    {
        using var deadline = context.CreateDeadline(BackgroundTimeouts.Load);
        if (await LoadAsync().ConfigureAwait(false) is not { } first)
        {
            return;
        }

        var batch = await messages.TakeAsync(first, turn, deadline).ConfigureAwait(false);
        foreach (var row in batch.OrderByDescending(static row => row.IsJobCancellation).Where(messages.NeedsNoSlot))
        {
            if (await LoadAsync().ConfigureAwait(false) is not { } loaded
                || await messages.ProcessAsync([row], count: 1, loaded, turn, deadline).ConfigureAwait(false)
                    is not { Outcome: CommitOutcome.Committed })
            {
                break;
            }
        }

        await messages.HandBackAsync().ConfigureAwait(false);

        async Task<LoadedState?> LoadAsync()
        {
            var (loaded, _) = await context.LoadAsync(request, deadline, null).ConfigureAwait(false);
            return loaded;
        }
    }
}
