using Mesh.Contracts;

namespace Mesh.Services;

/// <summary>Stops the strict keys of a draining node, and keeps them available to the calls that a drain waits for. Thread-safe.</summary>
/// <remarks>
/// Unless the replica stands aside, the keys get another owner only after the drain. A hook or a running method that calls such a key would
/// therefore wait for itself. Its call runs on this node instead, and may activate a key again. The next round stops that key.
/// </remarks>
/// <param name="hosts">The node's strict services.</param>
/// <param name="isOnDrainingNode">Returns whether a call's key is on this node, or on another node that drains.</param>
internal sealed class KeyDrain(IReadOnlyList<KeyedHost> hosts, Func<CallChain, bool> isOnDrainingNode)
{
    /// <summary>Hooks that activate each other's keys would never end.</summary>
    public const int MaxRounds = 8;

    private readonly List<(KeyedHost Host, Activation Activation)> _hooked =
        [.. from host in hosts from key in host.Activations where key.Value.HasDeactivationHook select (host, key.Value)];

    private volatile bool _isExhausted;
    private volatile bool _hasStoppedForStandIns;

    /// <summary>Whether all rounds have been used, so that no call may activate a key.</summary>
    public bool IsExhausted => _isExhausted;

    /// <summary>Whether the hook of an idle key has not ended. Such a hook must find the keys that it calls with their state in memory.</summary>
    /// <remarks>A busy key does not count, because all other keys would wait for its call. For one thread at a time.</remarks>
    public bool AwaitsHooks()
    {
        _hooked.RemoveAll(key => key.Host.Activations.GetValueOrDefault(key.Activation.Key) != key.Activation
            && key.Host.Stopping.GetValueOrDefault(key.Activation.Key) != key.Activation);
        return _hooked.Exists(static key => key.Activation.GetRunning() is null);
    }

    /// <summary>Returns whether the drain of some node waits for one of these calls.</summary>
    public bool IsAwaited(CallChain? chain)
    {
        for (var call = chain; call is not null; call = call.Caller)
        {
            if (isOnDrainingNode(call))
            {
                return true;
            }
        }

        return false;
    }

    /// <exception cref="OperationCanceledException">The drain has timed out. All keys have been told to stop.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        Attach(this);
        try
        {
            _isExhausted = !await TryStopInRoundsAsync(cancellationToken).ConfigureAwait(false);
            if (_isExhausted)
            {
                await StopKeysAsync(onlyWithHooks: false, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            Attach(null);
            await StopKeysAsync(onlyWithHooks: false, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Stops the stored keys at once, without waiting for the rounds. Called repeatedly while other replicas can take those keys.</summary>
    /// <remarks>A key that a hook has activated again must stop when the replica stands aside, because it then refuses all calls.</remarks>
    public void StopForStandIns()
    {
        foreach (var host in hosts)
        {
            if (host.Strict is { StandAside: not null } keys && (keys.StandsAside || !_hasStoppedForStandIns) && !host.Activations.IsEmpty)
            {
                _ = host.StopKeysAsync(onlyWithHooks: false, CancellationToken.None); // the rounds wait for these keys
            }
        }

        _hasStoppedForStandIns = true;
    }

    /// <summary>Keys with hooks stop first, so that the keys which they call still have their state in memory.</summary>
    private async Task<bool> TryStopInRoundsAsync(CancellationToken cancellationToken)
    {
        for (var round = 0; round < MaxRounds; round++)
        {
            var hasHooks = hosts.Any(host => host.Activations.Any(key => key.Value.HasDeactivationHook));
            await StopKeysAsync(hasHooks, cancellationToken).ConfigureAwait(false);
            if (!hasHooks && hosts.All(host => host.Keys == 0))
            {
                return true;
            }
        }

        return false;
    }

    private Task StopKeysAsync(bool onlyWithHooks, CancellationToken cancellationToken) =>
        Task.WhenAll(hosts.Select(host => host.StopKeysAsync(onlyWithHooks, cancellationToken)));

    private void Attach(KeyDrain? drain)
    {
        foreach (var host in hosts)
        {
            host.KeyDrain = drain;
        }
    }
}
