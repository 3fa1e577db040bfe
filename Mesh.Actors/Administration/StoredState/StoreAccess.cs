using System.Globalization;
using Mesh.Inspection;
using Mesh.Keys;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>Gives commands access to the store of their node, and converts the store's failures into command errors.</summary>
internal static class StoreAccess
{
    /// <summary>Defines the argument for a service's name.</summary>
    public static ArgumentDefinition Service(string description) =>
        ArgumentDefinition.Positional("service", description) with { Kind = ValueKinds.Service };

    /// <summary>Returns the store.</summary>
    /// <exception cref="CommandFailedException">The node has no store, or has not opened the store yet.</exception>
    public static StateStore GetStore(CommandContext context) =>
        context.Services.GetService<StoreConnection>() is { IsOpen: true } connection
            ? connection.Store
            : throw new CommandFailedException(DescribeMissingStore(context.Services, "run the command on"));

    /// <summary>Runs one operation on the store. The client cannot cancel the wait, because the operation may have changed data.</summary>
    public static Task<T> AskStoreAsync<T>(this CommandContext context, Func<IStateArchive, Task<T>> operation) =>
        context.UseStoreAsync(store => operation(store.Archive));

    /// <summary>Uses the store, and converts its failures into errors of the command.</summary>
    public static async Task<T> UseStoreAsync<T>(this CommandContext context, Func<StateStore, Task<T>> operation)
    {
        try
        {
            return await operation(GetStore(context));
        }
        catch (Exception exception) when (ToCommandError(exception) is { } commandError)
        {
            throw commandError;
        }
    }

    /// <summary>Reads the stored items of a service or a key.</summary>
    public static IAsyncEnumerable<StoredItem> ReadStoreAsync(
        this CommandContext context, string? service, string? key, long maxMessages, bool includesEntries,
        CancellationToken cancellation) =>
        PortableLinks.ExportAsync(GetStore(context).Archive, service, key, maxMessages, includesEntries, cancellation).ExplainFailuresAsync();

    /// <summary>Converts the store's failures during an enumeration into errors of the command.</summary>
    public static async IAsyncEnumerable<T> ExplainFailuresAsync<T>(this IAsyncEnumerable<T> source)
    {
        await using var items = source.GetAsyncEnumerator();
        while (await MoveNextAsync(items))
        {
            yield return items.Current;
        }
    }

    /// <summary>Parses the argument <c>count</c>.</summary>
    /// <exception cref="CommandFailedException">The value is not a whole number from 1 to the maximum.</exception>
    public static int ParseCount(this CommandArguments arguments, int max) =>
        int.TryParse(arguments.Required("count"), NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && count >= 1 && count <= max
            ? count
            : throw new CommandFailedException($"-n is \"{arguments.Required("count")}\"; it must be a whole number from 1 to {max}.");

    /// <summary>Explains why a node has no open store.</summary>
    /// <param name="services">The node's services.</param>
    /// <param name="remedy">The words that precede the names of the nodes that have a store.</param>
    public static string DescribeMissingStore(IServiceProvider services, string remedy)
    {
        var state = services.GetRequiredService<IMeshState>();
        if (services.GetService<StoreConnection>()?.WaitReason is { } reason)
        {
            return $"{state.NodeName} is waiting for its store: {reason}.";
        }

        string[] others = [.. state.View.Members.Where(member => member.Services.Any(member.StoresStateOf)).Select(member => member.Name).Distinct()];
        return $"{state.NodeName} has no store: "
            + (others.Length == 0 ? "no node is configured to store state (mesh.cluster.postgres or mesh.state)." : $"{remedy} "
                + $"{string.Join(" or ", others.Take(5))}.");
    }

    private static async ValueTask<bool> MoveNextAsync<T>(IAsyncEnumerator<T> items)
    {
        try
        {
            return await items.MoveNextAsync();
        }
        catch (Exception exception) when (ToCommandError(exception) is { } commandError)
        {
            throw commandError;
        }
    }

    private static CommandFailedException? ToCommandError(Exception exception) => exception switch
    {
        DatabaseException { Fault: DatabaseFault.InDoubt } =>
            new($"The store did not confirm the command, which may have taken effect: {exception.Message}"),
        DatabaseException => new($"The store could not run the command: {exception.Message}"),
        StoreRefusedException or StoreUnavailableException or MeshException => new(exception.Message),
        _ => null,
    };
}
