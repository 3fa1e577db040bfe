namespace Mesh.Services;

/// <content>Evicts idle keys when the key limit is reached, or when memory is short.</content>
internal sealed partial class KeyedServiceActor
{
    private static readonly TimeSpan EvictionInterval = TimeSpan.FromSeconds(1); // each run scans all keys

    private TimeSpan? _madeRoomAt;
    private TimeSpan? _checkedMemoryAt;

    /// <summary>Evicts keys at the key limit. Returns false if no key can leave, or if the last run was less than a second ago.</summary>
    private bool TryMakeRoom()
    {
        if (_host.Now - _madeRoomAt < EvictionInterval)
        {
            return false;
        }

        _madeRoomAt = _host.Now;
        EvictOlderHalf(static _ => true, minIdle: 1);
        return _keys < _host.KeyLimit;
    }

    /// <summary>Stored keys can be loaded again, so those that have nothing more to do leave before they fill the heap.</summary>
    private void TrimIfMemoryIsShort()
    {
        if (_keys < _host.CacheLimit || _host.Now - _checkedMemoryAt < EvictionInterval)
        {
            return;
        }

        _checkedMemoryAt = _host.Now;
        if (_host.Memory.IsShort)
        {
            EvictOlderHalf(static handler => !handler.HasWaitingWork, minIdle: KeyMemory.MinCachedKeys);
        }
    }

    private void OnEvict(TimeSpan cutoff)
    {
        foreach (var (_, activation) in _host.Activations)
        {
            if (activation.LastUsed <= cutoff && !activation.Handler.HasWaitingWork && activation.TryClose())
            {
                Stop(activation, DeactivationReason.Idle);
            }
        }
    }

    /// <summary>Stops the keys that lose nothing by that, and have been idle for the average time of such keys or longer.</summary>
    private void EvictOlderHalf(Func<IKeyHandler, bool> mayLeave, int minIdle)
    {
        var now = _host.Now;
        var (idle, total) = (0L, 0L);
        foreach (var (_, activation) in _host.Activations)
        {
            if (activation is { IsIdle: true, Handler.IsEmpty: true } && mayLeave(activation.Handler))
            {
                idle++;
                total += IdleMilliseconds(activation);
            }
        }

        if (idle < minIdle)
        {
            return;
        }

        foreach (var (_, activation) in _host.Activations)
        {
            if (IdleMilliseconds(activation) >= total / idle && mayLeave(activation.Handler) && activation.TryClose())
            {
                Stop(activation, DeactivationReason.Idle);
            }
        }

        long IdleMilliseconds(Activation activation) => (long)(now - activation.LastUsed).TotalMilliseconds;
    }
}
