using Akka.Actor;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Services;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>
/// Creates this node's services once everything that their constructors may need exists. Only then does the node look for its
/// cluster, so that no request arrives before the services exist.
/// </summary>
/// <remarks>
/// If the store is unavailable, the host starts without the services. The process can then report that it is alive, and what it waits for.
/// </remarks>
internal sealed class ServiceStartup(
    MeshRuntime runtime,
    StoreConnection connection,
    NodeTopics topics,
    MailSweep sweep,
    IServiceProvider provider,
    IHostApplicationLifetime lifetime,
    TimeProvider clock,
    ILoggerFactory logs) : IHostedService, IDisposable
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource<IActorRef> _mesh = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _abandoned = new();
    private Task _remainingStartup = Task.CompletedTask; // the rest of a startup that waits for the store
    private volatile ServiceFactory? _factory;
    private bool _hasBegun;

    /// <summary>The name of the service that is being created; null or empty before the first one.</summary>
    public string? ServiceBeingCreated => _factory?.Current;

    /// <summary>Called when the node's actors have started, and its routing actor can be resolved.</summary>
    /// <param name="mesh">The supervisor of the node's actors.</param>
    public void OnActorsStarted(IActorRef mesh) => _mesh.TrySetResult(mesh);

    /// <summary>
    /// Cancels the startup of a stopping node. The node stops waiting for its store and for constructors, and joins no cluster.
    /// </summary>
    public void Abandon()
    {
        try
        {
            _abandoned.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // A WebApplicationFactory stops the host while the application's own Run stops and disposes of it.
        }
    }

    /// <exception cref="MeshConfigurationException">Services cannot be created. The exception lists the reason for each.</exception>
    /// <remarks>With <c>ConfigureAkka</c>, <see cref="ApplicationStartup"/> calls this method first, and the host's call does nothing.</remarks>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_hasBegun)
        {
            return;
        }

        _hasBegun = true;
        foreach (var step in provider.GetServices<IStartupStep>())
        {
            step.Run();
        }

        var stop = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping, _abandoned.Token);
        using var hostGivesUp = cancellationToken.Register(Abandon);
        var waitingForStore = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var start = StartAsync(() => waitingForStore.TrySetResult(), stop);
        if (await Task.WhenAny(start, waitingForStore.Task).ConfigureAwait(false) == start)
        {
            await start.ConfigureAwait(false);
            if (!lifetime.ApplicationStopping.IsCancellationRequested) // a stop is not a failed start
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
        else
        {
            _remainingStartup = ExitOnFailureAsync(start);
        }
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Abandon();
        return _remainingStartup.WaitAsync(cancellationToken); // so that the startup cannot open the store after the node has closed it
    }

    public void Dispose() => _abandoned.Dispose();

    private async Task StartAsync(Action onWaitingForStore, CancellationTokenSource stop)
    {
        using (runtime.Node.Tracker?.Enter())
        using (stop)
        {
            try
            {
                var mesh = await _mesh.Task.WaitAsync(stop.Token).ConfigureAwait(false);
                if (runtime.Lifecycle.Ending is null)
                {
                    await OpenStoreAsync(onWaitingForStore, stop.Token).ConfigureAwait(false);
                    foreach (var step in provider.GetServices<IStartupStep>())
                    {
                        await step.OnStoreOpenedAsync(stop.Token).ConfigureAwait(false);
                    }

                    await WatchPausesAsync().ConfigureAwait(false);
                    var typed = provider.GetRequiredService<TypedServiceSet>();
                    await runtime.StartTopicsAsync(topics, provider.GetRequiredService<MeshClient>(), typed, stop.Token).ConfigureAwait(false);
                    HideInternalMethods();
                    runtime.StartQueries(provider, lifetime.ApplicationStopping);
                    await CreateServicesAsync(stop.Token).ConfigureAwait(false);
                    runtime.StartWorkers(provider.GetRequiredService<NodeWorkers>(), typed);
                    sweep.Start();
                    StartKeptKeySweeps();
                    StartEmptyKeySweep();
                    provider.GetRequiredService<VersionWatch>().Start();
                    provider.GetRequiredService<ScheduleDeclarer>().Start(() => runtime.State.Readiness.IsReady);
                    runtime.HasServices = true;
                    mesh.Tell(MeshActor.FindCluster.Instance, ActorRefs.NoSender);
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // The host shuts down normally.
            }
        }
    }

    private Task WatchPausesAsync() => connection.IsOpen && runtime.Options.Services.Any(service => service.ReceivesMessages)
        ? provider.GetRequiredService<PauseWatcher>().StartAsync()
        : Task.CompletedTask;

    private void HideInternalMethods()
    {
        var typed = provider.GetRequiredService<TypedServiceSet>();
        foreach (var host in runtime.Services.All)
        {
            if (typed.Find(host.Definition.Name) is { } service && service.Contract.Methods.Any(method => method.IsInternal))
            {
                host.IsInternalCall = service.IsInternalCall;
            }
        }
    }

    private void StartKeptKeySweeps()
    {
        var typed = provider.GetRequiredService<TypedServiceSet>();
        var sweeps = runtime.Services.All.OfType<KeyedHost>()
            .Where(host => host.Definition is { IsDurable: true, Name: not TopicKey.Service })
            .Select(host => new KeptKeySweep(
                host, typed.Find(host.Definition.Name), connection, runtime.Node, () => runtime.State.View)
            {
                HoldsReminders = runtime.Options.Keys.HoldsReminders,
                IsRoutedHere = key => runtime.Router.Routes.FindServer(host.Definition.Name, key) == runtime.Self,
            });
        KeptKeySweep.StartAll([.. sweeps], connection, runtime.Node.RequestClock, lifetime.ApplicationStopping);
    }

    private void StartEmptyKeySweep()
    {
        var hosts = runtime.Services.Keyed.Where(host => host.Definition is { IsDurable: true, IsStrict: true });
        _ = new EmptyKeySweep([.. hosts], connection, runtime.Node.RequestClock, () => runtime.View).RunAsync(lifetime.ApplicationStopping);
    }

    private async Task OpenStoreAsync(Action onWaitingForStore, CancellationToken cancellation)
    {
        var membership = new TableMembership(() => runtime.View, runtime.DescribeRow, runtime.Directory);
        try
        {
            await connection.OpenAsync(membership, ReportWaiting, cancellation).ConfigureAwait(false);
        }
        catch (StoreRefusedException refusal)
        {
            ClearWaiting();
            throw new MeshConfigurationException([refusal.Message]);
        }

        ClearWaiting();
        if (runtime.Options.Keys.HoldsReminders && connection.IsOpen)
        {
            runtime.Node.Log.RemindersHeld();
        }

        void ReportWaiting(string reason)
        {
            var message = $"startup is waiting for the state store: {reason}.";
            runtime.WaitsFor = message.TrimEnd('.');
            runtime.State.StoreFault = new(message, OthersDoBetter: true);
            onWaitingForStore();
        }

        void ClearWaiting()
        {
            runtime.WaitsFor = null;
            runtime.State.StoreFault = null;
        }
    }

    /// <summary>Exits the node if its startup fails after the host has started, when the exception can no longer fail the host.</summary>
    private async Task ExitOnFailureAsync(Task start)
    {
        try
        {
            await start.ConfigureAwait(false);
        }
        catch (MeshConfigurationException exception)
        {
            runtime.End(ExitCode.BadConfiguration, string.Join(' ', exception.Faults));
        }
        catch (Exception exception) // any exception would also have failed the host's startup
        {
            runtime.End(ExitCode.Removed, $"The node's services failed to start: {exception}");
        }
    }

    /// <summary>Runs constructors on a dedicated thread, so that a constructor that never returns does not delay a shutdown.</summary>
    private async Task CreateServicesAsync(CancellationToken cancellation)
    {
        var log = logs.CreateLogger("Mesh");
        var factory = _factory = new ServiceFactory(runtime, provider, log);
        var creation = Task.Factory.StartNew(
            () => factory.CreateAsync(cancellation), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();
        while (await Task.WhenAny(creation, Task.Delay(LogInterval, clock, cancellation)).ConfigureAwait(false) != creation)
        {
            cancellation.ThrowIfCancellationRequested();
            log.ServiceTakesLong(factory.Current);
        }

        var errors = await creation.ConfigureAwait(false);
        if (!errors.IsEmpty)
        {
            throw new MeshConfigurationException(errors);
        }
    }
}
