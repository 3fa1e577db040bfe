using System.Net;
using System.Net.Sockets;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Hosting;

/// <summary>Decisions that matter on Windows and macOS, tested on every system.</summary>
public sealed class PortabilityTests
{
    [Theory]
    [InlineData("::1 127.0.0.1", "127.0.0.1 ::1")]
    [InlineData("fd00::1 10.0.0.1", "fd00::1 10.0.0.1")]
    public void PreferIPv4_ResolvedAddresses_ReordersOnlyLoopback(string resolved, string expected) =>
        Assert.Equal(expected, string.Join(' ', LoopbackConnections.PreferIPv4([.. resolved.Split(' ').Select(IPAddress.Parse)])));

    [Theory]
    [InlineData("localhost", true)]
    [InlineData("LocalHost.", true)]
    [InlineData("127.0.0.1", true)]
    [InlineData("[::1]", true)]
    [InlineData("10.0.0.1", false)] // a lost packet must be sent again
    [InlineData("orders", false)]
    public void IsLoopbackHost_NameOrAddress_RecognizesThisMachine(string host, bool expected) =>
        Assert.Equal(expected, LoopbackConnections.IsLoopbackHost(host));

    [Fact]
    public async Task ConnectAsync_LocalhostListensOnIPv4Only_Connects()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();

        using var socket = await SocketDialler.ConnectAsync("localhost", ((IPEndPoint)listener.LocalEndpoint).Port, default);

        Assert.Equal(listener.LocalEndpoint, socket.RemoteEndPoint);
    }

    [Fact]
    public void FindMissing_DriveDoesNotExist_Throws()
    {
        var directory = Path.GetFullPath("state");

        var exception = Assert.Throws<DriveNotFoundException>(() => WritableFolder.FindMissing(directory, exists: _ => false));

        Mentions.All(exception.Message, Path.GetPathRoot(directory)!, "does not exist");
    }

    [Fact]
    public void Validate_TlsOnMacOSWithOtherSeeds_RefusesWithRemedy()
    {
        var node = TestDeployment.Options("mesh.node.seeds = [\"127.0.0.1:4053\", \"127.0.0.1:4063\"]").Node;

        Mentions.All(TlsPlatform.MacOS.Validate(node)!, "mesh.tls", "TLS 1.3", "macOS", "Linux containers");
        Assert.Null(TlsPlatform.OldWindows.Validate(node));
        Assert.Null(new TlsPlatform(Limitation: null).Validate(node));
    }

    [Fact]
    public void Report_TlsOnMacOSWithoutOtherSeeds_StartsWithAlarm()
    {
        var node = new NodeContext("node1", TimeProvider.System, NullLogger.Instance, Safeguards.All);

        TlsPlatform.MacOS.Report(node);

        Assert.Null(TlsPlatform.MacOS.Validate(TestDeployment.Options("").Node));
        Assert.Equal("tls-unsupported", Assert.Single(node.Alarms.All).Kind);
    }
}
