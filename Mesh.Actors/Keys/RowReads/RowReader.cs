using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <inheritdoc cref="IRowReader"/>
/// <remarks>
/// In replica mode, a key's row decides which state is current. A statement that is sent after a read has arrived therefore returns a state
/// that was current during that read. The reader takes no claim, and keeps nothing.
/// </remarks>
internal sealed class RowReader<TState>(
    ServiceDefinition definition,
    TypedService service,
    DatabaseAuthority database,
    KeyContextSupport support,
    ServiceVersions versions)
    : IRowReader
    where TState : class, new()
{
    private static readonly Reply AskOwner = Reply.Rejected(Reason.Moved, "the key's row cannot answer this read, so the read goes to the key's owner.");

    /// <summary>Why a row could give another answer than the owner's object; null if it cannot, or if the setting accepts that.</summary>
    private readonly string? _difference =
        definition.RowReads == RowReads.Auto && StateDifferences.Find(support.Settings.Json.GetTypeInfo<TState>()) is { } cause
            ? $"{cause}. If no read depends on that, set row-reads = on"
            : null;

    private volatile PausedUntil? _pause;

    public bool IsStored => true;

    private TimeSpan Now => support.Node.RequestClock.Monotonic();

    public string? FindObstacle()
    {
        if ((RowReadRules.FindExclusion(definition, service) ?? _difference) is { } exclusion)
        {
            return exclusion;
        }

        if (_pause is { } pause && Now < pause.End)
        {
            return pause.Obstacle;
        }

        return support.Connection.IsOpen && database.IsPrompt ? null : "the database does not answer this node promptly";
    }

    /// <remarks>The further pages of a stream go to the key's owner, so the stream must be opened there.</remarks>
    public RequestKind Classify(ReadOnlySpan<byte> payload) =>
        TypedCall.TryRead(payload, out var name, out _, out _) && service.Contract.Find(name) is { IsReadOnly: true, IsStream: false }
            ? RequestKind.ReadOnlyCall
            : RequestKind.Call;

    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(AskOwner);

    public async ValueTask<Reply> ReadAsync(Request request, CancellationToken cancellation)
    {
        var key = new DurableKey(definition.Name, request.Key!);
        if (key.Validate() is not null)
        {
            return AskOwner;
        }

        var arrivedAt = Now;
        var row = await ReadRowAsync(key, arrivedAt + ReadRules.GetFirstWait(request.TimeLeft)).ConfigureAwait(false);
        var loaded = row.Stored is { } stored ? TryParse(key, stored) : null;
        support.Health.RowReads.Add(definition.Name, row.Stored is not null && loaded is null ? RowReadOutcome.Unreadable : row.Outcome);
        if (RowReadRules.FindLastingObstacle(row.Outcome) is { } obstacle)
        {
            _pause = new(Now + RowReadRules.Pause, obstacle);
        }

        var timeLeft = request.TimeLeft - (Now - arrivedAt);
        if (loaded is null || timeLeft <= TimeSpan.Zero)
        {
            return AskOwner;
        }

        // A service that takes messages, reminders or events needs a working copy even to read.
        KeyState state = service.Class.Sends ? loaded.BeginChanges(service.Class, support.WorkingCopies) : loaded.State;
        var reply = await service.HandleAsync(request with { TimeLeft = timeLeft }, state, cancellation).ConfigureAwait(false);
        return reply.Reason == Reason.UnknownMethod ? AskOwner : reply; // the owner's version may have the parameter that this version lacks
    }

    private async ValueTask<RowRead> ReadRowAsync(DurableKey key, TimeSpan deadline)
    {
        try
        {
            return await database.ReadInGroupAsync(key, support.Deadlines.At(deadline)).ConfigureAwait(false);
        }
        catch (StoreUnavailableException)
        {
            return new(RowReadOutcome.Unavailable); // the owner may still reach the database, and otherwise reports the outage
        }
    }

    /// <summary>Returns null if this version cannot read the row. The owner may have another version, and otherwise reports the error.</summary>
    private LoadedState<TState>? TryParse(DurableKey key, StoredState stored)
    {
        try
        {
            var loaded = LoadedState<TState>.Parse(key, new ClaimedKey(0, stored), check: default, hasNewerNodes: static () => false, support.Settings.Json);
            if (loaded.State.HasUnknownMembers && versions.HasNewerVersion(key.Service))
            {
                return null;
            }

            return loaded.State.ReadError is null ? loaded : null;
        }
        catch (IncompatibleStateException)
        {
            return null;
        }
    }

    private sealed record PausedUntil(TimeSpan End, string Obstacle);
}
