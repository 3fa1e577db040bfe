using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>
/// Reads stored state for the dashboard. The results are text of bounded size, and contain no types of the store, which the gateway cannot
/// see. The caller must authorize and audit each read. Thread-safe.
/// </summary>
/// <param name="services">The node's services. They are resolved at the first read, because resolving them starts the node.</param>
/// <exception cref="MeshException">From every method that reads: the input is invalid, or the store refused or did not answer.</exception>
internal sealed class StateBrowser(IServiceProvider services)
{
    /// <summary>The maximum number of keys, entries or messages in a result.</summary>
    public const int PageSize = 50;

    /// <summary>The error code for a node that has no open store.</summary>
    public const string NoStore = "no-store";

    /// <summary>The error code for a store that did not answer.</summary>
    public const string StoreUnavailable = "store-unavailable";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the services whose state a member of the cluster stores.</summary>
    public static ImmutableArray<string> GetStoredServices(MeshView view) =>
        [.. view.Members.SelectMany(member => member.StoredServices).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Throws if this node has no open store.</summary>
    public void RequireStore() => GetStore();

    /// <summary>Returns the members that a query on this node can use. A service that this node does not offer has none.</summary>
    public Task<ImmutableArray<IndexSummary>> ListIndexesAsync(string service, CancellationToken cancellationToken) =>
        ReadAsync<ImmutableArray<IndexSummary>>(
            async (store, deadline) =>
            {
                var members = services.GetRequiredService<QueryDispatcher>().Find(service)?.Queries?.Indexes.Queryable.ToArray() ?? [];
                var statuses = members.Length == 0 ? [] : await store.Indexes.Tables.ListAsync(service).WaitAsync(deadline);
                return [.. members.Select(member => IndexSummary.Create(member, statuses))];
            },
            cancellationToken);

    /// <summary>Returns a page of keys; see <see cref="OperatorQueries.RunAsync"/>.</summary>
    public Task<KeyList> ListKeysAsync(string service, QueryDocument query, string? conditions, CancellationToken cancellationToken) =>
        ReadAsync(
            async (_, deadline) =>
            {
                var queries = services.GetRequiredService<OperatorQueries>();
                var page = await queries.RunAsync(service, query with { Limit = PageSize }, conditions, deadline);
                return new KeyList(
                    [.. page.GetProperty("items").EnumerateArray().Select(ToPreview)], page.GetProperty("continuationToken").GetString());
            },
            cancellationToken);

    /// <summary>Returns what is stored for a key; null if nothing is.</summary>
    public Task<KeyDetails?> ReadKeyAsync(string service, string key, CancellationToken cancellationToken) => ReadAsync(
        async (store, deadline) =>
        {
            var view = await StoredKeyView.ReadAsync(store, CreateKey(service, key), PageSize, deadline);
            return view is null ? null : KeyDetails.Create(view);
        },
        cancellationToken);

    /// <summary>Returns a page of one of the collections that <see cref="ReadKeyAsync"/> has listed.</summary>
    public Task<EntryList> ListEntriesAsync(
        string service, string key, string collection, EntryCursor cursor, CancellationToken cancellationToken) => ReadAsync(
        async (store, deadline) =>
        {
            if (cursor.Entry is not null && EntryKeys.Validate(cursor.Entry) is { } error)
            {
                throw BoundQuery.Invalid($"The position in the collection is not the key of an entry: {error}.");
            }

            var readsDown = cursor.IsDescending != cursor.IsBackward;
            var range = cursor.Entry is null ? TextRange.All : TextRange.All.Skip(cursor.Entry, readsDown);
            var read = new EntryRead(CreateKey(service, key), collection, range, readsDown, PageSize + 1);
            var page = await store.Collections.ReadAsync(read, deadline);
            var entries = page.Entries.Take(PageSize).Select(entry => new KeyPreview(entry.Key, Excerpts.FromValue(entry.Value)));
            var hasPassedEntries = cursor.Entry is not null;
            return cursor.IsBackward
                ? new EntryList([.. entries.Reverse()], HasPrevious: page.MayHaveMore, HasNext: hasPassedEntries)
                : new EntryList([.. entries], HasPrevious: hasPassedEntries, HasNext: page.MayHaveMore);
        },
        cancellationToken);

    private static KeyPreview ToPreview(JsonElement item) =>
        new(item.GetProperty("key").GetString()!, Excerpts.FromState(JsonMarshal.GetRawUtf8Value(item.GetProperty("state"))));

    private static DurableKey CreateKey(string service, string key)
    {
        if (!NameSyntax.IsValid(service))
        {
            throw BoundQuery.Invalid($"The service name is invalid. It must be {NameSyntax.Description}.");
        }

        var result = new DurableKey(service, key);
        return result.Validate() is { } error ? throw BoundQuery.Invalid(error) : result;
    }

    private StateStore GetStore() => services.GetService<StoreConnection>() is { IsOpen: true, Store: { HasArchive: true } store }
        ? store
        : throw MeshException.Refused(NoStore, StoreAccess.DescribeMissingStore(services, "open the dashboard of"));

    private async Task<T> ReadAsync<T>(Func<StateStore, CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        var store = GetStore();
        var node = services.GetRequiredService<NodeContext>();
        using var deadline = new StoreDeadline(node.RequestClock, Timeout, cancellationToken);
        try
        {
            return await read(store, deadline.OrStopped);
        }
        catch (Exception exception) when (exception is DatabaseException or StoreUnavailableException or StoreRefusedException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw MeshException.Refused(StoreUnavailable, $"Cannot read from the store of {node.Name}: {exception.Message}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw MeshException.Refused(
                StoreUnavailable, $"Cannot read from the store of {node.Name}: it did not answer within {Timeout.TotalSeconds} seconds.");
        }
    }
}
