using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh listen</c>: follows the events of a topic's key.</summary>
/// <remarks>For operators: it is data of the services' users, which viewers don't see.</remarks>
internal static class ListenCommand
{
    public static CommandDefinition Definition { get; } = new(
        "listen",
        "The events of a topic's key that its node still has, and all later ones, until it is interrupted.",
        [
            ArgumentDefinition.Positional("topic", "the topic's name"),
            ArgumentDefinition.Positional("key", "its key"),
            ArgumentDefinition.Switch("after", "the number of the last event to leave out", "0", "--after"),
        ],
        context => Run(context, context.Cancellation))
    { Streams = true };

    private static async IAsyncEnumerable<Output> Run(CommandContext context, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var key = new TopicKey(context.Arguments.Required("topic"), context.Arguments.Required("key"));
        var after = context.Arguments.Required("after");
        if (key.Fault() is { } fault)
        {
            throw new CommandFailedException($"Nobody can listen to {key}: {fault}");
        }

        if (!long.TryParse(after, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            throw new CommandFailedException($"--after is \"{after}\"; the number of an event is wanted, or 0.");
        }

        if (context.Services.GetRequiredService<IMeshState>().View.IsUnknown(TopicKey.Service))
        {
            throw new CommandFailedException("No node has a service that publishes or takes events.");
        }

        using var listener = await Explained(() => ValueTask.FromResult(context.Services.GetRequiredService<Listeners>().Add(key, number)));
        while (true)
        {
            var run = await Explained(() => listener.ReadAsync(cancellation));
            if (run.Missed is { } missed)
            {
                yield return new(null, [Output.LineOf($"Missed events: the last was {missed.Last}, and the next comes after {missed.After}.")]);
            }

            foreach (var live in run.Events)
            {
                yield return new(
                    new JsonObject { ["number"] = live.Number, ["value"] = JsonNode.Parse(live.Value.Span, null, StoredJson.Deep) },
                    [Output.LineOf(new($"{live.Number} ", Tone.Strong), StoredJson.OneLine(live.Value.Span))]);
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
