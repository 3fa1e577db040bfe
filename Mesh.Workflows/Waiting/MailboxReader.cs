using Mesh.Invoking;
using Mesh.Persistence;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>Reads which messages wait for the instances of one workflow. Thread-safe.</summary>
internal sealed class MailboxReader(string service, StoreConnection connection, TimeProvider clock)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <inheritdoc cref="IStateDatabase.ListMailMethodsAsync"/>
    /// <exception cref="PostponedException">The store is unavailable.</exception>
    public async Task<IReadOnlyList<string>> ListMethodsAsync(string key)
    {
        using var deadline = new StoreDeadline(clock, Timeout, CancellationToken.None);
        try
        {
            return await connection.Store.ListMailMethodsAsync(new(service, key), deadline.OrStopped).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreUnavailableException or StoreRefusedException)
        {
            throw new PostponedException($"cannot read the waiting messages of {service}/{key}: {exception.Message}");
        }
    }
}
