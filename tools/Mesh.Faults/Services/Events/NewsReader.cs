using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;

namespace Mesh.Faults.Services;

/// <summary>The contract of a key that subscribes by request.</summary>
[MeshService(NewsReader.ByRequest)]
internal interface INewsReader
{
    ValueTask Follow(string channel);

    [On<NewsItem>(ByRequest = true)]
    ValueTask Read(MeshEvent<NewsItem> item);
}

/// <summary>The contract of a key that gets the events of the topic's key of its own name.</summary>
[MeshService(NewsReader.ByContract)]
internal interface INewsCounter
{
    [On<NewsItem>]
    ValueTask Read(MeshEvent<NewsItem> item);
}

/// <summary>A subscriber.</summary>
internal sealed record NewsReader
{
    internal const string ByRequest = "news-reader";
    internal const string ByContract = "news-counter";

    /// <summary>What it has got, by the topic's key.</summary>
    public ImmutableDictionary<string, NewsIntake> Channels { get; init; } = ImmutableDictionary<string, NewsIntake>.Empty;

    internal NewsReader With(MeshEvent<NewsItem> item) =>
        new() { Channels = Channels.SetItem(item.Key, Channels.GetValueOrDefault(item.Key, new()).With(item.Number, item.Value)) };
}

/// <summary>What has come from one key of a topic. It does not grow with the events, but shows if one is missing or came twice.</summary>
internal sealed record NewsIntake
{
    public long Count { get; init; }

    /// <summary>The sum of the events' hashes, which is the same in any order.</summary>
    public long Sum { get; init; }

    /// <summary>The number that the topic's key has given the last event.</summary>
    public long Last { get; init; }

    /// <summary>The number that each publisher has given its last event.</summary>
    public ImmutableDictionary<string, long> LastOf { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>How many events did not follow the last one of the topic's key, or the last one of their publisher.</summary>
    public int OutOfTurn { get; init; }

    internal NewsIntake With(long number, NewsItem item) => new()
    {
        Count = Count + 1,
        Sum = Sum + XxHash32.HashToUInt32(Encoding.UTF8.GetBytes($"{number} {item.Publisher} {item.Number} {item.Call}")),
        Last = number,
        LastOf = LastOf.SetItem(item.Publisher, item.Number),
        OutOfTurn = OutOfTurn + (number == Last + 1 && item.Number == LastOf.GetValueOrDefault(item.Publisher) + 1 ? 0 : 1),
    };
}

internal sealed class NewsReaderService(IState<NewsReader> state, IEvents events) : INewsReader
{
    public ValueTask Follow(string channel)
    {
        events.Subscribe<NewsItem>(channel);
        return default;
    }

    public ValueTask Read(MeshEvent<NewsItem> item)
    {
        state.Value = state.Value.With(item);
        return default;
    }
}

internal sealed class NewsCounterService(IState<NewsReader> state) : INewsCounter
{
    public ValueTask Read(MeshEvent<NewsItem> item)
    {
        state.Value = state.Value.With(item);
        return default;
    }
}
