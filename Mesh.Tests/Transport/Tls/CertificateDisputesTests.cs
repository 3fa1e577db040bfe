using Akka.Actor;
using Mesh.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Transport;

public sealed class CertificateDisputesTests
{
    private static readonly Address Peer = new("akka.ssl.tcp", "mesh", "peer", 4053);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _clock = new();
    private readonly CertificateDisputes _disputes;

    public CertificateDisputesTests() => _disputes = new(_clock, keptFor: 4 * Second);

    [Fact]
    public void ADisputeLastsFromItsFirstReportForAsLongAsOthersFollow()
    {
        for (var attempt = 0; attempt < 10; attempt++)
        {
            _disputes.RefusedBy(Peer);
            _clock.Advance(Second);
        }

        Assert.Equal(10 * Second, _disputes.DurationOf(Peer.ToString()));

        _clock.Advance(4 * Second);
        Assert.Null(_disputes.DurationOf(Peer.ToString()));
        _disputes.RefusedBy(Peer);
        Assert.Equal(TimeSpan.Zero, _disputes.DurationOf(Peer.ToString()));
    }

    [Fact]
    public void WhatThisNodeRefusesSaysMoreThanThatItIsRefused()
    {
        _disputes.RefusedBy(Peer);
        _disputes.Refuse(Peer, new("it has ended", period: null));
        _disputes.RefusedBy(Peer);

        Assert.Equal("it has ended", Assert.Single(_disputes.Open).Fault);
    }

    [Fact]
    public void OneLostConnectionConfirmsNothing()
    {
        _disputes.RefusedBy(Peer);
        Assert.False(Assert.Single(_disputes.Open).IsConfirmed);

        _clock.Advance(Second);
        Assert.False(Assert.Single(_disputes.Open).IsConfirmed);

        _disputes.RefusedBy(Peer);
        Assert.True(Assert.Single(_disputes.Open).IsConfirmed);
    }

    [Fact]
    public void AConnectionEndsIt()
    {
        _disputes.RefusedBy(Peer);
        _disputes.Settle(Peer);

        Assert.Empty(_disputes.Open);
    }
}
