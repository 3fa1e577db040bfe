using System.Collections.Immutable;

namespace Mesh.Tests.Simulation.Topics;

/// <summary>The event of a request.</summary>
[MeshTopic("news")]
public sealed record News(int Request);

/// <summary>What a key has published or got, in its order.</summary>
public sealed record NewsLog
{
    public ImmutableList<MeshEvent<News>> Events { get; init; } = [];

    public NewsLog With(MeshEvent<News> news) => new() { Events = Events.Add(news) };
}

[MeshService("agency")]
public interface IAgency
{
    ValueTask Report(string desk, int request);
}

[MeshService("desk")]
public interface IDesk
{
    [On<News>]
    ValueTask Take(MeshEvent<News> news);
}

[MeshService("follower")]
public interface IFollower
{
    ValueTask Follow(string desk);

    [On<News>(ByRequest = true)]
    ValueTask Take(MeshEvent<News> news);
}

internal sealed class NewsService(IState<NewsLog> state, IEvents events) : IAgency, IDesk, IFollower
{
    public ValueTask Report(string desk, int request)
    {
        events.Publish(desk, new News(request));
        return Take(new(desk, number: 0, new(request)));
    }

    public ValueTask Follow(string desk)
    {
        events.Subscribe<News>(desk);
        return default;
    }

    public ValueTask Take(MeshEvent<News> news)
    {
        state.Value = state.Value.With(news);
        return default;
    }
}
