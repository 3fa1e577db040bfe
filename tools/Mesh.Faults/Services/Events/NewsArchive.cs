using System.Collections.Immutable;

namespace Mesh.Faults.Services;

/// <summary>The contract of a key that keeps all events of the topic's key of its own name.</summary>
[MeshService(NewsArchive.Service)]
internal interface INewsArchive
{
    [On<NewsItem>]
    ValueTask File(MeshEvent<NewsItem> item);
}

/// <summary>The events of one key of a topic, as they came.</summary>
internal sealed record NewsArchive
{
    internal const string Service = "news-archive";

    public ImmutableList<MeshEvent<NewsItem>> Items { get; init; } = [];
}

internal sealed class NewsArchiveService(IState<NewsArchive> state) : INewsArchive
{
    public ValueTask File(MeshEvent<NewsItem> item)
    {
        state.Value = new() { Items = state.Value.Items.Add(item) };
        return default;
    }
}
