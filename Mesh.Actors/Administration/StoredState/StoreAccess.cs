using System.Globalization;
using Mesh.Inspection;
using Mesh.Persistence;
using Mesh.Storage;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>Gives commands the store of the node that they run on. What goes wrong there ends them with its reason.</summary>
internal static class StoreAccess
{
    /// <summary>The argument with a service's name.</summary>
    public static ArgumentDefinition Service(string description) =>
        ArgumentDefinition.Positional("service", description) with { Kind = ValueKinds.Service };

    /// <summary>Returns the store.</summary>
    /// <exception cref="CommandFailedException">The node has none, or has not opened it yet.</exception>
    public static StateStore StoreOf(CommandContext context) =>
        context.Services.GetService<StoreConnection>() is { IsOpen: true } connection
            ? connection.Store
            : throw new CommandFailedException(DescribeMissingStore(context.Services, "run the command on"));

    /// <summary>Asks the store once, and waits for its answer whatever the client does: it may have changed something.</summary>
    public static Task<T> AskStoreAsync<T>(this CommandContext context, Func<IStateArchive, Task<T>> ask) =>
        context.UseStoreAsync(store => ask(store.Archive));

    /// <summary>Uses the store, and converts its failures into errors of the command.</summary>
    public static async Task<T> UseStoreAsync<T>(this CommandContext context, Func<StateStore, Task<T>> ask)
    {
        try
        {
            return await ask(StoreOf(context));
        }
        catch (Exception fault) when (Explain(fault) is { } explained)
        {
            throw explained;
        }
    }

    /// <summary>Reads from the store what belongs to a service or a key.</summary>
    public static IAsyncEnumerable<StoredItem> ReadStoreAsync(
        this CommandContext context, string? service, string? key, long mostMessages, bool includesEntries,
        CancellationToken cancellation) =>
        StoreOf(context).Archive.ExportAsync(service, key, mostMessages, includesEntries, cancellation).ExplainFailuresAsync();

    /// <summary>Selects the parked messages of a service that match the command's filter.</summary>
    public static ParkedSelection SelectParked(this CommandContext context, string service) => new(
        StoreOf(context).Archive.Parked,
        ParkedArguments.ParseFilter(context.Arguments, service),
        context.Services.GetRequiredService<NodeContext>().RequestClock);

    /// <summary>Converts the store's failures during an enumeration into errors of the command.</summary>
    public static async IAsyncEnumerable<T> ExplainFailuresAsync<T>(this IAsyncEnumerable<T> source)
    {
        await using var items = source.GetAsyncEnumerator();
        while (await MoveNextAsync(items))
        {
            yield return items.Current;
        }
    }

    /// <summary>Reads a switch with a number of messages.</summary>
    /// <exception cref="CommandFailedException">It is none, or too large.</exception>
    public static int CountOf(this CommandArguments arguments, int most) =>
        int.TryParse(arguments.Required("count"), NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count >= 1 && count <= most
            ? count
            : throw new CommandFailedException($"-n is \"{arguments.Required("count")}\"; it must be a whole number from 1 to {most}.");

    /// <summary>Explains why a node has no open store.</summary>
    /// <param name="services">The node's services.</param>
    /// <param name="remedy">The words that precede the names of the nodes that have a store.</param>
    public static string DescribeMissingStore(IServiceProvider services, string remedy)
    {
        var state = services.GetRequiredService<IMeshState>();
        if (services.GetService<StoreConnection>()?.WaitReason is { } why)
        {
            return $"{state.NodeName} is waiting for its store: {why}.";
        }

        string[] others = [.. state.View.Members.Where(member => member.Services.Any(member.StoresStateOf)).Select(member => member.Name).Distinct()];
        return $"{state.NodeName} has no store: "
            + (others.Length == 0 ? "no node is configured to store the state of typed services (mesh.state)." : $"{remedy} "
                + $"{string.Join(" or ", others.Take(5))}.");
    }

    private static async ValueTask<bool> MoveNextAsync<T>(IAsyncEnumerator<T> items)
    {
        try
        {
            return await items.MoveNextAsync();
        }
        catch (Exception fault) when (Explain(fault) is { } explained)
        {
            throw explained;
        }
    }

    private static CommandFailedException? Explain(Exception fault) => fault switch
    {
        DatabaseException { Fault: DatabaseFault.InDoubt } =>
            new($"The store did not confirm the command, which may have taken effect: {fault.Message}"),
        DatabaseException => new($"The store could not run the command: {fault.Message}"),
        StoreRefusedException or StoreUnavailableException or MeshException => new(fault.Message),
        _ => null,
    };
}
