namespace Mesh.Membership;

/// <summary>Decides which of Akka's gossip messages an overloaded replica drops unread. Thread-safe.</summary>
/// <remarks>
/// All members prefer to gossip to the nodes that have not confirmed the latest change. The slowest node therefore gets the most messages, and
/// falls further behind. Each message has the whole list of members, and Akka repeats it, so a dropped message loses nothing.
/// </remarks>
internal sealed class GossipIntake
{
    /// <summary>So few members send too little to bury a node, and a dropped message would only delay their changes.</summary>
    private const int MaxMembersWithoutLimit = 6;

    private const int Burst = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private TimeSpan _paidUntil = TimeSpan.MinValue;

    /// <summary>Called for each message, with the monotonic time. Returns whether the node reads the message.</summary>
    public bool TryAdmit(bool isOverloaded, int members, TimeSpan now)
    {
        if (!isOverloaded || members <= MaxMembersWithoutLimit)
        {
            return true;
        }

        lock (_lock)
        {
            var paidUntil = (_paidUntil > now ? _paidUntil : now) + Interval;
            if (paidUntil - now > Burst * Interval)
            {
                return false;
            }

            _paidUntil = paidUntil;
            return true;
        }
    }
}
