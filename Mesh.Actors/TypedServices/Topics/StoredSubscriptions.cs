using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Identity;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>The services that take events by their contracts, as the state of one key: <c>{"byContract":["orders/billing"]}</c>.</summary>
internal static class StoredSubscriptions
{
    private const string Member = "byContract";

    /// <summary>No node serves it, since it is no key of a topic. Whoever changes it claims it first.</summary>
    public static DurableKey Key { get; } = new(TopicKey.Service, "subscribers");

    /// <summary>Changes what is stored, and returns that. Nothing is written if the change leaves it as it is.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public static async Task<ImmutableHashSet<Subscription>> ChangeAsync(
        StateStore store, Func<ImmutableHashSet<Subscription>, ImmutableHashSet<Subscription>> change, CancellationToken giveUp)
    {
        while (true)
        {
            var stored = Read((await store.ReadAsync(Key, giveUp).ConfigureAwait(false)).State);
            if (change(stored).SetEquals(stored))
            {
                return stored;
            }

            var claimed = await store.ClaimAsync(Key, giveUp).ConfigureAwait(false);
            var changed = change(Read(claimed.Stored.State));
            var commit = new KeyCommit { Before = new(Key, claimed.Claim, claimed.Stored.Version), State = Write(changed) };
            var result = await store.CommitAsync(commit, giveUp).ConfigureAwait(false);
            if (result.Outcome != CommitOutcome.ClaimLost) // otherwise another node changes it at this moment
            {
                return result.Outcome == CommitOutcome.Committed
                    ? changed
                    : throw new StoreUnavailableException(result.Detail ?? $"{Key} could not be stored.");
            }
        }
    }

    /// <summary>What is no subscription is left out: people can edit stored state, and nodes store their own again.</summary>
    private static ImmutableHashSet<Subscription> Read(byte[]? json) =>
        json is not null && JsonNode.Parse(json) is JsonObject stored && stored[Member] is JsonArray entries
            ?
            [
                .. entries.Where(entry => entry?.GetValueKind() == JsonValueKind.String)
                    .Select(entry => entry!.GetValue<string>().Split('/'))
                    .Where(parts => parts.Length == 2 && parts.All(NameRules.IsService))
                    .Select(parts => new Subscription(parts[0], parts[1])),
            ]
            : [];

    private static byte[] Write(ImmutableHashSet<Subscription> all) => Encoding.UTF8.GetBytes(new JsonObject
    {
        [Member] = new JsonArray([.. all.Select(one => $"{one.Topic}/{one.Service}").Order(StringComparer.Ordinal).Select(one => (JsonNode)one)]),
    }.ToJsonString());
}
