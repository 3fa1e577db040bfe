using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Reads the entries that belong to one committed version of a key. Thread-safe.</summary>
/// <remarks>The store keeps only the latest entries. Each read therefore returns the key's version, and fails if that has changed.</remarks>
/// <param name="version">The version of the state that the request sees.</param>
/// <param name="timeLeft">The time to the request's deadline; null for work without a caller.</param>
/// <param name="node">The node's clock.</param>
/// <param name="connection">The node's store.</param>
/// <param name="health">Receives the failures of reads.</param>
/// <param name="deadlines">Times the reads.</param>
internal sealed class StoredEntries(
    KeyVersion version, TimeSpan? timeLeft, NodeContext node, StoreConnection connection, StoreHealth health, SharedDeadlines deadlines)
    : ICommittedEntries
{
    /// <summary>
    /// The time limit of a read in background work. During a backlog, a read waits behind the reads of all other keys that run background
    /// work.
    /// </summary>
    private static readonly TimeSpan BackgroundReadTime = TimeSpan.FromSeconds(15);

    private readonly TimeSpan? _deadline = node.RequestClock.Monotonic() + timeLeft;
    private volatile bool _followsCommits;
    private volatile EntryReadException? _failure;

    /// <summary>The calls whose uncommitted changes the request sees; null for none.</summary>
    public IEarlierCalls? EarlierCalls { get; init; }

    /// <summary>The connection of the method's transaction; null to read on Mesh's own connections.</summary>
    public IBorrowedConnection? Borrowed { get; set; }

    /// <summary>Why a read has failed; null if none has. The result of the method is then discarded, whatever it is.</summary>
    public EntryReadException? Failure => _failure;

    /// <inheritdoc/>
    public void FollowCommits() => _followsCommits = true;

    /// <inheritdoc/>
    public void ThrowIfFailed()
    {
        if (_failure is { } failure)
        {
            throw new EntryReadException(failure.Message, failure.IsStale);
        }
    }

    /// <inheritdoc/>
    public Task<EntryPage> ReadAsync(string collection, TextRange range, bool isDescending, int limit, CancellationToken cancellationToken)
    {
        var read = new EntryRead(version.Key, collection, range, isDescending, limit);
        return RunAsync(
            token => connection.Store.Collections.ReadAsync(read, token),
            borrowed => borrowed.ReadAsync(read),
            page => page.Version,
            "a collection",
            cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<long> CountAsync(string collection, IReadOnlyList<string> excluded, CancellationToken cancellationToken)
    {
        var counted = await RunAsync(
            token => connection.Store.Collections.CountAsync(version.Key, collection, excluded, token),
            borrowed => borrowed.CountAsync(version.Key, collection, excluded),
            count => count.Version,
            "a collection",
            cancellationToken).ConfigureAwait(false);
        return counted.Count;
    }

    /// <inheritdoc cref="IKeyJournal.ReadNumberAsync"/>
    public async Task<long> ReadNumberAsync(string expression, string argument, CancellationToken cancellationToken)
    {
        var read = await RunAsync(
            token => connection.Store.ReadNumberAsync(version.Key, expression, argument, token),
            readBorrowed: null,
            found => found.Version,
            "the journal",
            cancellationToken).ConfigureAwait(false);
        return read.Number;
    }

    private async Task<T> RunAsync<T>(
        Func<CancellationToken, Task<T>> read,
        Func<IEntryReader, Task<T>>? readBorrowed,
        Func<T, RowVersion> getVersion,
        string subject,
        CancellationToken cancellationToken)
    {
        ThrowIfFailed();
        cancellationToken.ThrowIfCancellationRequested();
        var limit = _followsCommits ? BackgroundTimeouts.Load : (_deadline - node.RequestClock.Monotonic()) ?? BackgroundReadTime;
        using var deadline = new StoreDeadline(node.RequestClock, limit, cancellationToken, deadlines);
        T result;
        try
        {
            result = readBorrowed is not null && Borrowed is { } borrowed
                && await borrowed.TryReadAsync(readBorrowed).ConfigureAwait(false) is (true, { } found)
                ? found
                : await ReadFromStoreAsync(read, cancellationToken.CanBeCanceled ? deadline.OrStopped : deadline.Token)
                    .ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreUnavailableException or StoreRefusedException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            health.OnNotReached(version.Key.Service, exception.Message);
            throw Fail($"failed to read {subject} of {version.Key}: {exception.Message}", isStale: false);
        }

        return _followsCommits || !node.Safeguards.IsOn(Safeguard.ReadsOneCommit) || IsExpected(getVersion(result))
            ? result
            : throw Fail($"the key {version.Key} was changed while the method read its collection.", isStale: true);
    }

    private Task<T> ReadFromStoreAsync<T>(Func<CancellationToken, Task<T>> read, CancellationToken cancellationToken) =>
        _deadline is null ? connection.Store.Collections.RunInBackgroundAsync(read, cancellationToken) : read(cancellationToken);

    /// <summary>
    /// Returns whether a read has found the request's version, or the version that the earlier calls have committed. The request overlays
    /// what it reads with the changes of the earlier calls, so their commit makes no difference to it.
    /// </summary>
    private bool IsExpected(RowVersion found) =>
        found.Matches(version)
        || (EarlierCalls is { HasCommitStarted: true } && found.Matches(version with { Version = version.Version + 1 }));

    private EntryReadException Fail(string detail, bool isStale)
    {
        var failure = new EntryReadException(detail, isStale);
        _failure = _followsCommits ? null : failure; // a stream stores nothing, and may have sent items already
        return failure;
    }
}
