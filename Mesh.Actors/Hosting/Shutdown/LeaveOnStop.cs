using Akka;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>
/// Lets the node drain and leave the cluster before the host stops anything. The keys that it gives up have another owner only then, and
/// requests at the program's own ports would wait for one until their deadline.
/// </summary>
/// <param name="provider">Supplies the actor system, which does not exist before the services have started.</param>
internal sealed class LeaveOnStop(IServiceProvider provider) : IHostedLifecycleService
{
    private readonly TaskCompletionSource _servicesStopped = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Completes when other nodes have the keys. The node then still forwards requests while the services that were added after it stop, such as
    /// the server of an ASP.NET Core application; at most as long as that phase of its shutdown may take.
    /// </summary>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        var shutdown = CoordinatedShutdown.Get(provider.GetRequiredService<ActorSystem>());
        if (shutdown.ShutdownReason is not null)
        {
            return;
        }

        provider.GetRequiredService<MeshRuntime>().ManagedNode.Drain.ApplicationStopped = _servicesStopped.Task;
        var hasLeft = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        shutdown.AddTask(CoordinatedShutdown.PhaseClusterExiting, "stop-host", async () =>
        {
            hasLeft.TrySetResult();
            await _servicesStopped.Task.ConfigureAwait(false);
            return Done.Instance;
        });
        var ended = shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance);
        Task hasEnded = Task.WhenAny(hasLeft.Task, ended).WaitAsync(cancellationToken);
        await hasEnded.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // a host that gives up in the middle must not crash for it
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        _servicesStopped.TrySetResult();
        return Task.CompletedTask;
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
