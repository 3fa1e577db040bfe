using System.Text.Json.Nodes;
using Mesh.Identity;
using Mesh.Inspection;
using Mesh.Storage;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>state unsubscribe</c>: ends the subscriptions of a service that is gone for good.</summary>
internal static class StateUnsubscribeCommand
{
    private static readonly TimeSpan StoreTime = TimeSpan.FromSeconds(10);

    public static CommandDefinition Definition { get; } = new(
        "unsubscribe",
        "Stores no more events of a topic for a service that no node offers, until one does again.",
        [
            ArgumentDefinition.Positional("topic", "the topic's name"),
            StoreAccess.Service("the service's name"),
            ArgumentDefinition.FlagOf("yes", "do it; without this it says what would be lost", "-y", "--yes"),
        ],
        Run);

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var gone = new Subscription(context.Arguments.Required("topic"), context.Arguments.Required("service"));
        if (new[] { gone.Topic, gone.Service }.FirstOrDefault(name => !NameRules.IsService(name)) is { } invalid)
        {
            throw new CommandFailedException($"\"{invalid}\" is no name; 1 to 63 lower-case letters, digits and hyphens are wanted.");
        }

        StoreAccess.StoreOf(context);
        if (Subscription.Of(context.Services.GetRequiredService<IMeshState>().View).Any(one => one with { ByRequest = false } == gone))
        {
            throw new CommandFailedException(
                $"A node offers '{gone.Service}' with a method for '{gone.Topic}'; deploy a version without it, or stop its nodes.");
        }

        if (!context.Arguments.Has("yes"))
        {
            throw new CommandFailedException($"'{gone.Service}' would never get the events of '{gone.Topic}' from now on. --yes does it.");
        }

        var store = context.Services.GetRequiredService<NodeStore>();
        using var giveUp = new CancellationTokenSource(StoreTime, store.Clock);
        try
        {
            await store.Topics.Subscribers.RetireAsync(gone, giveUp.Token);
        }
        catch (StoreUnavailableException fault)
        {
            throw new CommandFailedException($"The store did not do it: {fault.Message}");
        }

        yield return new(
            new JsonObject { ["topic"] = gone.Topic, ["service"] = gone.Service },
            [Output.LineOf($"Within some seconds no node stores events of '{gone.Topic}' for '{gone.Service}' any more.")]);
    }
}
