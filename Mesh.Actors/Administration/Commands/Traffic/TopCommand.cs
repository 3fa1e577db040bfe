using System.Globalization;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh top</c>: live request rates of every node.</summary>
internal static class TopCommand
{
    private const double LeastSeconds = 0.5;
    private const double MostSeconds = 60;
    private const int MaxSnapshots = 1_000_000;

    public static CommandDefinition Definition { get; } = new(
        "top",
        "Shows live traffic for each node: requests sent, failures, retries, latency, requests in flight, requests run, "
        + "and the highest phi (suspicion level) that another node reports for it. Press Ctrl+C to stop.",
        [
            ArgumentDefinition.Switch("every", "the seconds between updates, from 0.5 to 60", "2", "--every"),
            ArgumentDefinition.Switch("count", "the number of updates (default: unlimited)", null, "-n", "--count"),
        ],
        Run)
    {
        Role = PbmRole.Viewer,
        Streams = true,
    };

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var every = Every(context.Arguments.Required("every"));
        var count = Count(context.Arguments.Value("count"));
        var clock = context.Services.GetRequiredService<TimeProvider>();
        var queryClient = context.Services.GetRequiredService<INodeQueryClient>();
        var before = await queryClient.AskAllAsync(NodeQueryKinds.Traffic, Nothing.Instance, context.Cancellation);
        for (var shown = 0; count is null || shown < count; shown++)
        {
            await Task.Delay(every, clock, context.Cancellation);
            var now = await queryClient.AskAllAsync(NodeQueryKinds.Traffic, Nothing.Instance, context.Cancellation);
            yield return TopText.Of(clock.GetUtcNow(), before, now);
            before = now;
        }
    }

    private static TimeSpan Every(string given) =>
        double.TryParse(given, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            && seconds is >= LeastSeconds and <= MostSeconds
            ? TimeSpan.FromSeconds(seconds)
            : throw new CommandFailedException($"--every is \"{given}\"; it must be a number of seconds from 0.5 to 60.");

    private static int? Count(string? given) => given is null ? null
        : int.TryParse(given, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count is >= 1 and <= MaxSnapshots ? count
        : throw new CommandFailedException($"-n is \"{given}\"; it must be a whole number from 1 to {MaxSnapshots}.");
}
