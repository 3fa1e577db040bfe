using System.Collections.Concurrent;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>Has the owners of keys load them again, after something else than a request has changed them in the store.</summary>
internal static class KeyRefresh
{
    private const int AtOnce = 64;

    private static readonly RequestOptions Options = new() { Idempotent = true, IsForOwner = true, Deadline = TimeSpan.FromSeconds(20) };

    /// <summary>After so many that don't answer the others are not asked.</summary>
    private const int MostFailures = 100;

    /// <summary>Completes when the owners have done it, or can't.</summary>
    /// <returns>The keys whose owner did not say so, and why.</returns>
    public static async Task<IReadOnlyCollection<(DurableKey Key, string Why)>> RunAsync(MeshClient client, IReadOnlyCollection<DurableKey> keys)
    {
        var stale = new ConcurrentQueue<(DurableKey, string)>();
        await Parallel.ForEachAsync(keys, new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, async (key, _) =>
        {
            if (stale.Count >= MostFailures)
            {
                stale.Enqueue((key, "the owner was not asked, because too many other keys had failed."));
                return;
            }

            var result = await client.SendAsync(key.Service, key.Key, KeyCalls.Refresh, Options, CancellationToken.None);
            var reply = TypedReply.From(result);
            if (!reply.IsReplied && result.Reason != Reason.UnknownService) // what nobody offers is in nobody's memory
            {
                stale.Enqueue((key, reply.Text ?? ""));
            }
        });
        return stale;
    }
}
