using System.Collections.Immutable;
using Mesh.Background;
using Mesh.Inspection;
using Mesh.Storage;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>Translates the arguments of <c>state parked</c>, <c>retry</c> and <c>drop</c> into filters of background work.</summary>
internal static class ParkedArguments
{
    public static ImmutableArray<ArgumentDefinition> Filters { get; } =
    [
        ArgumentDefinition.Switch("receiver", "only messages to this key", null, "--key"),
        ArgumentDefinition.Switch("prefix", "only messages to keys that start with this text", null, "--prefix"),
        ArgumentDefinition.Switch("method", "only messages for this method, as \"state parked\" shows it", null, "--method"),
    ];

    public static bool HasFilter(CommandArguments arguments) => Filters.Any(filter => arguments.Has(filter.Name));

    /// <summary>Returns a filter for each selected service that has messages. A null service selects all services.</summary>
    /// <exception cref="CommandFailedException">The arguments are invalid.</exception>
    public static async Task<BackgroundFilter[]> ParseFiltersAsync(CommandContext context, string? service)
    {
        var arguments = context.Arguments;
        if (service is null && HasFilter(arguments))
        {
            throw new CommandFailedException("--key, --prefix and --method need the name of a service.");
        }

        var (key, prefix) = (arguments.Value("receiver"), arguments.Value("prefix"));
        if (key is not null && prefix is not null)
        {
            throw new CommandFailedException("--key and --prefix cannot be combined. Use one of them.");
        }

        if (prefix is "")
        {
            throw new CommandFailedException("--prefix is empty. To select all keys, leave it out.");
        }

        var services = await GetWorkStore(context).RunAsync(tables => tables.ListServicesAsync());
        return
        [
            .. services.Where(name => service is null || name == service).Order(StringComparer.Ordinal)
                .Select(name => CreateFilter(name) with { Key = key, KeyPrefix = prefix, Method = arguments.Value("method") }),
        ];
    }

    /// <summary>Returns the parked message that has a number, and the filter that selects only this message.</summary>
    /// <exception cref="CommandFailedException">No such message is parked.</exception>
    public static async Task<(WorkRow Message, BackgroundFilter Filter)> FindAsync(CommandContext context, long number) =>
        await GetWorkStore(context).ReadRowsAsync([number]).FirstOrDefaultAsync(context.Cancellation) is [{ State: WorkState.Failed } row]
            ? (row, CreateFilter(row.Key.Service) with { Ids = [WorkIds.ForMessage(number)] })
            : throw new CommandFailedException($"There is no parked message {number}.");

    /// <summary>Changes one message. Returns false if the message is no longer parked.</summary>
    public static async Task<bool> TryChangeAsync(CommandContext context, BackgroundAction action, BackgroundFilter filter)
    {
        var run = context.Services.GetRequiredService<BackgroundChanger>()
            .RunAsync(action, filter, pacer: null, onlyCounts: false, context.Cancellation);
        return (await run.LastAsync(context.Cancellation)).Changed > 0;
    }

    /// <summary>Changes the matching messages of a service. Returns progress lines, and then the output for the result.</summary>
    /// <exception cref="CommandFailedException">The arguments are invalid, or no message matches.</exception>
    public static async IAsyncEnumerable<Output> ChangeAllAsync(
        CommandContext context, BackgroundAction action, string service, bool onlyCounts, Func<BackgroundActionResult, Output> describe)
    {
        var clock = context.Services.GetRequiredService<NodeContext>().RequestClock;
        var pacer = action == BackgroundAction.Retry ? CommandPacer.Parse(context.Arguments, clock) : null;
        var (progress, result) = (new CommandProgress(clock), new BackgroundActionResult());
        if (await ParseFiltersAsync(context, service) is [var filter])
        {
            var changer = context.Services.GetRequiredService<BackgroundChanger>();
            await foreach (var current in changer.RunAsync(action, filter, pacer, onlyCounts, context.Cancellation))
            {
                result = current;
                if (progress.IsDue)
                {
                    yield return progress.Report($"Found {result.Matched:N0}, and changed {result.Changed:N0} so far.");
                }
            }
        }

        yield return result.Matched > 0 ? describe(result) : throw new CommandFailedException(DescribeNoMatch(context.Arguments, service));
    }

    public static string DescribeNoMatch(CommandArguments arguments, string? service)
    {
        if (HasFilter(arguments))
        {
            return $"No parked message to {service} matches.";
        }

        return service is null ? "No message is parked." : $"No message to {service} is parked.";
    }

    private static BackgroundFilter CreateFilter(string service) =>
        new() { Name = service, State = BackgroundState.Failed, IsOnlyNumbered = true };

    private static WorkStore GetWorkStore(CommandContext context)
    {
        StoreAccess.GetStore(context); // its error names the nodes that have a store
        return context.Services.GetRequiredService<WorkStore>();
    }
}
