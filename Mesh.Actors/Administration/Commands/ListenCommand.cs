using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Mesh.Background;
using Mesh.Inspection;
using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh listen</c>: follows the events of a topic's key.</summary>
/// <remarks>For operators: it is data of the services' users, which viewers don't see.</remarks>
internal static class ListenCommand
{
    public static CommandDefinition Definition { get; } = new(
        "listen",
        "Prints the events of a topic key that are still in memory, and then new events until you press Ctrl+C.",
        [
            ArgumentDefinition.Positional("topic", "the name of the topic"),
            ArgumentDefinition.Positional("key", "the key within the topic"),
            ArgumentDefinition.Switch("after", "print only events with a higher number than this", "0", "--after"),
        ],
        context => Run(context, context.Cancellation))
    { Streams = true };

    private static async IAsyncEnumerable<Output> Run(CommandContext context, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var key = new TopicKey(context.Arguments.Required("topic"), context.Arguments.Required("key"));
        var after = context.Arguments.Required("after");
        if (key.Validate() is { } fault)
        {
            throw new CommandFailedException($"Cannot listen to {key}: {fault}");
        }

        if (!long.TryParse(after, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            throw new CommandFailedException($"--after is \"{after}\"; it must be an event number or 0.");
        }

        if (!context.Services.GetRequiredService<Listeners>().IsTransient(key.Topic)
            && context.Services.GetRequiredService<IMeshState>().View.IsUnknown(TopicKey.Service))
        {
            throw new CommandFailedException("No node has a service that publishes or subscribes to events.");
        }

        using var listener = await Explained(() => ValueTask.FromResult(context.Services.GetRequiredService<Listeners>().Add(key, number)));
        while (true)
        {
            var run = await Explained(() => listener.ReadAsync(cancellation));
            if (run.Missed is { } missed)
            {
                yield return new(null, [Output.LineOf(
                    $"Missed events: the last event received was {missed.Last}, and the stream continues after event {missed.After}.")]);
            }

            foreach (var live in run.Events)
            {
                yield return new(
                    new JsonObject { ["number"] = live.Number, ["value"] = JsonNode.Parse(live.Json.Span, null, StoredJson.Deep) },
                    [Output.LineOf(new($"{live.Number} ", Tone.Strong), StoredJson.OneLine(live.Json.Span))]);
            }
        }
    }

    private static async ValueTask<T> Explained<T>(Func<ValueTask<T>> listen)
    {
        try
        {
            return await listen();
        }
        catch (MeshException end)
        {
            throw new CommandFailedException(end.Message);
        }
    }
}
