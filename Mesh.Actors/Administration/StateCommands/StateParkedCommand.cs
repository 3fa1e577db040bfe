using Mesh.Background;
using Mesh.Inspection;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;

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
        var filters = await ParkedArguments.ParseFiltersAsync(context, service);
        var (reader, store) = (context.Services.GetRequiredService<BackgroundReader>(), context.Services.GetRequiredService<WorkStore>());
        var limit = Math.Max(count, MinSorted) + 1; // one more, to know whether there are more
        var numbers = await filters.ToAsyncEnumerable()
            .SelectMany(filter => reader.ScanAsync(filter, after: null, BackgroundReader.ScanPageSize, warnings: [], context.Cancellation))
            .Where(entry => entry.Item is not null)
            .Select(entry => entry.Item!.Number)
            .Take(limit)
            .Order()
            .ToArrayAsync(context.Cancellation);
        var pages = numbers.Take(count).Chunk(BackgroundReader.MaxPageSize).ToAsyncEnumerable().SelectMany(store.ReadRowsAsync);
        await foreach (var page in pages.WithCancellation(context.Cancellation))
        {
            WorkRow[] messages = [.. page.Where(row => row.State == WorkState.Failed)];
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
