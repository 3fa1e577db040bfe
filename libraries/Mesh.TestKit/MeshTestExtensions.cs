using Mesh.Background;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.TestKit.Fixtures;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh;

/// <summary>Lets tests share the node of a <c>WebApplicationFactory</c>, and wait for its background work.</summary>
public static class MeshTestExtensions
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Cancels all running work, and deletes all state, messages, reminders, timers, workflow instances, slots of limits, subscriptions
    /// of keys, pauses, inbox IDs and stored replies, in the store and in memory.
    /// </summary>
    /// <remarks>
    /// <para>
    /// A reset deletes only a store that is in memory or that the test has named, and that no other application is using.
    /// </para>
    /// <para>
    /// The test names a SQLite store by its directory, and a PostgreSQL store by its host, port, database, <c>Username</c>, <c>Search
    /// Path</c> and <c>Options</c>. The application's code may add the last three only if no other setting of the application uses that
    /// database. A search path such as <c>tests,public</c> is refused if the application uses <c>public</c> in that database, because
    /// Mesh finds its tables in any schema on the path.
    /// </para>
    /// <para>
    /// If you empty Mesh's tables outside of the function, call the reset afterward. Commit the statements that empty the tables before
    /// the function sends. If the database does not exist yet, the function can run twice.
    /// </para>
    /// <para>
    /// A reset does not change your singletons, metrics, the test's clock, stopped nodes or network partitions. An open listener stays
    /// open, and gets the events of the next test. Deactivation hooks run during a reset, but cannot call services.
    /// </para>
    /// </remarks>
    /// <param name="services">The factory's <c>Services</c>.</param>
    /// <param name="resetDatabase">
    /// Resets the application's tables while no work of Mesh runs. In PostgreSQL, the function may also empty Mesh's tables, or drop and
    /// create the database. The function must not call services or <c>SendAsync</c>. Mesh keeps the messages and events that the function
    /// sends through the outbox, and delivers them before the reset completes.
    /// </param>
    /// <param name="timeout">The maximum real time. The default is 30 seconds.</param>
    /// <exception cref="InvalidOperationException">The node or its database does not belong to the test alone.</exception>
    /// <exception cref="TimeoutException">A method or a step has ignored its cancellation. The message names the service.</exception>
    public static async Task ResetMeshAsync(this IServiceProvider services, Func<Task>? resetDatabase = null, TimeSpan? timeout = null)
    {
        var database = GetTestDatabase(services, "reset Mesh");
        var (state, store) = (services.GetRequiredService<IMeshState>(), services.GetRequiredService<StoreConnection>());
        if (database.FindResetRefusal(store.Provider) is { } refusal)
        {
            throw new InvalidOperationException($"Cannot reset Mesh in what may be a development database: {refusal}.");
        }

        var limit = timeout ?? DefaultTimeout;
        if (resetDatabase is not null && store is { IsOpen: false, DatabaseFoundMissing.IsCompleted: true })
        {
            var function = new ResetFunction(resetDatabase);
            await CreateDatabaseAsync(function, limit).ConfigureAwait(false);
            resetDatabase = function.HasUsedOutbox ? resetDatabase : null;
        }

        if (!state.Readiness.IsReady || store.Sharing.Status.MustWait)
        {
            await TestDeadline.RunAsync(
                limit,
                deadline => ReadyStart.WaitAsync(state, store, services.GetRequiredService<StoreHealth>(), deadline.Token),
                _ => $"Failed to reset Mesh within {limit}: {store.WaitReason ?? "the node is not ready"}.")
                .ConfigureAwait(false);
        }

        await ClusterReset.RunAsync([services], resetDatabase, limit).ConfigureAwait(false);
    }

    /// <summary>
    /// Waits until no message, event, reminder or workflow step is running or due, including the work that such work causes. The method
    /// does not wait for work that is paused or due later, such as a sleeping workflow or the retry of a failed message.
    /// </summary>
    /// <param name="services">The factory's <c>Services</c>.</param>
    /// <param name="timeout">The maximum real time. The default is 30 seconds.</param>
    /// <exception cref="InvalidOperationException">The node does not belong to a <c>WebApplicationFactory</c>.</exception>
    /// <exception cref="TimeoutException">Work is still running. The message names the service.</exception>
    public static Task WaitForMeshIdleAsync(this IServiceProvider services, TimeSpan? timeout = null)
    {
        GetTestDatabase(services, "wait until Mesh is idle");
        return IdleWait.RunAsync([services], timeout ?? DefaultTimeout);
    }

    /// <summary>
    /// Returns the background work that is <see cref="BackgroundState.Failed"/> or <see cref="BackgroundState.Retrying"/>,
    /// with its errors. The method does not wait for running work, so wait until Mesh is idle first.
    /// </summary>
    /// <param name="services">The factory's <c>Services</c>.</param>
    /// <exception cref="InvalidOperationException">The node does not belong to a <c>WebApplicationFactory</c>.</exception>
    public static Task<IReadOnlyList<BackgroundItem>> GetFailedMeshWorkAsync(this IServiceProvider services)
    {
        GetTestDatabase(services, "list failed work");
        return FailedWork.ListAsync([services]);
    }

    /// <summary>Lets the test create a missing database. A function that sends must run again, when the node has opened its store.</summary>
    private static async Task CreateDatabaseAsync(ResetFunction function, TimeSpan limit)
    {
        try
        {
            await TestDeadline.RunAsync(
                limit,
                deadline => function.RunAsync().WaitAsync(deadline.Token),
                _ => $"Failed to reset Mesh within {limit}: still waiting for the function resetDatabase, which must not call services.")
                .ConfigureAwait(false);
        }
        catch (MeshException exception) when (function.HasUsedOutbox && exception.Reason == Reason.StoreUnavailable)
        {
            // The node has not noticed the new database yet.
        }
    }

    private static TestDatabase GetTestDatabase(IServiceProvider services, string operation)
    {
        ArgumentNullException.ThrowIfNull(services);
        var database = services.GetService<MeshRuntime>() is null ? null : services.GetService<TestDatabase>();
        return database ?? throw new InvalidOperationException(
            $"Cannot {operation}, because these services have no node of a WebApplicationFactory. The application must call AddMesh on "
            + "its host builder. With a MeshTestCluster, use the methods of the cluster.");
    }
}
