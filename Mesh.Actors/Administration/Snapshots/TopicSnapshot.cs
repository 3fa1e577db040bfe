using System.Collections.Immutable;
using Mesh.TypedServices;

namespace Mesh.Administration;

/// <summary>A topic, as one node knows it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="ByContract">The services whose key of the same name gets its events, sorted.</param>
/// <param name="ByRequest">The services whose keys get them only if they have subscribed, sorted.</param>
/// <param name="Here">What has happened to it on this node.</param>
internal sealed record TopicSnapshot(string Name, ImmutableArray<string> ByContract, ImmutableArray<string> ByRequest, TopicCount Here)
{
    /// <summary>The topics that some service takes, and those that had events or have listeners here; sorted.</summary>
    public static ImmutableArray<TopicSnapshot> Of(NodeTopics topics)
    {
        var (subscriptions, counts) = (topics.Subscribers.All.ToLookup(one => one.Topic), topics.Counts.Read());
        return
        [
            .. subscriptions.Select(topic => topic.Key).Union(counts.Keys).Order(StringComparer.Ordinal)
                .Select(name => new TopicSnapshot(name, Services(name, false), Services(name, true), counts.GetValueOrDefault(name))),
        ];

        ImmutableArray<string> Services(string topic, bool byRequest) =>
            [.. subscriptions[topic].Where(one => one.ByRequest == byRequest).Select(one => one.Service).Order(StringComparer.Ordinal)];
    }
}
