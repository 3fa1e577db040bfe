namespace Mesh.Services;

/// <content>Evicts idle keys when the key limit is reached.</content>
internal sealed partial class KeyedServiceActor
{
    private static readonly TimeSpan MakeRoomInterval = TimeSpan.FromSeconds(1); // each run scans all keys

    private TimeSpan? _madeRoomAt;

    /// <summary>
    /// Passivates actors early: those that have been idle for the average time or longer, and hold no state. False if there are none, or if
    /// the last run was less than a second ago.
    /// </summary>
    private bool TryMakeRoom()
    {
        var now = _host.Now;
        if (now - _madeRoomAt < MakeRoomInterval)
        {
            return false;
        }

        _madeRoomAt = now;
        var (idle, total) = (0L, 0L);
        foreach (var (_, activation) in _host.Activations)
        {
            if (activation is { IsIdle: true, Handler.IsEmpty: true })
            {
                idle++;
                total += IdleMilliseconds(activation);
            }
        }

        if (idle == 0)
        {
            return false;
        }

        foreach (var (_, activation) in _host.Activations)
        {
            if (IdleMilliseconds(activation) >= total / idle && activation.TryClose())
            {
                Stop(activation, DeactivationReason.Idle);
            }
        }

        return _keys < _host.KeyLimit;

        long IdleMilliseconds(Activation activation) => (long)(now - activation.LastUsed).TotalMilliseconds;
    }
}
