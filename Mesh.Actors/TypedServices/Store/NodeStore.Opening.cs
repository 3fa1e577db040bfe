using Mesh.Storage;
using Mesh.Storage.Groups;

namespace Mesh.TypedServices;

/// <content>Opening the store.</content>
internal sealed partial class NodeStore
{
    /// <summary>
    /// Long enough for a reachable server, and short enough to report an unreachable one soon. A new file is written and synced several
    /// times, which takes longer on a busy disk.
    /// </summary>
    private TimeSpan FirstTry => options.Kind == StateStoreKind.Sqlite ? LogInterval : TimeSpan.FromSeconds(2);

    /// <summary>
    /// Opens the store, and waits until it takes writes, however long that takes. Returns why it can't be used, or null.
    /// </summary>
    /// <param name="onAwaited">Called after each try that has failed: <see cref="Awaited"/> says why.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public async Task<string?> OpenAsync(Action onAwaited, CancellationToken cancellation)
    {
        if (options.Database is { } given)
        {
            var inPlace = new StoreOptions { Clock = Clock, Resumption = TaskCreationOptions.None };
            Use(await StateStore.OpenAsync(given, inPlace, cancellation).ConfigureAwait(false), Id);
            return null;
        }

        if (options.WhyInMemory is { } why)
        {
            node.Log.StateInMemory(why);
        }

        if (options.IgnoredDirectory is { } ignored)
        {
            node.Log.StateFileIgnored(options.Location, ignored);
        }

        for (var timeout = FirstTry; options.Kind != StateStoreKind.Memory; timeout = LogInterval)
        {
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            attempt.CancelAfter(timeout);
            try
            {
                _shared = await JoinAsync(attempt.Token).ConfigureAwait(false);
                _awaited = null;
                Store.Older.Ask(SeesOlderNodes);
                WatchForOtherClusters();
                node.Log.StoreOpened(options.Kind == StateStoreKind.Sqlite ? options.Location : "PostgreSQL");
                if (HoldsReminders)
                {
                    node.Log.RemindersHeld();
                }

                return null;
            }
            catch (StoreRefusedException refusal)
            {
                return refusal.Message;
            }
            catch (Exception failure) when (failure is StoreUnavailableException or OperationCanceledException)
            {
                cancellation.ThrowIfCancellationRequested();
                _awaited = failure is StoreUnavailableException
                    ? failure.Message.TrimEnd('.')
                    : "another node of this process is opening it";
                node.Log.StoreAwaited(_awaited);
                onAwaited();
            }
        }

        return null;
    }

    /// <summary>The default directory is named after the cluster's seed, so no other cluster uses it.</summary>
    private void WatchForOtherClusters()
    {
        if (!options.IsDefault && GetClusterId is { } getClusterId && Store.Nodes is { } table)
        {
            _nodeTable = new(table, Store.Jobs, Sharing, node, () => (view(), getClusterId()), TimeProvider.System);
            _nodeTable.Start();
        }
    }

    /// <summary>
    /// Opens it, or joins the other nodes of this process. A replica can be opened, too, but keys could not be served with it.
    /// </summary>
    private async Task<SharedStore> JoinAsync(CancellationToken giveUp)
    {
        var shared = await SharedStore.JoinAsync(options, node.Safeguards.Store, mustExist: false, giveUp).ConfigureAwait(false);
        try
        {
            await Retry.UntilAsync(() => shared.Store.Archive.PingAsync(giveUp), new StoreOptions(), giveUp).ConfigureAwait(false);
            return shared;
        }
        catch
        {
            await shared.LeaveAsync().ConfigureAwait(false);
            throw;
        }
    }
}
