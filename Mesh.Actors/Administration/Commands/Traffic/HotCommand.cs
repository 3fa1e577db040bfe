using System.Globalization;
using Mesh.Inspection;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh hot</c>: the busiest keys across all nodes.</summary>
internal static class HotCommand
{
    private const int MostKeys = KeyTraffic.Capacity / 2; // nodes are asked for more than is shown: a key may be spread over several

    public static CommandDefinition Definition { get; } = new(
        "hot",
        "Shows the keys with the most requests in about the last 30 seconds. Queries all nodes.",
        [
            ArgumentDefinition.Positional("service",
                "show only keys of this service") with { Mandatory = false, Kind = ValueKinds.Service },
            ArgumentDefinition.Switch("count", $"the number of keys to show, from 1 to {MostKeys}", "20", "-n", "--count"),
        ],
        Run)
    { Role = PbmRole.Viewer };

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var service = context.Arguments.Value("service");
        var count = Count(context.Arguments.Required("count"));
        var queryClient = context.Services.GetRequiredService<INodeQueryClient>();
        var answers = await queryClient.AskAllAsync(
            NodeQueryKinds.Busiest, new BusiestKeysQuery(service, KeyTraffic.Capacity), context.Cancellation);
        if (service is not null && answers.All(one => one.Value is not null && one.Value.Services.IsEmpty))
        {
            throw new CommandFailedException(
                $"No node offers the service \"{TerminalText.Escape(service)}\". Run \"mesh services\" to list the services.");
        }

        yield return HotKeysText.Of(HotKey.Of(answers, count), answers);
    }

    private static int Count(string given) =>
        int.TryParse(given, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count is >= 1 and <= MostKeys
            ? count
            : throw new CommandFailedException($"-n is \"{given}\"; it must be a whole number from 1 to {MostKeys}.");
}
