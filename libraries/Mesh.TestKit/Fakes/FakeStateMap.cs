using System.Text.Json;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.TypedServices;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh;

/// <summary>A fake <see cref="IStateMap{TKey, TValue}"/> for unit tests that create a service with <c>new</c>.</summary>
/// <remarks>
/// The fake serializes and orders entries as a node does. It does not roll back changes when a method throws, does not limit the writes of
/// a request, and is not cleared by <see cref="FakeState{T}.Clear"/>. To test those, use a <see cref="MeshTestCluster"/>.
/// </remarks>
/// <typeparam name="TKey">The type of the keys.</typeparam>
/// <typeparam name="TValue">The type of the values.</typeparam>
public sealed class FakeStateMap<TKey, TValue> : IStateMap<TKey, TValue>
    where TKey : notnull
    where TValue : notnull
{
    private const string Name = "fake";

    private readonly ValueJson<TValue> _json;
    private readonly EntryKeyCheck _check = new(new(Name, TimeProvider.System, NullLogger.Instance));
    private CollectionChanges _entries = CollectionChanges.AllCleared;

    /// <summary>Creates an empty collection.</summary>
    /// <exception cref="ArgumentException">A node would refuse the type of the keys or of the values.</exception>
    public FakeStateMap()
        : this(ContractJson.Options)
    {
    }

    /// <summary>Creates an empty collection for values that need custom JSON options.</summary>
    /// <param name="configureJson">The delegate that your application passes to <see cref="MeshBuilder.ConfigureJson"/>.</param>
    /// <exception cref="ArgumentException">A node would refuse the type of the keys or of the values.</exception>
    public FakeStateMap(Action<JsonSerializerOptions> configureJson)
        : this(ContractJson.With(configureJson))
    {
    }

    private FakeStateMap(JsonSerializerOptions json)
    {
        if (!EntryKeys.Supports(typeof(TKey)))
        {
            throw new ArgumentException($"The keys of a collection must be {EntryKeys.SupportedTypes}.");
        }

        if (new JsonTypeCheck(json).ValidateStored(typeof(TValue), "an entry").ToArray() is { Length: > 0 } errors)
        {
            throw new ArgumentException(string.Join(Environment.NewLine, errors));
        }

        _json = new(json, isStored: true);
    }

    /// <summary>A copy of all entries, in the order of their keys.</summary>
    public IReadOnlyList<KeyValuePair<TKey, TValue>> Items => [.. Entries().ToBlockingEnumerable()];

    /// <inheritdoc/>
    public ValueTask<TValue?> GetAsync(TKey key, CancellationToken cancellationToken = default) => Begin().Map.GetAsync(key, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<bool> ContainsKeyAsync(TKey key, CancellationToken cancellationToken = default) => Begin().Map.ContainsKeyAsync(key, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<long> CountAsync(CancellationToken cancellationToken = default) => Begin().Map.CountAsync(cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<KeyValuePair<TKey, TValue>> Entries(
        KeyRange<TKey> range = default, bool descending = false, int? limit = null, CancellationToken cancellationToken = default) =>
        Begin().Map.Entries(range, descending, limit, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<TValue> Values(
        KeyRange<TKey> range = default, bool descending = false, int? limit = null, CancellationToken cancellationToken = default) =>
        Entries(range, descending, limit, cancellationToken).Select(entry => entry.Value);

    /// <inheritdoc/>
    public void Set(TKey key, TValue value) => Change(map => map.Set(key, value));

    /// <inheritdoc/>
    public void Remove(TKey key) => Change(map => map.Remove(key));

    /// <inheritdoc/>
    public void Clear() => Change(map => map.Clear());

    private (RequestCollections Collections, StateMap<TKey, TValue> Map) Begin()
    {
        var collections = new RequestCollections(new(isReadOnly: false), NoEntries.Instance, _entries) { Check = _check };
        return (collections, new(collections, Name, _json));
    }

    private void Change(Action<StateMap<TKey, TValue>> change)
    {
        var (collections, map) = Begin();
        change(map);
        _entries = collections.Changes;
    }

    private sealed class NoEntries : ICommittedEntries
    {
        public static NoEntries Instance { get; } = new();

        public void FollowCommits()
        {
        }

        public void ThrowIfFailed()
        {
        }

        public Task<EntryPage> ReadAsync(string collection, TextRange range, bool isDescending, int limit, CancellationToken cancellationToken) =>
            Task.FromResult(new EntryPage(default, [], MayHaveMore: false));

        public Task<long> CountAsync(string collection, IReadOnlyList<string> excluded, CancellationToken cancellationToken) => Task.FromResult(0L);
    }
}
