using System.Buffers;
using System.Reflection;
using System.Text.Json;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Runs the queries of one stored service against the store, without filters. Thread-safe.</summary>
internal sealed class ServiceQueries(
    string service,
    StateIndexes indexes,
    NodeContext node,
    KeySettings settings,
    StoreConnection connection,
    IStateAuthority authority,
    ActiveIndexes activeIndexes)
{
    private const int MaxPageBytes = 512 * 1024;

    /// <summary>A query lets the builder take this many steps, which complete the index of a small service or a short backlog.</summary>
    private const int MaxBuildSteps = 4;

    /// <summary>
    /// The number of keys that are sampled to determine whether the stored values of a <see cref="DateTime"/> are local times.
    /// </summary>
    private const int KindSampleKeys = 50;

    public string Service => service;

    private readonly string? _hiddenMember = indexes.State.GetCustomAttribute<HiddenFromQueriesAttribute>()?.Member;

    public StateIndexes Indexes => indexes;

    public IndexBuilder Builder { get; } = new(service, indexes, activeIndexes, connection, node.RequestClock, node.ThrottledLog);

    /// <summary>Returns a page or a count as JSON.</summary>
    /// <param name="document">The query.</param>
    /// <param name="cancellationToken">Cancels the query.</param>
    /// <param name="includesUnreadable">Whether a page may have unreadable state. Operators need such state to repair it.</param>
    /// <exception cref="MeshException">The query is refused.</exception>
    /// <exception cref="StoreUnavailableException">The store did not answer in time.</exception>
    public async Task<byte[]> RunAsync(QueryDocument document, CancellationToken cancellationToken, bool includesUnreadable = false)
    {
        var query = new BoundQuery(service, indexes, document);
        if (connection.Store.CollectionTablesError is { } error)
        {
            throw MeshException.Refused("not-queryable", $"Cannot query '{service}', because {error}.");
        }

        // The statement checks again that the indexes are complete, so the ids can come from an earlier listing.
        var statuses = Builder.Statuses;
        for (var step = 0; step <= MaxBuildSteps; step++)
        {
            if (await TryRunAsync(query, document.Count, includesUnreadable, statuses, cancellationToken).ConfigureAwait(false)
                is { } result)
            {
                return result;
            }

            if (step < MaxBuildSteps)
            {
                await Builder.StepAsync().WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                statuses = await connection.Store.Indexes.ListAsync(service, cancellationToken).ConfigureAwait(false);
            }
        }

        var incomplete = query.Members.FirstOrDefault(member => Find(statuses, member) is not { IsComplete: true }) ?? query.Members.First();
        throw MeshException.Refused(
            "index-not-ready",
            $"The index on '{incomplete.Name}' of '{service}' is not complete, so the query could miss keys. It is being built, or nodes of a "
            + "version without the index are still writing. Retry later. \"pbm state indexes\" shows the progress.");
    }

    /// <summary>Returns the registered index of a member, which may be incomplete; null if there is none yet.</summary>
    public IndexStatus? FindIndex(IndexedMember member) => Find(Builder.Statuses, member);

    private static byte[] Write(Action<Utf8JsonWriter> writeMembers)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = ContractJson.Options.Encoder }))
        {
            json.WriteStartObject();
            writeMembers(json);
            json.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    private IndexStatus? Find(IReadOnlyList<IndexStatus> statuses, IndexedMember member) =>
        activeIndexes.Find(service, member, statuses);

    private void WritePage(Utf8JsonWriter json, BoundQuery query, KeyPage page)
    {
        json.WriteStartArray("items");
        foreach (var key in page.Keys)
        {
            json.WriteStartObject();
            json.WriteString("key", key.Position.Key);
            json.WritePropertyName("state");
            json.WriteRawValue(_hiddenMember is null ? key.State : WithoutHiddenMember(key.State), skipInputValidation: true);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        var token = page.HasMore ? query.CreateToken(page.Keys[^1].Position) : null;
        json.WriteString("continuationToken", token);
    }

    private void ThrowIfUnreadable(BoundQuery query, KeyPage page)
    {
        var usesView = query.Members.Any(member => member.IsOfView);
        foreach (var key in page.Keys)
        {
            if (indexes.FindRename(key.State, usesView) is { } rename)
            {
                throw MeshException.Refused("state-unreadable", $"Cannot read the state of key '{key.Position.Key}' in a query: {rename}");
            }
        }
    }

    private byte[] WithoutHiddenMember(byte[] state) => Write(json =>
    {
        using var document = JsonDocument.Parse(state, new() { MaxDepth = int.MaxValue });
        foreach (var member in document.RootElement.EnumerateObject().Where(member => !member.NameEquals(_hiddenMember)))
        {
            member.WriteTo(json);
        }
    });

    /// <summary>Runs a query once. Returns null if an index is not complete.</summary>
    private async Task<byte[]?> TryRunAsync(
        BoundQuery query, bool isCount, bool includesUnreadable, IReadOnlyList<IndexStatus> statuses, CancellationToken cancellationToken)
    {
        KeyQuery? keys;
        try
        {
            keys = await PrepareAsync(query, statuses, cancellationToken).ConfigureAwait(false);
            if (keys is null)
            {
                return null;
            }

            return await authority.QueryAsync(ReadAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (StoreRefusedException exception)
        {
            throw MeshException.Refused(
                "query-too-slow", $"The query of '{service}' failed: {exception.Message}. Add a key prefix or a narrower condition.");
        }

        async Task<byte[]?> ReadAsync()
        {
            if (isCount)
            {
                var count = await connection.Store.Indexes.CountAsync(keys, cancellationToken).ConfigureAwait(false);
                return count is null ? null : Write(json => json.WriteNumber("count", count.Value));
            }

            var maxBytes = Math.Min(MaxPageBytes, settings.MaxPayloadBytes / 2);
            var page = await connection.Store.Indexes.QueryAsync(keys, query.Limit, maxBytes, cancellationToken).ConfigureAwait(false);
            if (page is not null && !includesUnreadable)
            {
                ThrowIfUnreadable(query, page);
            }

            return page is null ? null : Write(json => WritePage(json, query, page));
        }
    }

    /// <summary>Returns the query for the store; null if one of its indexes is not ready.</summary>
    private async Task<KeyQuery?> PrepareAsync(BoundQuery query, IReadOnlyList<IndexStatus> statuses, CancellationToken cancellationToken)
    {
        var ids = new Dictionary<IndexedMember, long>();
        foreach (var member in query.Members)
        {
            if (Find(statuses, member) is not { } index
                || !await Builder.EnumCheck.RunAsync(member, index, ReadAsync).ConfigureAwait(false))
            {
                return null;
            }

            ids[member] = index.Id;
        }

        var onLocalTimes = new List<BoundCondition>();
        foreach (var condition in query.Conditions.Where(condition => condition.LocalTime is not null))
        {
            var id = ids[condition.Member];
            var ambiguous = new KeyQuery(service, query.Keys, [condition.LocalTime!.Ambiguous with { Index = id }]) { SortIndex = id };
            if (await ReadAsync(ambiguous, KindSampleKeys, MaxPageBytes).ConfigureAwait(false) is not { } sample)
            {
                return null;
            }

            if (HasLocalTimes(condition.Member, sample))
            {
                onLocalTimes.Add(condition);
            }
        }

        return query.ToKeyQuery(member => ids[member], onLocalTimes);

        Task<KeyPage?> ReadAsync(KeyQuery keys, int limit, int maxBytes) =>
            connection.Store.Indexes.QueryAsync(keys, limit, maxBytes, cancellationToken);
    }

    /// <exception cref="MeshException">Some of the values are local times, and others are not.</exception>
    private bool HasLocalTimes(IndexedMember member, KeyPage sample)
    {
        var areLocal = sample.Keys.Select(IsLocal).OfType<bool>().Distinct().ToArray();
        if (areLocal.Length > 1)
        {
            throw BoundQuery.Invalid(
                $"Cannot compare '{member.Name}' of '{service}', because some stored DateTime values are local times and others are not. "
                + "Index a computed property that converts the value to UTC, or use DateTimeOffset.");
        }

        return areLocal is [true];

        bool? IsLocal(FoundKey key)
        {
            try
            {
                return member.Read(indexes.ReadState(key.State, member)) is DateTime { Kind: DateTimeKind.Local };
            }
            catch (Exception exception) when (!LackOfMemory.Caused(exception)) // constructors and getters may throw anything
            {
                return null;
            }
        }
    }
}
