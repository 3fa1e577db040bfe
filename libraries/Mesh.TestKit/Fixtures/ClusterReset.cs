using Mesh.Background;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Storage;
using Mesh.Storage.Postgres;

namespace Mesh.TestKit.Fixtures;

/// <summary>Resets the nodes of one test cluster: suspends them, ends their work, empties their store, and resumes them.</summary>
internal static class ClusterReset
{
    private static readonly Lock SuspensionLock = new();
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>A running node renews its row within this time.</summary>
    private static readonly TimeSpan MaxRowAge = NodeListing.QuietWriteInterval + SharingMonitor.NoticeTime;

    public static Task RunAsync(IServiceProvider[] nodes, Func<Task>? resetDatabase, TimeSpan timeout) => TestDeadline.RunAsync(
        timeout,
        deadline => RunAsync(nodes, resetDatabase, deadline),
        awaited => $"Failed to reset Mesh within {timeout}: still waiting for {awaited}. A reset cancels running methods and steps, "
            + "and waits for their end. Pass their cancellation tokens on, or let them end before the reset.");

    private static async Task RunAsync(IServiceProvider[] services, Func<Task>? resetDatabase, TestDeadline deadline)
    {
        var nodes = Array.ConvertAll(services, node => new NodeReset(node));
        var storing = Array.Find(nodes, node => node.Connection.IsOpen); // the nodes of a test share one store
        var store = storing?.Connection.Store;
        if (store?.Nodes is { } table)
        {
            await ThrowIfSharedAsync(table, storing!.Runtime.ClusterId?.ToString(), deadline).ConfigureAwait(false);
        }

        var hasMessages = false;
        Suspend(nodes);
        try
        {
            // If the test has already dropped or emptied the tables, work that needs them cannot end before they are restored.
            if (storing is { Connection.Provider.SupportsApplicationTables: true, Health: var health }
                && !await health.CheckAsync(CancellationToken.None).ConfigureAwait(false))
            {
                if (await TryUseStoreAsync(() => store!.Archive.PingAsync(deadline.Token), deadline).ConfigureAwait(false) is { } missing)
                {
                    // Only the test can create a database. Its function runs again when the work has stopped.
                    Func<Task> create = PostgresFaults.IsDatabaseMissing(missing) ? ResetDatabaseAsync : () => Task.CompletedTask;
                    await store!.ResetAsync(create, deadline.Token).ConfigureAwait(false);
                }

                await health.CheckAsync(deadline.Token).ConfigureAwait(false);
            }

            // The last commit of a key may start a step after the first pass has checked the steps.
            await deadline.WaitUntilNoneAsync(StopWorkAsync).ConfigureAwait(false);
            deadline.Awaited = "the method of a stream";
            await Task.WhenAll(nodes.Select(node => node.CloseStreamsAsync())).WaitAsync(deadline.Token).ConfigureAwait(false);
            await deadline.WaitUntilNoneAsync(StopWorkAsync).ConfigureAwait(false);

            deadline.Awaited = "the store";
            if (store is null)
            {
                await ResetDatabaseAsync().ConfigureAwait(false);
            }
            else
            {
                hasMessages = await store.ResetAsync(ResetDatabaseAsync, deadline.Token).ConfigureAwait(false);
            }

            await Task.WhenAll(nodes.Select(node => node.ForgetAsync())).WaitAsync(deadline.Token).ConfigureAwait(false);
        }
        finally
        {
            Array.ForEach(nodes, node => node.SetSuspended(false));
        }

        Array.ForEach(nodes, node => node.RewindListeners());
        await TestSchedules.DeclareAsync(services, deadline).ConfigureAwait(false);
        if (hasMessages)
        {
            await deadline.WaitUntilNoneAsync(FindSeededWorkAsync).ConfigureAwait(false);
        }

        async Task<string[]> FindSeededWorkAsync() => Array.ConvertAll(
            await IdleWait.FindWorkAsync(services, deadline.Token).ConfigureAwait(false),
            work => $"{work} (after the messages that the function resetDatabase has sent)");

        Task<string[]> StopWorkAsync() => Task.FromResult(nodes.SelectMany(node => node.StopWork()).ToArray());

        async Task ResetDatabaseAsync()
        {
            deadline.Awaited = "the function resetDatabase, which must not call services";
            await (resetDatabase is null ? Task.CompletedTask : new ResetFunction(resetDatabase).RunAsync())
                .WaitAsync(deadline.Token).ConfigureAwait(false);
            deadline.Awaited = "the store";
        }
    }

    private static void Suspend(NodeReset[] nodes)
    {
        lock (SuspensionLock)
        {
            if (nodes.Any(node => node.Runtime.Node.IsResetting))
            {
                throw new InvalidOperationException(
                    "Cannot reset Mesh, because another reset is running. Tests that share a node must not run in parallel.");
            }

            Array.ForEach(nodes, node => node.SetSuspended(true));
        }
    }

    /// <summary>Watches the rows of other clusters until one is renewed or all have aged. An aborted test run leaves its row.</summary>
    private static async Task ThrowIfSharedAsync(INodeTable table, string? cluster, TestDeadline deadline)
    {
        var ages = new Dictionary<string, TimeSpan>();
        while (await ListOthersAsync(table, cluster, deadline).ConfigureAwait(false) is { Length: > 0 } others)
        {
            if (Array.Find(others, row => row.Age < ages.GetValueOrDefault(row.Id)) is { } running)
            {
                throw new InvalidOperationException(
                    $"Cannot reset Mesh, because the node {running.Id} at {running.Address} uses the same database. Give each factory "
                    + "and each test cluster its own database.");
            }

            ages = others.ToDictionary(row => row.Id, row => row.Age);
            deadline.Awaited = $"the node {others[0].Id}, which has used the same database";
            await Task.Delay(PollInterval, deadline.Token).ConfigureAwait(false);
        }
    }

    private static async Task<NodeRow[]> ListOthersAsync(INodeTable table, string? cluster, TestDeadline deadline)
    {
        IReadOnlyList<NodeRow> rows = [];
        await TryUseStoreAsync(async () => rows = await table.ListAsync().ConfigureAwait(false), deadline).ConfigureAwait(false);
        return [.. rows.Where(row => row.Cluster != cluster && row.Age < MaxRowAge)];
    }

    /// <summary>Retries a statement until the deadline. Returns null on success, or the error if the test has removed the store.</summary>
    private static async Task<DatabaseException?> TryUseStoreAsync(Func<Task> statement, TestDeadline deadline)
    {
        while (true)
        {
            try
            {
                await statement().ConfigureAwait(false);
                return null;
            }
            catch (DatabaseException exception) when (PostgresFaults.IsStoreMissing(exception))
            {
                return exception;
            }
            catch (DatabaseException exception)
            {
                deadline.Awaited = $"the store ({exception.Message})";
                await Task.Delay(PollInterval, deadline.Token).ConfigureAwait(false);
            }
        }
    }
}
