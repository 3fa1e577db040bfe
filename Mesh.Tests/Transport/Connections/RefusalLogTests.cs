using System.Net;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Transport;

public sealed class RefusalLogTests
{
    private readonly ListLogger _log = new();
    private readonly FakeTimeProvider _clock = new();

    [Fact]
    public void OfOneAddressOneInTenSecondsIsToldAndTheOthersAreCounted()
    {
        var refusals = new RefusalLog(new(_log, _clock));
        for (var port = 1; port <= 10; port++)
        {
            refusals.Record(From(IPAddress.Loopback, port), "a frame is too long");
        }

        _clock.Advance(TimeSpan.FromSeconds(10));
        refusals.Record(From(IPAddress.Loopback, 11), "a frame is too short");

        Mentions.Each(
            _log.Lines.Select(line => line.Text),
            ["Refused", "127.0.0.1:1"],
            ["Refused", "127.0.0.1:11", "a frame is too short", "9 similar messages"]);
    }

    [Fact]
    public void APeerThatIsKnownIsNamed()
    {
        new RefusalLog(new(_log, _clock)).Record(From(IPAddress.Loopback, 1), "a frame is too short", "node2");

        Assert.StartsWith("Closed a connection of node2 from 127.0.0.1:1 to ", Assert.Single(_log.Lines).Text, StringComparison.Ordinal);
    }

    private static DefaultConnectionContext From(IPAddress address, int port) => new() { RemoteEndPoint = new IPEndPoint(address, port) };
}
