using System.Text.Json;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Deletes the expired keys among those that the <see cref="MailSweep"/> of one service is about to wake. Not thread-safe.</summary>
/// <remarks>
/// The store deletes a key only if nothing has claimed or changed it since it was read, and if it has no mail. Any other key is woken as
/// usual, and decides for itself. That also covers a failure of this class.
/// </remarks>
internal sealed class BulkDeleter(
    IKeyRetention retention, KeyedHost host, StoreConnection connection, KeySettings settings, NodeContext node)
{
    private const int BatchSize = 250;
    private const int MaxRemembered = 20_000;

    private static readonly TimeSpan RememberFor = TimeSpan.FromSeconds(30);

    /// <summary>The keys that were read and kept. Each round finds a backlog of due timers again, and must not read it again.</summary>
    private readonly HashSet<string> _kept = [];

    private TimeSpan _forgetAt;

    /// <summary>Deletes the keys that have expired, and returns the other keys.</summary>
    public async Task<IReadOnlyList<DurableKey>> DeleteExpiredAsync(IReadOnlyList<DurableKey> due)
    {
        var now = node.RequestClock.Monotonic();
        if (now >= _forgetAt || _kept.Count >= MaxRemembered)
        {
            _kept.Clear();
            _forgetAt = now + RememberFor;
        }

        string[] candidates = [.. due.Select(key => key.Key).Where(key => !_kept.Contains(key) && IsUnused(key))];
        var deleted = new HashSet<string>();
        try
        {
            foreach (var batch in candidates.Chunk(BatchSize))
            {
                deleted.UnionWith(await DeleteBatchAsync(batch).ConfigureAwait(false));
            }
        }
        catch (Exception exception) // no failure may keep the sweep from waking the keys
        {
            node.ThrottledLog.Of(retention.Service).BulkDeletionFailed(retention.Service, exception.Message);
        }

        _kept.UnionWith(candidates.Where(key => !deleted.Contains(key)));
        return [.. due.Where(key => !deleted.Contains(key.Key))];
    }

    /// <summary>A key with metadata can have subscriptions, which only the key itself can end.</summary>
    private static bool NeedsOwner(byte[]? reminders)
    {
        try
        {
            return !ReminderColumn.Parse(reminders).Metadata.IsEmpty;
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException)
        {
            return true; // the key's owner reports unreadable reminders
        }
    }

    private async Task<IReadOnlyList<string>> DeleteBatchAsync(string[] keys)
    {
        var store = connection.Store.BulkDeletion;
        var rows = await store.ReadAsync(retention.Service, keys).ConfigureAwait(false);

        // Check the use after the read. A key that is loaded after this check has a new claim, and keeps its row.
        var now = node.RequestClock.GetUtcNow();
        KeyVersion[] expired = [.. rows
            .Where(row => retention.HasExpired(row.State, now) && !NeedsOwner(row.Reminders) && IsUnused(row.Version.Key.Key))
            .Select(row => row.Version)];
        return expired.Length == 0 ? [] : await store.DeleteAsync(expired).ConfigureAwait(false);
    }

    /// <summary>Returns whether a key can be deleted without its owner.</summary>
    private bool IsUnused(string key)
    {
        var isActive = host.Activations.ContainsKey(key) && node.Safeguards.IsOn(Safeguard.BulkDeletionSkipsActiveKeys);
        if (isActive || connection.Sharing.Status.MustCompare)
        {
            return false;
        }

        if (host.IsOnlyServerOf(key))
        {
            return true;
        }

        // With seeds, another owner answers from memory. A replica confirms each answer with the store, so a deletion can only make it
        // repeat a request. That is rare if the key has had time to leave memory.
        return !settings.TrustsLease && retention.KeepFor >= 2 * host.Definition.PassivateAfter;
    }
}
