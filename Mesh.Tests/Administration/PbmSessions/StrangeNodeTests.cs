using System.Net;
using System.Net.Sockets;
using System.Text;
using Mesh.Inspection;
using Mesh.Inspection.Protocol;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Administration;

/// <summary>How the client handles something that is no node, or a broken or hostile one.</summary>
public sealed class StrangeNodeTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly FakeTimeProvider _clock = new();

    public StrangeNodeTests() => _listener.Start();

    private string Address => _listener.LocalEndpoint.ToString()!;

    public void Dispose() => _listener.Dispose();

    [Theory]
    [InlineData(15)]
    [InlineData(1.5, "--timeout", "1.5")]
    [InlineData(60, "--timeout", "60")]
    public async Task ASilentListenerIsGivenUpAfterTheTimeout(double seconds, params string[] options)
    {
        var run = ClientRun.Of([Address, "actor", "system", .. options], _clock);
        using var node = new RawClient(await _listener.AcceptSocketAsync());
        await node.ReceiveAsync<Hello>();
        _clock.Advance(TimeSpan.FromSeconds(seconds));

        (await run).AssertFailed(3, "Cannot connect", Address, "no node answered", FormattableString.Invariant($"within {seconds} s"));
    }

    [Theory]
    [InlineData("HTTP/1.1 400 Bad Request\r\n", "speaks HTTP")]
    [InlineData("SSH-2.0-OpenSSH_9.6\r\n", "759,714,643 bytes", "65,536")]
    [InlineData("\u0003\0\0\0{}\n", "0 known messages", "exactly one")]
    public async Task WhatIsNoPbmHostIsSaidToBeNone(string answer, params string[] how)
    {
        var run = ClientRun.Of([Address, "actor", "system"]);
        using var node = new RawClient(await _listener.AcceptSocketAsync());
        await node.SendBytesAsync(Encoding.ASCII.GetBytes(answer));

        (await run).AssertFailed(3, ["Cannot connect", Address, "does not use a pbm protocol", .. how]);
    }

    [Fact]
    public async Task ANodeUnderTlsIsRecognizedAndWhatItWantsIsNamed()
    {
        var run = ClientRun.Of([Address, "actor", "system"]);
        using var node = new RawClient(await _listener.AcceptSocketAsync());
        await node.SendBytesAsync(0x15, 3, 3, 0, 2, 2, 10); // a TLS alert

        (await run).AssertFailed(3, "Cannot connect", Address, "speaks TLS", "--certificate FILE", "PBM_CERTIFICATE");
    }

    [Fact]
    public async Task AListenerThatHangsUpIsAnErrorOfConnecting()
    {
        var run = ClientRun.Of([Address, "actor", "system"]);
        using (var node = new RawClient(await _listener.AcceptSocketAsync()))
        {
            await node.ReceiveAsync<Hello>();
        }

        (await run).AssertFailed(3, "Cannot connect", Address, "closed the connection", "--certificate FILE", "PBM_CERTIFICATE");
    }

    [Fact]
    public async Task ARefusalIsPrintedHarmless()
    {
        var run = ClientRun.Of([Address, "actor", "system"]);
        using var node = new RawClient(await _listener.AcceptSocketAsync());
        await node.ReceiveAsync<Hello>();
        await node.SendAsync(new HelloRefused("not \u001b[31mtoday"));

        Assert.Equal(
            new(3, "", $"pbm: Cannot connect to {Address}: the node refused the session: not \\u001b[31mtoday\n"), await run);
    }

    [Fact]
    public async Task AVersionThatWasNotOfferedIsNotAccepted()
    {
        var run = ClientRun.Of([Address, "actor", "system"]);
        using var node = new RawClient(await _listener.AcceptSocketAsync());
        await node.ReceiveAsync<Hello>();
        await node.SendAsync(new HelloAccepted(ProtocolVersion.Max + 1, "node1"));

        Assert.Equal(3, (await run).ExitCode);
    }

    [Fact]
    public async Task PalettesThatBreakTheRulesAreNotBelieved()
    {
        var run = ClientRun.Of([Address, "a", "b"]);
        using var node = new RawClient(await _listener.AcceptSocketAsync());
        await node.OfferAsync(new PaletteDescription("\u001b[2J", "x", [new("b", "y", [])]));

        var ended = await run;
        Assert.Equal(3, ended.ExitCode);
        Assert.Contains("the name is \"\\u001b[2J\"", ended.Error);
    }

    [Fact]
    public async Task PalettesWithoutEndAreNotBelieved()
    {
        var run = ClientRun.Of([Address, "a", "b"]);
        using var node = new RawClient(await _listener.AcceptSocketAsync());
        await node.ReceiveAsync<Hello>();
        await node.SendAsync(new HelloAccepted(1, "node1"));
        for (var i = 0; i <= 256; i++)
        {
            await node.SendAsync(new Palettes([new($"p{i}", "x", [new("b", "y", [])])], Final: false));
        }

        var ended = await run;
        Assert.Equal(3, ended.ExitCode);
        Assert.Contains("the server offers more than 256 palettes", ended.Error);
    }

    [Fact]
    public async Task ANodeThatDiesDuringACommandIsAFailureAfterWhatItSaid()
    {
        var run = ClientRun.Of([Address, "a", "b"]);
        using (var node = new RawClient(await _listener.AcceptSocketAsync()))
        {
            await node.OfferAsync(new PaletteDescription("a", "x", [new("b", "y", [])]));
            await node.ReceiveAsync<CommandRequest>();
            await node.SendAsync(new CommandResponse([Output.LineOf("first")], Final: false));
        }

        var ended = await run;
        Assert.Equal("first\n", ended.Output);
        (ended with { Output = "" }).AssertFailed(1, Address, "was lost", "closed the connection");
    }

    [Fact]
    public async Task AnAnswerThatIsNoneIsAFailure()
    {
        var run = ClientRun.Of([Address, "a", "b"]);
        using var node = new RawClient(await _listener.AcceptSocketAsync());
        await node.OfferAsync(new PaletteDescription("a", "x", [new("b", "y", [])]));
        await node.ReceiveAsync<CommandRequest>();
        await node.SendAsync(new HelloAccepted(1, "again"));

        (await run).AssertFailed(1, "unexpected", "HelloAccepted");
    }
}
