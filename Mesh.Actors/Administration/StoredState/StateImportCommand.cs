using System.Globalization;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>state import</c>: stores what <c>state export</c> has printed.</summary>
internal static class StateImportCommand
{
    public static CommandDefinition Definition { get; } = new(
        "import",
        "Stores the keys and messages of a file that \"state export\" has made, while the nodes run.",
        [
            ArgumentDefinition.Positional("file", "the file") with { IsFile = true, IsLines = true },
            ArgumentDefinition.FlagOf(
                "replace",
                "replace what is stored of these keys, and delete their messages that are not in the file; without this, none of them may be there",
                "--replace"),
        ],
        Run)
    { Streams = true };

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        using var text = new StringReader(context.TextOf("file"));
        var reader = new StateReader(text);
        var items = Read(reader);
        var mode = context.Arguments.Has("replace") ? ImportMode.Replace : ImportMode.Add;
        var known = await context.AskStoreAsync(store => store.ImportAsync(items, mode));
        var (keys, messages) = (reader.Keys, reader.Messages);
        var stale = await KeyRefresh.RunAsync(context.Services.GetRequiredService<MeshClient>(), known);
        yield return new(
            new JsonObject { ["keys"] = keys, ["messages"] = messages },
            [Output.LineOf(string.Create(CultureInfo.InvariantCulture, $"Stored: {keys} keys, {messages} messages."))]);
        if (stale.Count > 0)
        {
            var (first, why) = stale.First();
            throw new CommandFailedException(
                $"These keys are stored, but the owners of {stale.Count} keys did not say that they have loaded them again, and may answer from before until "
                + $"they change them. The first is {first}: {why} Import them again, or restart these nodes.");
        }
    }

    private static List<StoredItem> Read(StateReader reader)
    {
        try
        {
            return [.. reader.Read()];
        }
        catch (FormatException fault)
        {
            throw new CommandFailedException(fault.Message) { Audited = "bad-file" };
        }
    }
}
