using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>background status</c>, <c>show</c> and <c>errors</c>.</summary>
/// <remarks>Lists have keys, arguments and errors, so only the counts are for viewers.</remarks>
internal static class WorkCommands
{
    public static CommandDefinition Status { get; } = new(
        "status",
        "Counts the work of each service, workflow and limit by state.",
        [],
        context => Run(context, async reader => WorkOutput.Describe(await reader.GetOverviewAsync(context.Cancellation))))
    { Role = PbmRole.Viewer };

    public static CommandDefinition Show { get; } = new(
        "show",
        "Lists the work in one state.",
        [
            WorkArguments.Name,
            WorkArguments.CreateState(Enum.GetValues<BackgroundState>()),
            .. WorkArguments.Filters,
            ArgumentDefinition.FlagOf("details", "show the arguments and the whole error of each item", "--details"),
            ArgumentDefinition.Switch(
                "count", $"the maximum number of items to show, from 1 to {BackgroundReader.MaxPageSize}", "50", "-n", "--count"),
            ArgumentDefinition.Switch("after", "the continuation token that the previous page has printed", null, "--after"),
        ],
        context => ShowAsync(context).ExplainFailuresAsync());

    public static CommandDefinition Errors { get; } = new(
        "errors",
        "Groups failed or retrying work by its errors.",
        [
            WorkArguments.Name,
            WorkArguments.CreateState([BackgroundState.Failed, BackgroundState.Retrying, BackgroundState.Queued])
                with { Mandatory = false, Default = "failed" },
            .. WorkArguments.Filters,
        ],
        context => Run(context, async reader =>
            WorkOutput.Describe(
                await reader.GroupErrorsAsync(WorkArguments.Parse(context.Arguments), BackgroundReader.MaxRead, context.Cancellation))));

    private static IAsyncEnumerable<Output> Run(CommandContext context, Func<BackgroundReader, Task<Output>> read)
    {
        return RunAsync().ExplainFailuresAsync();

        async IAsyncEnumerable<Output> RunAsync()
        {
            yield return await read(GetReader(context));
        }
    }

    /// <summary>Each item is its own document, because a page with whole errors can exceed the size of one message to the client.</summary>
    private static async IAsyncEnumerable<Output> ShowAsync(CommandContext context)
    {
        var arguments = context.Arguments;
        var page = await GetReader(context).ListAsync(
            WorkArguments.Parse(arguments), arguments.ParseCount(BackgroundReader.MaxPageSize),
            arguments.Value("after"), context.Cancellation);
        foreach (var output in WorkOutput.Describe(page, arguments.Has("details")))
        {
            yield return output;
        }
    }

    private static BackgroundReader GetReader(CommandContext context)
    {
        StoreAccess.GetStore(context);
        return context.Services.GetRequiredService<BackgroundReader>();
    }
}
