using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Primitives;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>state import</c>: stores what <c>state export</c> has printed.</summary>
internal static class StateImportCommand
{
    public static CommandDefinition Definition { get; } = new(
        "import",
        "Imports the keys, messages and collections of a file from \"state export\" while the nodes are running.",
        [
            ArgumentDefinition.Positional("file", "the file to import") with { IsFile = true, IsLines = true },
            ArgumentDefinition.FlagOf(
                "replace",
                "overwrite existing keys, and delete their messages and entries that are not in the file; without this flag, the keys must not exist",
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
        var counts = reader.Counts;
        var stale = await KeyRefresh.RunAsync(context.Services.GetRequiredService<MeshClient>(), known);
        yield return new(
            new JsonObject { ["keys"] = counts.Keys, ["messages"] = counts.Messages, ["entries"] = counts.Entries },
            [Output.LineOf($"Imported {counts}.")]);
        if (stale.Count > 0)
        {
            var (first, why) = stale.First();
            throw new CommandFailedException(
                $"The keys were imported, but the reload of {Plural.Format(stale.Count, "key", "keys")} was not confirmed. "
                + "Those owners may return the old state until each key's next change. "
                + $"The first such key is {first}: {why} Import the keys again, or restart those nodes.");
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
            throw new CommandFailedException($"{fault.Message} Nothing was imported. Correct the file, and import it again.") { Audited = "bad-file" };
        }
    }
}
