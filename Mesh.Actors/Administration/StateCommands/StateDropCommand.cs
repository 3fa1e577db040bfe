using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Primitives;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>state drop</c>: deletes parked messages, or the state of a key.</summary>
internal static class StateDropCommand
{
    public static CommandDefinition Definition { get; } = new(
        "drop",
        "Deletes parked messages, which then never run, or deletes the state and the collections of a key. "
        + "The key's reminders and messages are kept.",
        [
            ArgumentDefinition.Positional("what",
                "a message number from \"state parked\", or a service name with KEY or --parked") with { Kind = ValueKinds.Service },
            ArgumentDefinition.Positional("key", "the key whose state to delete") with { Mandatory = false },
            ArgumentDefinition.FlagOf("parked", "delete all parked messages of the service that match", "--parked"),
            .. ParkedArguments.Filters,
            ArgumentDefinition.FlagOf("yes",
                "confirm the deletion; without this flag, the command only shows what would be lost", "-y", "--yes"),
        ],
        context => (context.Arguments.Has("parked") ? DropAllAsync(context) : DropOneAsync(context)).ExplainFailuresAsync())
    { ReportsProgress = true };

    private static async IAsyncEnumerable<Output> DropAllAsync(CommandContext context)
    {
        var service = context.Arguments.Required("what");
        if (context.Arguments.Has("key") || WorkIds.ParseNumber(service) is not null)
        {
            throw new CommandFailedException("--parked needs the name of a service, and no KEY. To select one key, use --key.");
        }

        var (isConfirmed, matched) = (context.Arguments.Has("yes"), 0L);
        await foreach (var line in ParkedArguments.ChangeAllAsync(context, BackgroundAction.Delete, service, !isConfirmed, CreateOutput))
        {
            yield return line;
        }

        Confirm(context, Describe(matched));

        Output CreateOutput(BackgroundActionResult result)
        {
            matched = result.Matched;
            var document = new JsonObject { ["matched"] = matched, ["dropped"] = result.Changed };
            return new(document, isConfirmed ? [Output.LineOf($"Deleted {Describe(result.Changed)}.")] : []);
        }

        string Describe(long count) => $"{CommandProgress.FormatCount(count, "parked message")} to {service}";
    }

    private static async IAsyncEnumerable<Output> DropOneAsync(CommandContext context)
    {
        if (ParkedArguments.HasFilter(context.Arguments))
        {
            throw new CommandFailedException("--key, --prefix and --method need --parked. Nothing was deleted.");
        }

        var what = context.Arguments.Required("what");
        yield return context.Arguments.Value("key") is { } key ? await DropStateAsync(context, new(what, key))
            : WorkIds.ParseNumber(what) is { } number ? await DropMessageAsync(context, number)
            : throw new CommandFailedException(
                $"WHAT is \"{what}\"; it must be a message number, or a service name followed by a KEY or --parked.");
    }

    private static async Task<Output> DropMessageAsync(CommandContext context, long number)
    {
        var (message, filter) = await ParkedArguments.FindAsync(context, number);
        var call = message.DisplayedCall;
        Confirm(context, $"{call.Method} {StoredJson.OneLine(call.Arguments)}, to {message.Key}");
        return await ParkedArguments.TryChangeAsync(context, BackgroundAction.Delete, filter)
            ? new(MessageOutput.DocumentOf(message), [Output.LineOf($"Message {number} to {message.Key} was deleted.")])
            : throw new CommandFailedException($"Message {number} was not deleted, because it is no longer parked.");
    }

    private static async Task<Output> DropStateAsync(CommandContext context, DurableKey key)
    {
        var view = await context.UseStoreAsync(store => StoredKeyView.ReadAsync(store, key, maxMessages: 0, context.Cancellation));
        if (view is null or { Stored.State: null, Collections.Count: 0 })
        {
            throw new CommandFailedException($"{key} has no state.");
        }

        var entries = view.Collections.Count == 0
            ? ""
            : $", with {Plural.Format(view.Collections.Sum(one => one.Count), "entry", "entries")} of collections";
        Confirm(context, $"the state of {key}, {StoredJson.OneLine(view.Stored.State ?? "null"u8)}{entries}");
        if (!await context.AskStoreAsync(store => store.ClearAsync(key)))
        {
            throw new CommandFailedException($"{key} no longer has any state.");
        }

        var stale = await KeyRefresh.RunAsync(context.Services.GetRequiredService<MeshClient>(), [key]);
        return stale.Count == 0
            ? new(StoredKeyOutput.Of(view with { HasMoreMessages = false }).Document, [Output.LineOf($"The state of {key} was deleted.")])
            : throw new CommandFailedException(
                $"The state of {key} was deleted, but the key's owner did not confirm that it reloaded the key. "
                + $"The owner may return the old state until the key's next change. Cause: {stale.First().Why}");
    }

    private static void Confirm(CommandContext context, string lost)
    {
        if (!context.Arguments.Has("yes"))
        {
            throw new CommandFailedException($"This command would permanently delete {lost}. Repeat it with --yes to confirm.")
            { Audited = "not confirmed" }; // the text has data of the service's users
        }
    }
}
