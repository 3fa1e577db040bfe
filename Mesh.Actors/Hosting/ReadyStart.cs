using Mesh.Keys;
using Mesh.Storage;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>Delays the host's startup until its node runs requests and messages, so that a test can begin at once.</summary>
internal sealed class ReadyStart(IMeshState state, StoreConnection connection, StoreHealth health, IHostApplicationLifetime lifetime)
    : IHostedService
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    /// <summary>Completes when neither the first message nor the first read has to wait for a periodic task.</summary>
    public static async Task WaitAsync(
        IMeshState state, StoreConnection connection, StoreHealth health, CancellationToken cancellationToken)
    {
        await state.WaitUntilReadyAsync(cancellationToken).ConfigureAwait(false);

        // Until the node has read the node table, keys ignore notifications of messages, and leave those messages to the sweep.
        await connection.Sharing.WaitUntilClaimsAreAllowedAsync(cancellationToken).ConfigureAwait(false);
        if (connection.Provider?.HealthCheckInterval is not null)
        {
            await health.CheckAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, lifetime.ApplicationStopping);
        timeout.CancelAfter(MaxWait);
        var ready = WaitAsync(state, connection, health, timeout.Token);

        // A test that creates its database through the host's services can do so only after the start.
        await Task.WhenAny(ready, connection.DatabaseFoundMissing).ConfigureAwait(false);
        await timeout.CancelAsync().ConfigureAwait(false);
        try
        {
            await ready.ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is OperationCanceledException or StoreUnavailableException)
        {
            // Tests that need no service continue. Other tests learn from their requests what the node lacks.
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
