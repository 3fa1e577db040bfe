using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>
/// The participants that wait for the commits of one key's working copies. Completes each participant exactly once. Only the key's
/// current turn may use this object.
/// </summary>
internal sealed class CommitParticipants
{
    private readonly List<(KeyState Copy, ICommitParticipant Participant)> _waiting = [];

    public void Add(KeyState copy, ICommitParticipant participant) => _waiting.Add((copy, participant));

    public bool Has(KeyState copy) => _waiting.Exists(entry => entry.Copy == copy);

    /// <inheritdoc cref="ICommitParticipant.Messages"/>
    public IEnumerable<OutgoingMessage> GetMessages(KeyState copy) =>
        _waiting.Where(entry => entry.Copy == copy).SelectMany(entry => entry.Participant.Messages);

    /// <summary>Lets the participants of a working copy join its commit, stores the commit, and tells them the outcome.</summary>
    public async Task<CommitResult> CommitAsync(
        KeyState copy, KeyCommit commit, Func<KeyCommit, Task<CommitResult>> store, CancellationToken cancellationToken)
    {
        var participants = _waiting.Where(entry => entry.Copy == copy).Select(entry => entry.Participant).ToArray();
        _waiting.RemoveAll(entry => entry.Copy == copy);
        var result = new CommitResult(CommitOutcome.InDoubt); // stays if the store throws
        try
        {
            var (joined, error) = await JoinAsync(participants, commit, cancellationToken).ConfigureAwait(false);
            result = error is null ? await store(joined).ConfigureAwait(false) : new(CommitOutcome.Refused, error);
            return result;
        }
        finally
        {
            foreach (var participant in participants)
            {
                using var tracked = WorkTracker.Current?.BeginMethod($"the code after a commit of {commit.Before.Key}");
                await participant.CompleteAsync(result.Outcome).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Completes the participants of working copies that were discarded without a commit.</summary>
    public async ValueTask AbandonAsync()
    {
        var abandoned = _waiting.ToArray();
        _waiting.Clear();
        foreach (var (_, participant) in abandoned)
        {
            await participant.CompleteAsync(outcome: null).ConfigureAwait(false);
        }
    }

    /// <summary>Calls <see cref="AbandonAsync"/> when a turn has ended in any way.</summary>
    public async ValueTask<Reply> AbandonAfterAsync(ValueTask<Reply> turn)
    {
        try
        {
            return await turn.ConfigureAwait(false);
        }
        finally
        {
            await AbandonAsync().ConfigureAwait(false);
        }
    }

    private static async Task<(KeyCommit Commit, string? Error)> JoinAsync(
        ICommitParticipant[] participants, KeyCommit commit, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var participant in participants)
            {
                commit = await participant.JoinAsync(commit, cancellationToken).ConfigureAwait(false);
            }

            return (commit, null);
        }
        catch (Exception exception) // a participant may run the application's code
        {
            return (commit, exception.ReadMessage());
        }
    }
}
