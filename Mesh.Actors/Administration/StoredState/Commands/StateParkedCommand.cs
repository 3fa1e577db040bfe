using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary><c>state parked</c>: messages that were given up after their last try.</summary>
internal static class StateParkedCommand
{
    private const int MostMessages = 100_000;

    /// <summary>Up to this many parked messages, even a short list starts with the oldest. Sorting more would read all of them.</summary>
    private const int MinSorted = 1_000;

    public static CommandDefinition Definition { get; } = new(
        "parked",
        "Lists parked messages (dead letters), which failed too often. "
        + "Fix the cause and run \"state retry\", or delete them with \"state drop\".",
        [
            StoreAccess.Service("show only messages to this service") with { Mandatory = false },
            ArgumentDefinition.Switch("count", $"the maximum number of messages to show, from 1 to {MostMessages}", "50", "-n", "--count"),
            .. ParkedArguments.Filters,
        ],
        context => RunAsync(context).ExplainFailuresAsync());

    private static async IAsyncEnumerable<Output> RunAsync(CommandContext context)
    {
        var (service, count) = (context.Arguments.Value("service"), context.Arguments.ParseCount(MostMessages));
        var search = ParkedArguments.ParseFilter(context.Arguments, service);
        var parked = StoreAccess.GetStore(context).Archive.Parked;
        var limit = Math.Max(count, MinSorted) + 1; // one more, to know whether there are more
        var numbers = await search.FindAsync(parked, limit, context.Cancellation).Order().ToArrayAsync(context.Cancellation);
        await foreach (var messages in ParkedSearch.ReadAsync(parked, numbers.Take(count), context.Cancellation))
        {
            foreach (var message in messages)
            {
                yield return new(MessageOutput.DocumentOf(message), []);
            }

            yield return new(null, [.. MessageOutput.Table(messages, hasKey: true)]);
        }

        if (numbers.Length == 0)
        {
            yield return new(null, [Output.LineOf(ParkedArguments.DescribeNoMatch(context.Arguments, service))]);
        }
        else if (numbers.Length > count)
        {
            var order = numbers.Length == limit ? " Some of them may be older." : "";
            yield return new(null, [Output.LineOf($"There are more messages. Use -n to show them.{order}")]);
        }
    }
}
