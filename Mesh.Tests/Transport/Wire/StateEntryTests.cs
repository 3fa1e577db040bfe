using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

public sealed class StateEntryTests
{
    [Fact]
    public void TheVotersComeWithAsManyFencesAsHaveRoom()
    {
        var voters = new VoterReport(
            new VoterList(3, [.. Enumerable.Range(1, VoterList.Most).Select(voter => new HostPort(new string('n', 252) + voter, voter))]), 4);

        var written = Written(new NodeState(true, 2, Fences(NodeState.MaxFences)) { Voters = voters });

        Assert.Equal(voters, written.Voters);
        Assert.NotEmpty(written.Fences);
        Assert.Null(Written(NodeState.Well).Voters);
    }

    [Theory]
    [InlineData("01006f" + "03000000" + "0700000000000000" + "0100730000000000000000" + "0000000000000000" + "01")] // term 0 is never relayed
    [InlineData("01000a" + "03000000" + "0700000000000000" + "0100730000000000000000" + "0100000000000000" + "01")] // a forged line
    [InlineData("414100")]
    [InlineData("01006f" + "03000000")]
    [InlineData("")]
    public void WhatCannotBeToldOnIsAFault(string hex) => Assert.Throws<WireProtocolException>(() =>
    {
        var entry = new EntryReader(Convert.FromHexString(hex));
        RingStateEntry.ReadRelayed(ref entry);
    });

    [Fact]
    public void OfTooManyFencesTheFirstAreTold() => Assert.Equal(
        Fences(NodeState.MaxFences).AsEnumerable(),
        Written(new NodeState(false, 1, Fences(NodeState.MaxFences + 1))).Fences);

    [Fact]
    public void OfFencesThatFitInNoEntryTheFirstAreTold()
    {
        var all = Fences(NodeState.MaxFences, NodeIdentity.MaxNameBytes);
        var state = new NodeState(false, 1, all);

        var update = Written(state).Fences;

        Assert.Equal(all.Take(update.Length), update);
        Assert.InRange(NodeStateEntry.RelayedSizeOf(state), Wire.MaxEntry - 400, Wire.MaxEntry);
    }

    [Theory]
    [InlineData(-1, 0)]
    [InlineData(0.1, 1)]
    [InlineData(4_000.5, 4_001)]
    public void ALeaseIsNeverSaidToEndTooEarly(double milliseconds, int update)
    {
        var fence = new Fence(new NodeIdentity("n", 1), TimeSpan.FromMilliseconds(milliseconds));

        Assert.Equal(TimeSpan.FromMilliseconds(update), Assert.Single(Written(new NodeState(false, 1, [fence])).Fences).LapsesIn);
    }

    [Theory]
    [InlineData("07000000000000000100730000000000000000" + "0000000000000080" + "01")] // a term below zero
    [InlineData("07000000000000000100730000000000000000" + "0000000000000000" + "02")] // neither released nor not released
    [InlineData("07000000000000000100530000000000000000" + "0000000000000000" + "01")] // S is not a valid service name
    [InlineData("07000000000000000000" + "0000000000000000" + "0000000000000000" + "01")] // nor is an empty one
    [InlineData("0700000000000000ffff73")]
    [InlineData("070000000000000001007300")]
    [InlineData("0000000000000000" + "0100730000000000000000" + "0000000000000000" + "01")] // no number
    [InlineData("0000000000000080" + "0100730000000000000000" + "0000000000000000" + "01")] // no counter reaches this
    [InlineData("")]
    public void WhatIsNoRingIsAFault(string hex) => Assert.Throws<WireProtocolException>(() =>
    {
        var entry = new EntryReader(Convert.FromHexString(hex));
        RingStateEntry.Read(ref entry);
    });

    [Theory]
    [InlineData("070000000000000002010000")] // neither draining nor not draining
    [InlineData("070000000000000000000000")] // no doubt
    [InlineData("070000000000000000090000")] // too much doubt
    [InlineData("07000000000000000001ffff")] // too many fences
    [InlineData("070000000000000000018100")] // one fence too many
    [InlineData("070000000000000000010100")] // a missing fence
    [InlineData("070000000000000000010100" + "01006e" + "01000000" + "81ee3600")] // a lease of an hour and a millisecond
    [InlineData("070000000000000000010100" + "01000a" + "01000000" + "00000000")] // a name that would forge a log line
    [InlineData("")]
    public void WhatIsNoNodeIsAFault(string hex) => Assert.Throws<WireProtocolException>(() =>
    {
        var entry = new EntryReader(Convert.FromHexString(hex));
        NodeStateEntry.Read(ref entry);
    });

    private static ImmutableArray<Fence> Fences(int count, int nameLength = 40) =>
    [
        .. Enumerable.Range(0, count).Select(
            i => new Fence(new NodeIdentity($"{i}".PadLeft(nameLength, 'n'), i), TimeSpan.FromMilliseconds(i))),
    ];

    private static NodeState Written(NodeState state)
    {
        var space = new byte[NodeStateEntry.SizeOf(state)];
        var entry = new EntryReader(space.AsSpan(1, NodeStateEntry.Write(new(state, 7), space) - 1));
        var read = NodeStateEntry.Read(ref entry);
        Assert.Equal((0, 7UL), (entry.Remaining, read.Number));
        return read.State;
    }
}
