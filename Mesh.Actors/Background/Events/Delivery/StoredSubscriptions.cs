using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Identity;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>The subscriptions of services, stored as the state of one key: <c>{"byContract":["orders/billing"],"retired":[]}</c>.</summary>
/// <remarks>Subscriptions to all keys are in <c>"allKeys":["orders/sales/total"]</c>.</remarks>
/// <param name="ByContract">
/// The subscriptions whose keys get events without subscribing: the events of the same key, or of all keys.
/// </param>
/// <param name="Retired">
/// The subscriptions that an operator has ended. The service's keys get no events of the topic, even if they have subscribed.
/// </param>
internal sealed record StoredSubscriptions(ImmutableHashSet<Subscription> ByContract, ImmutableHashSet<Subscription> Retired)
{
    public static StoredSubscriptions None { get; } = new([], []);

    /// <summary>The topics and services whose keys have subscribed, and have got events while no node had the method: <c>"waiting"</c>.</summary>
    public ImmutableHashSet<Subscription> Waiting { get; init; } = [];

    /// <summary>
    /// The key that stores the subscriptions. No node serves this key, because it is not a topic's key. A node claims the key before
    /// changing it.
    /// </summary>
    private static DurableKey Key { get; } = new(TopicKey.Service, "subscribers");

    /// <summary>Changes the stored subscriptions, and returns the result. Writes nothing if the change has no effect.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public static async Task<StoredSubscriptions> ChangeAsync(
        StateStore store, Func<StoredSubscriptions, StoredSubscriptions> change, CancellationToken cancellationToken)
    {
        while (true)
        {
            var stored = Read((await store.ReadAsync(Key, cancellationToken).ConfigureAwait(false)).State);
            if (change(stored).ToJson().SequenceEqual(stored.ToJson()))
            {
                return stored;
            }

            var claimed = await store.ClaimAsync(Key, cancellationToken).ConfigureAwait(false);
            var changed = change(Read(claimed.Stored.State));
            var commit = new KeyCommit { Before = new(Key, claimed.Claim, claimed.Stored.Version), State = changed.ToJson() };
            var result = await store.CommitAsync(commit, cancellationToken).ConfigureAwait(false);
            if (result.Outcome != CommitOutcome.ClaimLost) // otherwise another node is changing the key concurrently
            {
                return result.Outcome == CommitOutcome.Committed
                    ? changed
                    : throw new StoreUnavailableException(result.Detail ?? $"Failed to store the subscriptions ({Key}).");
            }
        }
    }

    /// <summary>Adds the subscriptions of a running node.</summary>
    public StoredSubscriptions With(ImmutableArray<Subscription> ownSubscriptions) => this with
    {
        ByContract = ByContract.Union(ownSubscriptions.Where(entry => !entry.ByRequest)),
        Retired = Retired.Except(ownSubscriptions.Select(entry => entry.ToMethod())),
    };

    /// <summary>Ends all subscriptions of a service to a topic.</summary>
    public StoredSubscriptions Retire(Subscription retired) =>
        new(ByContract.Except(ByContract.Where(entry => entry.ToMethod() == retired)), Retired.Add(retired)) { Waiting = Waiting.Remove(retired) };

    private static StoredSubscriptions Read(byte[]? json)
    {
        if (json is null || JsonNode.Parse(json) is not JsonObject stored)
        {
            return None;
        }

        var byContract = ParseSet(stored["byContract"], length: 2).Union(ParseSet(stored["allKeys"], length: 3));
        return new(byContract, ParseSet(stored["retired"], length: 2)) { Waiting = ParseSet(stored["waiting"], length: 2) };
    }

    /// <summary>
    /// Parses subscriptions, and skips invalid entries: operators can edit stored state, and nodes store their own subscriptions again.
    /// </summary>
    private static ImmutableHashSet<Subscription> ParseSet(JsonNode? entries, int length) =>
    [
        .. (entries as JsonArray ?? []).Where(entry => entry?.GetValueKind() == JsonValueKind.String)
            .Select(entry => entry!.GetValue<string>().Split('/'))
            .Where(parts => parts.Length == length && parts.All(NameRules.IsService))
            .Select(parts => new Subscription(parts[0], parts[1], AllKeysTo: parts.ElementAtOrDefault(2))),
    ];

    private static JsonArray ToJsonArray(IEnumerable<Subscription> subscriptions) => new(
    [
        .. subscriptions.Select(entry => $"{entry.Topic}/{entry.Service}{(entry.AllKeysTo is null ? "" : $"/{entry.AllKeysTo}")}")
            .Order(StringComparer.Ordinal).Select(text => (JsonNode)text),
    ]);

    private byte[] ToJson()
    {
        var json = new JsonObject
        {
            ["byContract"] = ToJsonArray(ByContract.Where(entry => entry.AllKeysTo is null)),
            ["retired"] = ToJsonArray(Retired),
        };
        if (ToJsonArray(ByContract.Where(entry => entry.AllKeysTo is not null)) is { Count: > 0 } allKeys)
        {
            json["allKeys"] = allKeys;
        }

        if (!Waiting.IsEmpty)
        {
            json["waiting"] = ToJsonArray(Waiting);
        }

        return Encoding.UTF8.GetBytes(json.ToJsonString());
    }
}
