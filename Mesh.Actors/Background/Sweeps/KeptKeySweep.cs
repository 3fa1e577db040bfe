using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Activates the keys of one service that are kept active and that this node serves, and watches their reminders.</summary>
/// <remarks>
/// The store is searched soon after each change of the cluster, and then at growing intervals. At the longest interval, one statement
/// checks all services of the node. That includes services that cannot keep keys active, because an earlier version may have left such
/// keys.
/// </remarks>
/// <param name="host">The service's keys on this node.</param>
/// <param name="service">The service; null for a service without a contract.</param>
/// <param name="connection">The node's store.</param>
/// <param name="node">The node's clock and log.</param>
/// <param name="getView">Returns the members of the cluster.</param>
internal sealed class KeptKeySweep(
    KeyedHost host, TypedService? service, StoreConnection connection, NodeContext node, Func<MeshView> getView)
{
    private const int MaxActivationsInFlight = 64;

    private static readonly TimeSpan Interval = MailRules.SweepInterval;
    private static readonly TimeSpan MaxSearchPause = TimeSpan.FromSeconds(30);

    private readonly bool _canKeepActive = service is { Class.CanKeepActive: true };
    private MeshView? _view;
    private TimeSpan _searchPause = MaxSearchPause;
    private TimeSpan _nextSearchAt;
    private int _isSearching; // 1 during a search, which either of two loops can start

    /// <summary>Whether background work is held back after a restore.</summary>
    public bool HoldsReminders { get; init; }

    /// <summary>Returns whether the calls of a key are routed to this node. Every replica may stand in for an owner, but only one is chosen.</summary>
    public required Func<string, bool> IsRoutedHere { get; init; }

    private string Name => host.Definition.Name;

    private bool MaySearch => !HoldsReminders && connection.Sharing.RunsMail(Name);

    /// <summary>Starts the sweeps of a node's services.</summary>
    public static void StartAll(
        IReadOnlyList<KeptKeySweep> sweeps, StoreConnection connection, TimeProvider clock, CancellationToken stopping)
    {
        foreach (var sweep in sweeps.Where(sweep => sweep._canKeepActive))
        {
            WorkPool.Queue(started => _ = started.RunAsync(stopping), sweep, preferLocal: false);
        }

        if (sweeps.Count > 0)
        {
            WorkPool.Queue(all => _ = CheckAllAsync(all, connection, clock, stopping), sweeps, preferLocal: false);
        }
    }

    private static async Task CheckAllAsync(
        IReadOnlyList<KeptKeySweep> sweeps, StoreConnection connection, TimeProvider clock, CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(MaxSearchPause, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stopping.IsCancellationRequested)
            {
                return;
            }

            string[] names = [.. sweeps.Where(sweep => sweep.MaySearch).Select(sweep => sweep.Name)];
            try
            {
                var found = names.Length == 0
                    ? []
                    : await connection.Store.FindServicesWithKeptKeysAsync(names, stopping).ConfigureAwait(false);
                foreach (var sweep in sweeps.Where(sweep => found.Contains(sweep.Name)))
                {
                    WorkPool.Queue(due => _ = due.SearchAsync(stopping), sweep, preferLocal: false);
                }
            }
            catch (Exception exception) when (IsStoreFailure(exception))
            {
                // The next round tries again, and the mail sweep reports the outage.
            }
        }
    }

    private static bool IsStoreFailure(Exception exception) =>
        exception is StoreUnavailableException or StoreRefusedException or ObjectDisposedException;

    private async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(Interval, node.RequestClock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stopping.IsCancellationRequested)
            {
                return;
            }

            var needsActivation = !RunDueReminders();
            if (Volatile.Read(ref _isSearching) == 0 && IsSearchDue(needsActivation) && MaySearch)
            {
                _ = SearchAsync(stopping); // not awaited, so that slow hooks do not delay reminders
            }
        }
    }

    /// <summary>
    /// Returns whether to search the store now. Once the pause has grown to the longest interval, only <see cref="CheckAllAsync"/> starts
    /// searches.
    /// </summary>
    private bool IsSearchDue(bool needsActivation)
    {
        var (now, view) = (node.RequestClock.Monotonic(), getView());
        if (!ReferenceEquals(view, _view) || needsActivation)
        {
            (_view, _searchPause, _nextSearchAt) = (view, Interval, now);
        }

        if (now < _nextSearchAt)
        {
            return false;
        }

        _nextSearchAt = _searchPause < MaxSearchPause ? now + _searchPause : TimeSpan.MaxValue;
        _searchPause *= 2;
        return true;
    }

    /// <summary>
    /// Starts the due reminders of the keys that are kept active. Returns false if such a key has lost its state, for example after a
    /// commit with an unknown outcome.
    /// </summary>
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
        if (Interlocked.Exchange(ref _isSearching, 1) == 1)
        {
            return;
        }

        try
        {
            DuePlace? next = null;
            do
            {
                var found = await connection.Store.FindKeptActiveAsync(Name, next, stopping).ConfigureAwait(false);
                foreach (var batch in found.Keys.Select(key => key.Key).Where(NeedsActivation).Chunk(MaxActivationsInFlight))
                {
                    await Task.WhenAll(batch.Select(ActivateAsync)).ConfigureAwait(false);
                }

                next = found.Next;
            }
            while (next is not null);
        }
        catch (Exception exception) when (IsStoreFailure(exception))
        {
            _view = null; // searches again soon; the mail sweep reports the outage
        }
        finally
        {
            Volatile.Write(ref _isSearching, 0);
        }
    }

    private bool NeedsActivation(string key) => host.RefusalOf(host.PositionOf(key), out _) is null
        && (host.Strict?.IsStandInAt(host.PositionOf(key)) != true || IsRoutedHere(key))
        && !(host.Activations.GetValueOrDefault(key)?.Handler is LiveKeyHandler handler && handler.TryRunDueReminders());

    private async Task ActivateAsync(string key)
    {
        var sink = new ActivationSink();
        var deadline = host.Now + host.Definition.BackgroundTimeout;
        host.Accept(new IncomingRequest(0, sink, Name, key, Payload: default, deadline) { InternalKind = RequestKind.Activation });
        var answer = await sink.Answer.ConfigureAwait(false);
        if (answer.Outcome != Outcome.Replied && answer.Reason is not (Reason.Moved or Reason.NoLease))
        {
            node.ThrottledLog.Of($"{Name} kept").KeptKeyNotActivated(key, Name, answer.Detail ?? $"{answer.Reason}");
        }
    }

    private sealed class ActivationSink : IReplySink
    {
        private readonly TaskCompletionSource<AttemptReply> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<AttemptReply> Answer => _answer.Task;

        public void Reply(ulong id, in AttemptReply answer) => _answer.TrySetResult(answer);
    }
}
