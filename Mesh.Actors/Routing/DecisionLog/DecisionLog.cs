using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Mesh.Routing;

/// <summary>The latest routing decisions of a node, in memory of a fixed size. Thread-safe.</summary>
/// <remarks>
/// Writers take the next slot by incrementing a counter; each processor has slots of its own, so that writers rarely meet. Recording
/// takes no lock and allocates nothing, except for the first decision of an epoch. A decision that is being written, or that two
/// threads wrote at once, does not match its checksum and is left out by readers. A mark for each slot would make every request wait
/// for memory that is in no cache.
/// </remarks>
internal sealed class DecisionLog
{
    private const int MaxEpochs = 256;
    private const int MinPerStripe = 64;

    private readonly Stripe[] _stripes;
    private readonly Queue<DecisionEpoch> _epochs = new();
    private int _epoch;

    /// <param name="capacity">The most decisions to keep; 0 for none.</param>
    public DecisionLog(int capacity)
    {
        var most = (int)BitOperations.RoundUpToPowerOf2((uint)Environment.ProcessorCount);
        var stripes = Math.Clamp(capacity / MinPerStripe, capacity == 0 ? 0 : 1, most);
        stripes = stripes == 0 ? 0 : 1 << BitOperations.Log2((uint)stripes);
        _stripes = [.. Enumerable.Range(0, stripes).Select(_ => new Stripe(Math.Max(1, capacity / stripes)))];
    }

    /// <summary>Whether decisions are recorded.</summary>
    public bool IsOn => _stripes.Length > 0;

    /// <summary>Starts new epochs for a table that is about to be published.</summary>
    public void Begin(RouteTable table)
    {
        foreach (var routes in table.Services.Values)
        {
            routes.Epoch = Interlocked.Increment(ref _epoch);
            routes.IsLogged = false;
        }
    }

    /// <summary>Records a decision in place of the oldest.</summary>
    public void Record(ServiceRoutes routes, in RecordedRequest request, in Route route, in CandidateSnapshot snapshot, TimeSpan now)
    {
        if (!IsOn)
        {
            return;
        }

        if (!routes.IsLogged)
        {
            AddEpoch(routes);
        }

        var stripe = _stripes[Thread.GetCurrentProcessorId() & (_stripes.Length - 1)];
        var decision = new Decision
        {
            At = now.Ticks,
            Position = request.Position,
            Tried = request.Tried.Length == 0 ? 0 : BitsOf(routes, request.Tried),
            Barred = snapshot.Barred,
            Doubted = snapshot.Doubted,
            Full = snapshot.Full,
            Epoch = routes.Epoch,
            Member = (short)route.Member,
            Attempt = (byte)Math.Min(request.Attempt, byte.MaxValue),
            Rule = route.Rule,
            Flags = (request.Key is null ? DecisionFlags.None : DecisionFlags.Keyed)
                | (route.UsedPeerState ? DecisionFlags.UsedPeerState : DecisionFlags.None),
        };
        decision.Checksum = decision.Sum();
        stripe.Next() = decision;
    }

    /// <summary>The recorded decisions, oldest first, with their epochs. Leaves out decisions that are being written.</summary>
    public (ImmutableArray<Decision> Decisions, ImmutableArray<DecisionEpoch> Epochs) Read()
    {
        var decisions = new List<Decision>();
        foreach (var stripe in _stripes)
        {
            stripe.CopyTo(decisions);
        }

        DecisionEpoch[] known;
        lock (_epochs)
        {
            known = [.. _epochs];
        }

        var numbers = known.Select(epoch => epoch.Number).ToHashSet();
        var used = decisions.Select(decision => decision.Epoch).ToHashSet();
        return (
            [.. decisions.Where(decision => numbers.Contains(decision.Epoch)).OrderBy(decision => decision.At)],
            [.. known.Where(epoch => used.Contains(epoch.Number))]);
    }

    private void AddEpoch(ServiceRoutes routes)
    {
        lock (_epochs)
        {
            if (routes.IsLogged)
            {
                return;
            }

            _epochs.Enqueue(DecisionEpoch.Of(routes));
            if (_epochs.Count > MaxEpochs)
            {
                _epochs.Dequeue();
            }

            routes.IsLogged = true;
        }
    }

    private static ulong BitsOf(ServiceRoutes routes, string[] names)
    {
        ulong bits = 0;
        for (var member = 0; member < Math.Min(routes.Peers.Length, CandidateSnapshot.MaxMembers); member++)
        {
            bits |= CandidateSnapshot.Bit(Array.IndexOf(names, routes.Peers[member].Name) >= 0, member);
        }

        return bits;
    }

    private sealed class Stripe(int capacity)
    {
        private readonly Decision[] _slots = GC.AllocateArray<Decision>(capacity, pinned: true);
        private Counter _counter;

        public ref Decision Next()
        {
            var claimed = Interlocked.Increment(ref _counter.Claimed) - 1;
            return ref _slots[(int)((ulong)claimed % (ulong)_slots.Length)];
        }

        public void CopyTo(List<Decision> decisions)
        {
            for (var index = 0; index < _slots.Length; index++)
            {
                var copy = _slots[index];
                if (copy.Checksum == copy.Sum())
                {
                    decisions.Add(copy);
                }
            }
        }
    }

    [StructLayout(LayoutKind.Explicit, Size = 128)]
    private struct Counter
    {
        [FieldOffset(64)]
        public long Claimed;
    }
}
