using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary><c>state entries</c>: a page of one collection of a key.</summary>
internal static class StateEntriesCommand
{
    private const int MaxEntries = 1_000;

    public static CommandDefinition Definition { get; } = new(
        "entries",
        "Shows the entries of a key's collection, in the order of their keys.",
        [
            StoreAccess.Service("the name of the service"),
            ArgumentDefinition.Positional("key", "the key that owns the collection"),
            ArgumentDefinition.Positional("collection", "the name of the collection; not needed if the key has only one") with { Mandatory = false },
            ArgumentDefinition.Switch("after", "continue after the entry with this key, as this command prints it", null, "--after"),
            ArgumentDefinition.FlagOf("descending", "start with the highest key", "--descending"),
            ArgumentDefinition.Switch("count", $"the maximum number of entries to show, from 1 to {MaxEntries}", "20", "-n", "--count"),
        ],
        Run);

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var arguments = context.Arguments;
        var key = new DurableKey(arguments.Required("service"), arguments.Required("key"));
        var (count, isDescending, after) = (arguments.ParseCount(MaxEntries), arguments.Has("descending"), arguments.Value("after"));
        if (after is not null && EntryKeys.Validate(after) is { } error)
        {
            throw new CommandFailedException($"--after is not the key of an entry: {error}.");
        }

        var name = await ChooseCollectionAsync(context, key);
        var read = new EntryRead(key, name, after is null ? TextRange.All : TextRange.All.Skip(after, isDescending), isDescending, count + 1);
        var page = await context.UseStoreAsync(store => store.Collections.ReadAsync(read, context.Cancellation));
        var entries = page.Entries.Take(count).ToArray();
        yield return new(
            new JsonObject
            {
                ["collection"] = name,
                ["entries"] = new JsonArray([.. entries.Select(entry => new JsonObject { ["key"] = entry.Key, ["value"] = StoredKeyOutput.NodeOf(entry.Value) })]),
                ["hasMore"] = page.MayHaveMore,
            },
            [
                .. Output.Table([new("ENTRY"), new("VALUE")], entries.Select(entry => (ImmutableArray<OutputSpan>)[entry.Key, StoredJson.OneLine(entry.Value)])),
                .. page.MayHaveMore ? [Output.LineOf("There are more entries. Use --after with the last key to show them.")] : Enumerable.Empty<OutputPart>(),
            ]);
    }

    private static async Task<string> ChooseCollectionAsync(CommandContext context, DurableKey key)
    {
        var view = await context.UseStoreAsync(store => StoredKeyView.ReadAsync(store, key, maxMessages: 0, context.Cancellation));
        var names = view?.Collections.Select(collection => collection.Name).ToArray() ?? [];
        var name = context.Arguments.Value("collection") ?? (names is [var only] ? only : null);
        return name is not null && names.Contains(name) ? name : throw new CommandFailedException(
            names.Length == 0 ? $"{key} has no collection with entries." : $"COLLECTION must be one of the collections of {key}: {string.Join(", ", names)}.");
    }
}
