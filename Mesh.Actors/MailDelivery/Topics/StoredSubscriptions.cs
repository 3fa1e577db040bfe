using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Broadcasting;
using Mesh.Identity;
using Mesh.Storage;

namespace Mesh.MailDelivery;

/// <summary>Which services take events, as the state of one key: <c>{"byContract":["orders/billing"],"retired":[]}</c>.</summary>
/// <remarks>Subscriptions to all keys are in <c>"allKeys":["orders/sales/total"]</c>, which release 1.2 ignores.</remarks>
/// <param name="ByContract">Those whose keys get events without subscribing: of the same key, or of all keys.</param>
/// <param name="Retired">Those that an operator has unsubscribed: their keys get nothing, whatever they have asked for.</param>
internal sealed record StoredSubscriptions(ImmutableHashSet<Subscription> ByContract, ImmutableHashSet<Subscription> Retired)
{
    public static StoredSubscriptions None { get; } = new([], []);

    /// <summary>No node serves it, since it is no key of a topic. A node that changes it claims it first.</summary>
    private static DurableKey Key { get; } = new(TopicKey.Service, "subscribers");

    /// <summary>Changes what is stored, and returns that. Nothing is written if the change leaves it as it is.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public static async Task<StoredSubscriptions> ChangeAsync(
        StateStore store, Func<StoredSubscriptions, StoredSubscriptions> change, CancellationToken giveUp)
    {
        while (true)
        {
            var stored = Read((await store.ReadAsync(Key, giveUp).ConfigureAwait(false)).State);
            if (change(stored).ToJson().SequenceEqual(stored.ToJson()))
            {
                return stored;
            }

            var claimed = await store.ClaimAsync(Key, giveUp).ConfigureAwait(false);
            var changed = change(Read(claimed.Stored.State));
            var commit = new KeyCommit { Before = new(Key, claimed.Claim, claimed.Stored.Version), State = changed.ToJson() };
            var result = await store.CommitAsync(commit, giveUp).ConfigureAwait(false);
            if (result.Outcome != CommitOutcome.ClaimLost) // otherwise another node changes it at this moment
            {
                return result.Outcome == CommitOutcome.Committed
                    ? changed
                    : throw new StoreUnavailableException(result.Detail ?? $"Failed to store the subscriptions ({Key}).");
            }
        }
    }

    /// <summary>Adds the subscriptions of a node that runs.</summary>
    public StoredSubscriptions With(ImmutableArray<Subscription> own) => new(
        ByContract.Union(own.Where(one => !one.ByRequest)), Retired.Except(own.Select(one => one with { ByRequest = false })));

    /// <summary>Ends all subscriptions of a service to a topic.</summary>
    public StoredSubscriptions Retire(Subscription gone) =>
        new(ByContract.Except(ByContract.Where(one => one with { AllKeysTo = null } == gone)), Retired.Add(gone));

    private static StoredSubscriptions Read(byte[]? json) => json is not null && JsonNode.Parse(json) is JsonObject stored
        ? new(SetOf(stored["byContract"], length: 2).Union(SetOf(stored["allKeys"], length: 3)), SetOf(stored["retired"], length: 2))
        : None;

    /// <summary>What is no subscription is left out: people can edit stored state, and nodes store their own again.</summary>
    private static ImmutableHashSet<Subscription> SetOf(JsonNode? entries, int length) =>
    [
        .. (entries as JsonArray ?? []).Where(entry => entry?.GetValueKind() == JsonValueKind.String)
            .Select(entry => entry!.GetValue<string>().Split('/'))
            .Where(parts => parts.Length == length && parts.All(NameRules.IsService))
            .Select(parts => new Subscription(parts[0], parts[1], AllKeysTo: parts.ElementAtOrDefault(2))),
    ];

    private static JsonArray ArrayOf(IEnumerable<Subscription> all) => new(
    [
        .. all.Select(one => $"{one.Topic}/{one.Service}{(one.AllKeysTo is null ? "" : $"/{one.AllKeysTo}")}")
            .Order(StringComparer.Ordinal).Select(one => (JsonNode)one),
    ]);

    private byte[] ToJson()
    {
        var json = new JsonObject { ["byContract"] = ArrayOf(ByContract.Where(one => one.AllKeysTo is null)), ["retired"] = ArrayOf(Retired) };
        if (ArrayOf(ByContract.Where(one => one.AllKeysTo is not null)) is { Count: > 0 } allKeys)
        {
            json["allKeys"] = allKeys;
        }

        return Encoding.UTF8.GetBytes(json.ToJsonString());
    }
}
