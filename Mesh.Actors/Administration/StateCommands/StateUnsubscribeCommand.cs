using System.Text.Json.Nodes;
using Mesh.Background;
using Mesh.Identity;
using Mesh.Inspection;
using Mesh.Storage;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>state unsubscribe</c>: ends the subscriptions of a service whose method for a topic is gone for good.</summary>
internal static class StateUnsubscribeCommand
{
    private static readonly TimeSpan StoreTime = TimeSpan.FromSeconds(10);

    public static CommandDefinition Definition { get; } = new(
        "unsubscribe",
        "Drops a topic's events for a service that has no method for them on any node. The subscription resumes if the method returns.",
        [
            ArgumentDefinition.Positional("topic", "the name of the topic"),
            StoreAccess.Service("the name of the service"),
            ArgumentDefinition.FlagOf("yes",
                "confirm the change; without this flag, the command only shows what would be lost", "-y", "--yes"),
        ],
        Run);

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var gone = new Subscription(context.Arguments.Required("topic"), context.Arguments.Required("service"));
        if (new[] { gone.Topic, gone.Service }.FirstOrDefault(name => !NameRules.IsService(name)) is { } invalid)
        {
            throw new CommandFailedException(
                $"\"{invalid}\" is not a valid name; it must be 1 to 63 lowercase letters, digits and hyphens.");
        }

        StoreAccess.GetStore(context);
        if (Subscription.FromView(context.Services.GetRequiredService<IMeshState>().View)
            .Any(one => one.ToMethod() == gone))
        {
            throw new CommandFailedException(
                $"Cannot unsubscribe: a node still offers '{gone.Service}' with a method for '{gone.Topic}'. "
                + "Deploy a version without that method, or stop those nodes.");
        }

        if (!context.Arguments.Has("yes"))
        {
            throw new CommandFailedException(
                $"'{gone.Service}' would never receive the events of '{gone.Topic}' that wait for it, or that are published from now on. "
                + "Repeat the command with --yes to confirm.");
        }

        var subscribers = context.Services.GetRequiredService<SubscriberDirectory>();
        using var timeout = new CancellationTokenSource(StoreTime, context.Services.GetRequiredService<NodeContext>().RequestClock);
        try
        {
            await subscribers.RetireAsync(gone, timeout.Token);
        }
        catch (StoreUnavailableException fault)
        {
            throw new CommandFailedException($"The store could not run the command: {fault.Message}");
        }

        yield return new(
            new JsonObject { ["topic"] = gone.Topic, ["service"] = gone.Service },
            [Output.LineOf($"Within a few seconds, all nodes stop storing events of '{gone.Topic}' for '{gone.Service}'. "
                + "The nodes of that service drop the waiting events at their next attempt.")]);
    }
}
