using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Mesh.Background;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh topics</c>: the topics of the cluster, and the services that take their events.</summary>
internal static class TopicsCommand
{
    private static readonly ImmutableArray<OutputColumn> Columns =
    [
        new("TOPIC"), new("BY CONTRACT"), new("BY REQUEST"), new("EVENTS", true), new("LISTENERS", true), new("CUT OFF", true),
        new("DROPPED", true), new("KIND"),
    ];

    public static CommandDefinition Definition { get; } = new(
        "topics",
        "Lists the topics, their subscribing services, and this node's event and listener counts.",
        [],
        Run)
    { Role = PbmRole.Viewer };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var node = context.Services.GetRequiredService<IMeshState>().NodeName;
        var topics = context.Services.GetService<NodeTopics>() is { } nodeTopics ? TopicSnapshot.Of(nodeTopics) : [];
        return Output.Only(
            new JsonObject { ["node"] = node, ["topics"] = new JsonArray([.. topics.Select(DocumentOf)]) },
            topics.IsEmpty
                ? [Output.LineOf($"No service subscribes to events, and {node} has processed no events.")]
                : [.. Output.Table(Columns, topics.Select(RowOf)), Output.LineOf(""), Output.LineOf($"The counts are for {node} only.")]);
    }

    private static JsonNode DocumentOf(TopicSnapshot topic) => new JsonObject
    {
        ["name"] = topic.Name,
        ["byContract"] = new JsonArray([.. topic.ByContract.Select(name => (JsonNode)name)]),
        ["byRequest"] = new JsonArray([.. topic.ByRequest.Select(name => (JsonNode)name)]),
        ["events"] = topic.Here.Events,
        ["listeners"] = topic.Here.Listeners,
        ["cutOff"] = topic.Here.CutOff,
        ["allKeysTo"] = new JsonArray([.. topic.AllKeysTo.Select(name => (JsonNode)name)]),
        ["transient"] = topic.IsTransient,
        ["dropped"] = topic.Here.Dropped,
    };

    private static ImmutableArray<OutputSpan> RowOf(TopicSnapshot topic) =>
    [
        new(topic.Name, Tone.Strong),
        Names(topic.ContractReceivers),
        Names(topic.ByRequest),
        $"{topic.Here.Events}",
        $"{topic.Here.Listeners}",
        $"{topic.Here.CutOff}",
        $"{topic.Here.Dropped}",
        topic.IsTransient ? "transient" : "regular",
    ];

    private static string Names(ImmutableArray<string> services) => services.IsEmpty ? "-" : string.Join(", ", services);
}
