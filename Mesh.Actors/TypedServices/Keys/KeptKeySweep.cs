using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>Activates the keys of one service that are kept active and that this node serves, and watches their reminders.</summary>
/// <remarks>
/// The store is searched soon after each change of the cluster, and then at growing intervals. A service that cannot keep keys active is
/// searched too, at the longest interval, because an earlier version of the service may have left such keys.
/// </remarks>
/// <param name="host">The service's keys on this node.</param>
/// <param name="service">The service; null for a service without a contract.</param>
/// <param name="store">The node's store.</param>
/// <param name="getView">Returns the members of the cluster.</param>
internal sealed class KeptKeySweep(KeyedHost host, TypedService? service, NodeStore store, Func<MeshView> getView)
{
    private const int MaxActivationsInFlight = 64;

    private static readonly TimeSpan Interval = MailSweep.Interval;
    private static readonly TimeSpan MaxSearchPause = TimeSpan.FromSeconds(30);

    private readonly bool _canKeepActive = service is { Class.CanKeepActive: true };
    private MeshView? _view;
    private TimeSpan _searchPause = MaxSearchPause;
    private TimeSpan _nextSearchAt;
    private Task _search = Task.CompletedTask;

    private string Name => host.Definition.Name;

    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(_canKeepActive ? Interval : MaxSearchPause, store.Clock, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stopping.IsCancellationRequested)
            {
                return;
            }

            var needsActivation = _canKeepActive && !RunDueReminders();
            if (_search.IsCompleted && IsSearchDue(needsActivation) && !store.HoldsReminders && store.Connection.Sharing.RunsMail(Name))
            {
                _search = SearchAsync(stopping); // not awaited, so that slow hooks do not delay reminders
            }
        }
    }

    private bool IsSearchDue(bool needsActivation)
    {
        var (now, view) = (store.Clock.Monotonic(), getView());
        if (!ReferenceEquals(view, _view) || needsActivation)
        {
            (_view, _searchPause, _nextSearchAt) = (view, Interval, now);
        }

        if (now < _nextSearchAt)
        {
            return false;
        }

        _nextSearchAt = now + _searchPause;
        _searchPause = _searchPause * 2 < MaxSearchPause ? _searchPause * 2 : MaxSearchPause;
        return true;
    }

    /// <summary>Returns false if a key that is kept active has lost its state, for example after a commit with an unknown outcome.</summary>
    private bool RunDueReminders()
    {
        if (service!.Live.KeptKeys == 0)
        {
            return true;
        }

        var areAllLoaded = true;
        foreach (var (_, activation) in host.Activations)
        {
            if (activation.Handler is LiveKeyHandler { Key.IsKept: true } handler && host.RefusalAtBegin(activation) is null)
            {
                areAllLoaded &= handler.TryRunDueReminders();
            }
        }

        return areAllLoaded;
    }

    private async Task SearchAsync(CancellationToken stopping)
    {
        try
        {
            DuePlace? next = null;
            do
            {
                var found = await store.Store.FindKeptActiveAsync(Name, next, stopping).ConfigureAwait(false);
                foreach (var batch in found.Keys.Select(key => key.Key).Where(NeedsActivation).Chunk(MaxActivationsInFlight))
                {
                    await Task.WhenAll(batch.Select(ActivateAsync)).ConfigureAwait(false);
                }

                next = found.Next;
            }
            while (next is not null);
        }
        catch (Exception exception) when (exception is StoreUnavailableException or StoreRefusedException or ObjectDisposedException)
        {
            _view = null; // searches again soon; the mail sweep reports the outage
        }
    }

    private bool NeedsActivation(string key) => host.RefusalOf(host.PositionOf(key), out _) is null
        && !(host.Activations.GetValueOrDefault(key)?.Handler is LiveKeyHandler handler && handler.TryRunDueReminders());

    private async Task ActivateAsync(string key)
    {
        var sink = new ActivationSink();
        var deadline = host.Now + host.Definition.BackgroundTimeout;
        host.Accept(new IncomingRequest(0, sink, Name, key, Payload: default, deadline) { InternalKind = RequestKind.Activation });
        var answer = await sink.Answer.ConfigureAwait(false);
        if (answer.Outcome != Outcome.Replied && answer.Reason is not (Reason.Moved or Reason.NoLease))
        {
            store.Log.Of($"{Name} kept").KeptKeyNotActivated(key, Name, answer.Detail ?? $"{answer.Reason}");
        }
    }

    private sealed class ActivationSink : IReplySink
    {
        private readonly TaskCompletionSource<AttemptReply> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<AttemptReply> Answer => _answer.Task;

        public void Reply(ulong id, in AttemptReply answer) => _answer.TrySetResult(answer);
    }
}
