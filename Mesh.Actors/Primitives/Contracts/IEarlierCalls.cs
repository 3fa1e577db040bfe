namespace Mesh.Contracts;

/// <summary>The calls to a key that have run before the current call, and whose changes it sees before they are committed.</summary>
internal interface IEarlierCalls
{
    /// <summary>Whether their commit has started, so that the store may already have the key's next version.</summary>
    bool HasCommitStarted { get; }

    /// <summary>
    /// Commits their changes now, and waits for that. Anything that leaves the key before the current call's commit needs this.
    /// </summary>
    /// <exception cref="InvalidOperationException">The changes were not stored. The current run of the method is discarded.</exception>
    ValueTask CommitAsync();
}
