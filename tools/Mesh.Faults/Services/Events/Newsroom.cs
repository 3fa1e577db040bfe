using System.Collections.Immutable;

namespace Mesh.Faults.Services;

/// <summary>An event. Its publisher numbers those that it publishes under one key.</summary>
/// <param name="Publisher">The key that has published it.</param>
/// <param name="Number">Its number among those of this publisher and this topic's key, from 1 on.</param>
/// <param name="Call">The id of the call that has published it.</param>
[MeshTopic("news")]
internal sealed record NewsItem(string Publisher, long Number, string Call);

/// <summary>The contract of a publisher.</summary>
[MeshService("newsroom")]
internal interface INewsroom
{
    /// <summary>Publishes some events under a key, and returns the <see cref="NewsItem.Number"/> of the last one.</summary>
    /// <param name="channel">The topic's key.</param>
    /// <param name="count">How many.</param>
    /// <param name="call">The id of the call.</param>
    /// <param name="refuses">Whether it refuses the call after it has published them.</param>
    ValueTask<long> Publish(string channel, int count, string call, bool refuses);

    /// <summary>Refuses all later calls: one that its caller has given up may still be on its way.</summary>
    ValueTask Close();
}

/// <summary>A publisher.</summary>
internal sealed record Newsroom
{
    /// <summary>How many events it has published, by the topic's key.</summary>
    public ImmutableDictionary<string, long> Published { get; init; } = ImmutableDictionary<string, long>.Empty;

    public bool IsClosed { get; init; }
}

internal sealed class NewsroomService(MeshKey key, IState<Newsroom> state, IEvents events) : INewsroom
{
    public ValueTask<long> Publish(string channel, int count, string call, bool refuses)
    {
        var last = state.Value.Published.GetValueOrDefault(channel);
        for (var nth = 0; nth < count; nth++)
        {
            events.Publish(channel, new NewsItem(key.Value, ++last, call));
        }

        state.Value = state.Value with { Published = state.Value.Published.SetItem(channel, last) };
        return refuses || state.Value.IsClosed ? throw MeshException.Refused("withdrawn", $"{key} withdraws {call}.") : new(last);
    }

    public ValueTask Close()
    {
        state.Value = state.Value with { IsClosed = true };
        return default;
    }
}
