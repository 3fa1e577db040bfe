using System.Security.Cryptography;

namespace Mesh.Storage;

/// <summary>The limits of a store, and its sources of time and chance.</summary>
internal sealed record StoreOptions
{
    /// <summary>The most that the state and the reminders of a key may have together.</summary>
    public int MaxStateBytes { get; init; } = 1024 * 1024;

    /// <summary>The most commits that may wait for the store, and the most claims. Further ones fail at once.</summary>
    public int MaxWaiting { get; init; } = 10_000;

    /// <summary>The clock of pauses between attempts.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>
    /// Where callers resume after waiting for the store: on the thread pool, so that none delays another. A simulation of many nodes on one
    /// thread resumes them inline, so that a run is reproducible.
    /// </summary>
    public TaskCreationOptions Resumption { get; init; } = TaskCreationOptions.RunContinuationsAsynchronously;

    /// <summary>
    /// Runs the continuations of commits that shared a transaction, one after the other on this thread: only the brief ones, see
    /// <see cref="StateStore.CommitAsync"/>.
    /// </summary>
    public Action<Action> Together { get; init; } = static callers => callers();

    /// <summary>
    /// Makes the number of each claim, and half of the id of a message or a reminder. None may come twice, not even after the database was
    /// restored.
    /// </summary>
    public Func<long> NewClaim { get; init; } = () => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
}
