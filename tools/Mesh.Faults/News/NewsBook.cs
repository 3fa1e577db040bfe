using System.Collections.Concurrent;
using System.Collections.Immutable;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.News;

/// <summary>Subscribes keys, publishes events, and keeps what callers were told. Thread-safe.</summary>
internal sealed class NewsBook(RepeatingCaller caller)
{
    private const int AtATime = 32;
    private const int RefusesEvery = 8;
    private const int GivesUpEvery = 4;

    private static readonly ImmutableArray<string> Channels = ["home", "abroad", "sports"];
    private static readonly ImmutableArray<string> Newsrooms = [.. Enumerable.Range(0, 6).Select(number => $"newsroom-{number}")];

    private readonly ConcurrentQueue<Publication> _publications = [];
    private volatile CallResult? _lastAnswer;

    /// <summary>The keys that subscribe by request, each to all keys of the topic.</summary>
    internal static ImmutableArray<string> Readers { get; } = [.. Enumerable.Range(0, 1_000).Select(number => $"reader-{number}")];

    /// <summary>All calls that publish, as far as they have ended.</summary>
    internal IReadOnlyCollection<Publication> Publications => _publications;

    /// <summary>Subscribes all readers.</summary>
    /// <exception cref="InvalidOperationException">One does not answer.</exception>
    internal Task SubscribeAsync() => CallAllAsync(
        Channels.SelectMany(_ => Readers, (channel, key) =>
            new Call(NewsReader.ByRequest, key, "follow", new { channel }) { Id = $"follow-{channel}-{key}" }));

    /// <summary>Lets any publisher publish one or two events. Some calls are refused afterwards, and some callers don't wait.</summary>
    internal async Task PublishAsync(Random random, string call)
    {
        var (newsroom, channel) = (Newsrooms[random.Next(Newsrooms.Length)], Channels[random.Next(Channels.Length)]);
        var (count, refuses) = (random.Next(1, 3), random.Next(RefusesEvery) == 0);
        var answer = await caller.CallAsync(new("newsroom", newsroom, "publish", new { channel, count, call, refuses })
        {
            Id = $"publish-{call}",
            Turn = random.Next(),
            GiveUpAfter = random.Next(GivesUpEvery) == 0 ? random.NextDouble() * (_lastAnswer?.Took ?? TimeSpan.Zero) : null,
        }).ConfigureAwait(false);
        _lastAnswer = answer.IsReplied ? answer : _lastAnswer; // who gives up does so while a call is likely to be under way
        long? last = answer.IsReplied ? answer.Read<long>() : refuses || answer.Code is not null ? 0 : null;
        _publications.Enqueue(new(call, channel, count, last));
    }

    /// <summary>Completes when no call can publish any more.</summary>
    /// <exception cref="InvalidOperationException">A publisher does not answer.</exception>
    internal Task CloseAsync() =>
        CallAllAsync(Newsrooms.Select(key => new Call("newsroom", key, "close", new { }) { Id = $"close-{key}" }));

    private Task CallAllAsync(IEnumerable<Call> calls) => Parallel.ForEachAsync(
        calls.Select((call, turn) => call with { Turn = turn }),
        new ParallelOptions { MaxDegreeOfParallelism = AtATime },
        async (call, _) =>
        {
            if (await caller.CallAsync(call).ConfigureAwait(false) is { IsReplied: false } answer)
            {
                var why = answer.Code ?? string.Join(", ", caller.Unwanted.Keys);
                throw new InvalidOperationException($"{call.Path} has no result: {why}");
            }
        });
}
