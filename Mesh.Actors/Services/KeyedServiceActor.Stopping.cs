using Akka.Actor;

namespace Mesh.Services;

/// <content>
/// Requests that wait for a key to stop: limited like those that wait for its turn, and kept until their deadline at most.
/// </content>
internal sealed partial class KeyedServiceActor
{
    private static readonly TimeSpan ExpireInterval = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<string, StoppingKey> _stopping = [];

    /// <summary>Removes the key, which is stopping; requests for it wait until it has stopped.</summary>
    private StoppingKey Leave(Activation activation)
    {
        _host.Stopping[activation.Key] = activation;
        Remove(activation);
        return _stopping[activation.Key] = new(activation, new());
    }

    private void WaitForStop(StoppingKey key, Activate waiting)
    {
        if (key.Waiting.Count >= _host.Definition.MailboxLimit)
        {
            _host.RejectFull(waiting.Request);
            return;
        }

        key.Waiting.Enqueue(waiting);
        if (!Timers.IsTimerActive(ExpireWaiting.Instance))
        {
            Timers.StartPeriodicTimer(ExpireWaiting.Instance, ExpireWaiting.Instance, ExpireInterval);
        }
    }

    private void OnExpireWaiting()
    {
        var isAnyLeft = false;
        foreach (var (_, queue) in _stopping.Values)
        {
            for (var count = queue.Count; count > 0; count--)
            {
                var waiting = queue.Dequeue();
                if (_host.IsExpired(waiting.Request))
                {
                    _host.TurnAway(waiting.Request, ServiceHost.Expired);
                }
                else
                {
                    queue.Enqueue(waiting); // keeps the order
                }
            }

            isAnyLeft |= queue.Count > 0;
        }

        if (!isAnyLeft)
        {
            Timers.Cancel(ExpireWaiting.Instance);
        }
    }

    /// <summary>A key that is stopping, with the requests that wait until it has stopped.</summary>
    private sealed record StoppingKey(Activation Activation, Queue<Activate> Waiting);

    private sealed class ExpireWaiting : INoSerializationVerificationNeeded
    {
        public static ExpireWaiting Instance { get; } = new();
    }
}
