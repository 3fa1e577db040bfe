using System.Collections.Immutable;
using Akka.Actor;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>The current voters with their indexes, and how many are a majority. Thread-safe.</summary>
/// <remarks>
/// An address keeps its index for as long as the process runs, so that what was counted for one voter never counts for another. Read
/// <see cref="Now"/> once to get several consistent values.
/// </remarks>
internal sealed class Quorum
{
    /// <summary>The index of a node that is not a voter.</summary>
    public const int None = -1;

    private VoterSet _now;

    private Quorum(VoterList list, HostPort self)
    {
        Own = self;
        MajorityAtStart = Voters.Majority(list.Addresses.Length);
        _now = VoterSet.Of(list, known: [], self, TimeSpan.MinValue);
    }

    /// <summary>Raised when the voters have changed, on the thread that changed them.</summary>
    public event Action? Changed;

    /// <summary>The address of this node's control plane.</summary>
    public HostPort Own { get; }

    /// <summary>How many voters were a majority when this process started: see <see cref="JoinBlock"/>.</summary>
    public int MajorityAtStart { get; }

    /// <summary>The current voters.</summary>
    public VoterSet Now => Volatile.Read(ref _now);

    /// <inheritdoc cref="VoterSet.List"/>
    public VoterList List => Now.List;

    /// <inheritdoc cref="VoterList.Addresses"/>
    public ImmutableArray<HostPort> Addresses => Now.List.Addresses;

    /// <summary>The number of voters; 1 to 7.</summary>
    public int Count => Addresses.Length;

    /// <inheritdoc cref="VoterSet.Majority"/>
    public int Majority => Now.Majority;

    /// <inheritdoc cref="VoterSet.Self"/>
    public int Self => Now.Self;

    public static Quorum Of(NodeOptions node) => new(Voters.ListOf(node), Voters.AddressOf(node));

    /// <summary>Returns the index of the voter whose control plane has this address, or <see cref="None"/>.</summary>
    public int IndexOf(Address address) => IndexOf(Voters.AddressOf(address));

    /// <inheritdoc cref="IndexOf(Address)"/>
    public int IndexOf(HostPort address) => Now.IndexOf(address);

    /// <summary>Replaces the voters. One caller at a time; <see cref="Announce"/> must follow.</summary>
    /// <param name="list">The new list.</param>
    /// <param name="clock">Returns the monotonic time. Only grants for pings sent after this call count for the new list.</param>
    public void Use(VoterList list, Func<TimeSpan> clock)
    {
        var known = Now.Known;
        Volatile.Write(ref _now, VoterSet.Of(list, known, Own, TimeSpan.MaxValue)); // no ping can be newer
        Volatile.Write(ref _now, VoterSet.Of(list, known, Own, clock()));
    }

    /// <summary>Raises <see cref="Changed"/>.</summary>
    public void Announce() => Changed?.Invoke();
}

/// <summary>The voters at one moment. Immutable.</summary>
/// <param name="List">Their list.</param>
/// <param name="Known">All addresses that ever were a voter's, by their indexes.</param>
/// <param name="Indexes">The indexes of the current voters, in the order of the list.</param>
/// <param name="Self">This node's index, or <see cref="Quorum.None"/>.</param>
/// <param name="Since">
/// Since when this node uses the list, on the monotonic clock; <see cref="TimeSpan.MinValue"/> for its first one.
/// </param>
internal sealed record VoterSet(VoterList List, ImmutableArray<HostPort> Known, ImmutableArray<int> Indexes, int Self, TimeSpan Since)
{
    /// <summary>How many voters are a majority.</summary>
    public int Majority => Voters.Majority(Indexes.Length);

    /// <summary>
    /// How many voters it takes to rule out that a node has a lease: so many that the rest are no majority. Once the voters have changed,
    /// this must itself be a majority, since other nodes may still use the previous list or already the next.
    /// </summary>
    public int Veto => List.Number == 0 ? Indexes.Length - Majority + 1 : Majority;

    public static VoterSet Of(VoterList list, ImmutableArray<HostPort> known, HostPort self, TimeSpan since)
    {
        known = [.. known, .. list.Addresses.Except(known)];
        ImmutableArray<int> indexes = [.. list.Addresses.Select(address => known.IndexOf(address))];
        return new(list, known, indexes, list.Addresses.Contains(self) ? known.IndexOf(self) : Quorum.None, since);
    }

    /// <summary>Returns the index of the current voter with this address, or <see cref="Quorum.None"/>.</summary>
    public int IndexOf(HostPort address)
    {
        foreach (var index in Indexes)
        {
            if (Known[index] == address)
            {
                return index;
            }
        }

        return Quorum.None;
    }
}
