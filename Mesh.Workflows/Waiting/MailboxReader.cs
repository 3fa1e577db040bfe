using Mesh.Invoking;
using Mesh.Persistence;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>Reads which messages wait for the instances of one workflow. Thread-safe.</summary>
internal sealed class MailboxReader(WorkflowDefinition definition, StoreConnection connection, TimeProvider clock)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns the oldest sent starts of a key: at most one more than a cancellation can stop.</summary>
    /// <exception cref="PostponedException">The store is unavailable.</exception>
    public async Task<IReadOnlyList<MessageName>> ListStartsAsync(string key)
    {
        using var deadline = new StoreDeadline(clock, Timeout, CancellationToken.None);
        try
        {
            return await connection.Store
                .ListMailAsync(new(definition.Service, key), definition.StartNames, StoppedStarts.MaxMessages + 1, deadline.OrStopped)
                .ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreUnavailableException or StoreRefusedException)
        {
            throw new PostponedException($"cannot read the waiting messages of {definition.Service}/{key}: {exception.Message}");
        }
    }
}
