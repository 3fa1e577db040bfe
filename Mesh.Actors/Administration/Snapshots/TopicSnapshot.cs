using System.Collections.Immutable;
using Mesh.Background;

namespace Mesh.Administration;

/// <summary>A topic, as one node knows it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="ByContract">The services whose key of the same name gets its events, sorted.</param>
/// <param name="ByRequest">The services whose keys get them only if they have subscribed, sorted.</param>
/// <param name="Here">What has happened to it on this node.</param>
internal sealed record TopicSnapshot(string Name, ImmutableArray<string> ByContract, ImmutableArray<string> ByRequest, TopicCount Here)
{
    /// <summary>The keys that get the events of all keys of the topic, each as <c>SERVICE/KEY</c>, sorted.</summary>
    public ImmutableArray<string> AllKeysTo { get; init; } = [];

    /// <summary>Whether some member has declared the topic transient.</summary>
    public bool IsTransient { get; init; }

    /// <summary>For tables: everything that gets the topic's events without subscribing.</summary>
    public ImmutableArray<string> ContractReceivers => [.. ByContract, .. AllKeysTo.Select(key => $"{key} (all keys)")];

    /// <summary>The transient topics, those that some service takes, and those that had events or have listeners here; sorted.</summary>
    public static ImmutableArray<TopicSnapshot> Of(NodeTopics topics)
    {
        var (subscriptions, counts) = (topics.Subscribers.All.ToLookup(one => one.Topic), topics.Counts.Read());
        var transient = topics.Transient.Topics.InCluster;
        return
        [
            .. subscriptions.Select(topic => topic.Key).Union(counts.Keys).Union(transient).Order(StringComparer.Ordinal)
                .Select(name => new TopicSnapshot(name, Services(name, false), Services(name, true), counts.GetValueOrDefault(name))
                {
                    IsTransient = transient.Contains(name),
                    AllKeysTo = Sort(subscriptions[name].Where(one => one.AllKeysTo is not null).Select(one => $"{one.Service}/{one.AllKeysTo}")),
                }),
        ];

        ImmutableArray<string> Services(string topic, bool byRequest) =>
            Sort(subscriptions[topic].Where(one => one.ByRequest == byRequest && one.AllKeysTo is null).Select(one => one.Service));

        static ImmutableArray<string> Sort(IEnumerable<string> names) => [.. names.Order(StringComparer.Ordinal)];
    }
}
