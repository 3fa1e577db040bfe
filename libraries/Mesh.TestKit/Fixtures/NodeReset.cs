using Akka.Actor;
using Mesh.Administration;
using Mesh.Background;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Services;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit.Fixtures;

/// <summary>The steps of one reset on one node. <see cref="ClusterReset"/> takes all nodes through each step together.</summary>
internal sealed class NodeReset(IServiceProvider services)
{
    /// <summary>
    /// The number of builder steps after a reset. One step registers and scans the index of an empty service, but another step may still be
    /// in progress.
    /// </summary>
    private const int IndexSteps = 2;

    private readonly IBackgroundWork[] _background = [.. services.GetServices<IBackgroundWork>()];
    private readonly Dictionary<KeyedHost, Task> _unloads = [];

    public MeshRuntime Runtime { get; } = services.GetRequiredService<MeshRuntime>();

    public StoreConnection Connection { get; } = services.GetRequiredService<StoreConnection>();

    public StoreHealth Health { get; } = services.GetRequiredService<StoreHealth>();

    private NodeTopics Topics { get; } = services.GetRequiredService<NodeTopics>();

    /// <summary>Makes the node reject or accept new work.</summary>
    public void SetSuspended(bool isSuspended)
    {
        Runtime.Node.IsResetting = isSuspended;
        Runtime.Router.IsSuspended = isSuspended ? IsSuspended : null;
        foreach (var host in Runtime.Services.Keyed)
        {
            host.IsSuspended = isSuspended;
        }
    }

    /// <summary>Cancels all work, and deactivates all keys. Returns descriptions of the work that has not ended yet.</summary>
    public List<string> StopWork()
    {
        var remaining = _background.SelectMany(work => work.DescribeRunning()).ToList();
        Array.ForEach(_background, work => work.Discard());
        foreach (var host in Runtime.Services.All.Where(host => IsSuspended(host.Definition.Name)))
        {
            var isUnloaded = host.Keyed is not { } keyed || TryUnload(keyed);
            if (host.Pending > 0)
            {
                Runtime.Services.CancelAll(host.Definition.Name);
                remaining.Add($"a method of '{host.Definition.Name}'");
            }
            else if (!isUnloaded)
            {
                remaining.Add($"the deactivation of a key of '{host.Definition.Name}'");
            }
        }

        remaining.AddRange(Runtime.Router.CancelWaiting(IsSuspended).Select(service => $"a method of '{service}'"));
        Topics.Mail?.RetryNow();
        if (Topics is { Mail.IsEmpty: false } or { Transient.HasUnsentEvents: true })
        {
            remaining.Add("events in memory");
        }

        if (Connection.IsOpen && Connection.Store.IsBusy)
        {
            remaining.Add("the store");
        }

        return remaining;
    }

    /// <summary>Closes the streams that no caller is reading. As when a stream expires, its exceptions have no receiver.</summary>
    public async Task CloseStreamsAsync() =>
        await Task.WhenAll(services.GetRequiredService<TypedServiceSet>().All.Select(service => service.CloseStreamsAsync()))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Drops what the node remembers outside of its keys, and registers the indexes that the test has deleted.</summary>
    public async Task ForgetAsync()
    {
        Runtime.Services.ForgetReplies();
        Runtime.Node.ThrottledLog.Clear(); // an error of this test must not hide the same error in the next test's log
        services.GetRequiredService<MailboxLimits>().Clear();
        services.GetRequiredService<FailingReminders>().Clear();
        services.GetRequiredService<PauseWatcher>().Clear();
        services.GetRequiredService<WorkCountCache>().Invalidate();
        services.GetRequiredService<ScheduleReports>().ClearAlarms(_ => true);
        if (!Runtime.Options.TransientTopics.IsEmpty)
        {
            services.GetRequiredService<TransientFeeds>().DropEvents();
        }

        foreach (var handler in services.GetRequiredService<QueryDispatcher>().Handlers)
        {
            for (var step = 0; step < IndexSteps && handler.Queries is { Indexes.Members.IsEmpty: false } queries; step++)
            {
                await queries.Builder.StepAsync().ConfigureAwait(false);
            }
        }
    }

    public void RewindListeners() => services.GetRequiredService<Listeners>().Rewind();

    /// <summary>
    /// Returns whether a reset suspends a service. Transient events are delivered and then dropped, because a lost batch would show as a
    /// gap in the next test.
    /// </summary>
    private static bool IsSuspended(string service) => service != TopicKey.TransientService;

    private bool TryUnload(KeyedHost host)
    {
        if (!_unloads.TryGetValue(host, out var unload))
        {
            var drained = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            host.Owner?.Tell(new KeyedServiceActor.Drain(drained), ActorRefs.NoSender);
            _unloads[host] = unload = drained.Task;
        }
        else if (!unload.IsCompleted)
        {
            host.Owner?.Tell(KeyedServiceActor.ReadersEnded.Instance, ActorRefs.NoSender); // only a draining host sends this itself
        }

        return (unload.IsCompleted || host.Owner is null) && host.Background.Count.Running == 0;
    }
}
