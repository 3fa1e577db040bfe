using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>Lets the start of a host end when its node accepts requests, so that a test can begin at once.</summary>
internal sealed class ReadyStart(IMeshState state, IHostApplicationLifetime lifetime) : IHostedService
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, lifetime.ApplicationStopping);
        timeout.CancelAfter(MaxWait);
        try
        {
            await state.WaitUntilReadyAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Tests that need no service go on. The others learn from their requests what the node lacks.
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
