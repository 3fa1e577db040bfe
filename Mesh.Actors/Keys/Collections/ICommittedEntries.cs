using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Reads the committed entries of one key's collections.</summary>
/// <exception cref="EntryReadException">From every read.</exception>
internal interface ICommittedEntries
{
    /// <summary>Lets further reads see newer commits, and continue after the request's deadline. Called for a stream.</summary>
    void FollowCommits();

    /// <summary>Throws again if a read has failed, so that a method which has caught the exception still stores nothing.</summary>
    void ThrowIfFailed();

    Task<EntryPage> ReadAsync(string collection, TextRange range, bool isDescending, int limit, CancellationToken cancellationToken);

    /// <summary>Counts the entries of a collection, except for those with the given keys.</summary>
    Task<long> CountAsync(string collection, IReadOnlyList<string> excluded, CancellationToken cancellationToken);
}

/// <summary>The entries of the commit that a request has started from could not be read.</summary>
/// <param name="detail">The cause.</param>
/// <param name="isStale">Whether the store has answered, but has another version of the key.</param>
internal sealed class EntryReadException(string detail, bool isStale) : MeshException("store-unavailable", detail, Outcome.Rejected, Reason.StoreUnavailable)
{
    public bool IsStale => isStale;

    /// <summary>The reply to the request. It is never stored.</summary>
    public Reply Answer => Reply.Rejected(Reason, Message, TimeSpan.FromSeconds(1));
}
