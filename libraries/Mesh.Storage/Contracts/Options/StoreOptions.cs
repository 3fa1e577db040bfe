using System.Security.Cryptography;

namespace Mesh.Storage;

/// <summary>The limits of a store, and its sources of time and randomness.</summary>
internal sealed record StoreOptions
{
    /// <summary>The maximum size of a key's state and reminders together.</summary>
    public int MaxStateBytes { get; init; } = 1024 * 1024;

    /// <summary>The maximum number of waiting commits, and separately of waiting claims. Further operations fail immediately.</summary>
    public int MaxWaiting { get; init; } = 10_000;

    /// <summary>Whether the store deletes old replies, inbox IDs and unused rows. Only nodes may do that.</summary>
    public bool RunsCleanup { get; init; } = true;

    /// <summary>The clock for the pauses between attempts.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The clock that decides which reminders and postponed messages are due; null for <see cref="Clock"/>.</summary>
    public TimeProvider? DueClock { get; init; }

    /// <summary>
    /// Where callers resume after waiting for the store. The default is the thread pool, so that no caller delays another. A simulation of
    /// many nodes on one thread resumes callers inline, so that a run is reproducible.
    /// </summary>
    public TaskCreationOptions Resumption { get; init; } = TaskCreationOptions.RunContinuationsAsynchronously;

    /// <summary>
    /// Runs the continuations of the commits that shared a transaction, in sequence on the current thread. This applies only to
    /// continuations that are marked as brief in <see cref="StateStore.CommitAsync"/>.
    /// </summary>
    public Action<Action> Together { get; init; } = static callers => callers();

    /// <summary>
    /// Generates the value of each claim, and each half of the id of a message or reminder. A value must never repeat, even after a restore
    /// of the database.
    /// </summary>
    public Func<long> NewClaim { get; init; } = () => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
}
