using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <content>The store's health, and settings for operators.</content>
internal sealed partial class NodeStore
{
    /// <summary>A store that takes longer for a check may no longer accept writes.</summary>
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(2);

    private volatile string? _lost;
    private volatile string? _awaited;
    private long _checkedSince = long.MaxValue; // in ticks; the largest number while no check is under way

    /// <summary>Whether its health is checked: memory can't fail, and a test manages its own database.</summary>
    public bool IsWatched => options.Kind is StateStoreKind.Sqlite or StateStoreKind.Postgres;

    /// <summary>How often to check it. SQLite writes whole pages, 8 KiB for each check.</summary>
    public TimeSpan CheckInterval => TimeSpan.FromSeconds(options.Kind == StateStoreKind.Sqlite ? 5 : 1);

    /// <summary>Whether reminders and failed messages are held back: after a restore operators may want to inspect them first.</summary>
    public bool HoldsReminders { get; init; }

    /// <summary>Whether the node has a store, and has opened it.</summary>
    public bool IsOpen => _shared is not null;

    /// <summary>Why the start of the node waits for it, since the first try has failed; null if it does not.</summary>
    public string? Awaited => _awaited;

    /// <summary>Why it took no write at the last check; null if it did, or was never checked.</summary>
    public string? Lost => _lost;

    /// <summary>Whether the last check's write failed, or the current check is slow.</summary>
    public bool MayBeLost => _lost is not null || node.Clock.Monotonic().Ticks - Volatile.Read(ref _checkedSince) > Slow.Ticks;

    /// <summary>Checks whether it accepts the writes of requests.</summary>
    public async Task<bool> CheckAsync(CancellationToken giveUp)
    {
        Volatile.Write(ref _checkedSince, node.Clock.Monotonic().Ticks);
        try
        {
            await Store.Archive.PingAsync(giveUp).ConfigureAwait(false);
            _lost = null;
        }
        catch (DatabaseException fault)
        {
            _lost = fault.Message;
        }
        finally
        {
            Volatile.Write(ref _checkedSince, long.MaxValue);
        }

        return _lost is null;
    }
}
