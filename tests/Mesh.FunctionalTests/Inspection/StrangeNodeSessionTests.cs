using System.Net;
using System.Net.Sockets;
using System.Text;
using Mesh.Inspection;
using Mesh.Inspection.Protocol;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>
/// Sessions in a real pseudo-terminal whose node dies, sends nonsense or stops answering. pbm reports this in one line, and
/// connects again for the next command.
/// </summary>
public sealed class StrangeNodeSessionTests : IAsyncLifetime, IDisposable
{
    private static readonly PaletteDescription Palette = new("a", "x", [new("b", "y", [])]);

    private readonly string _state = Directory.CreateTempSubdirectory("pbm-").FullName;
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private PbmInTerminal _pbm = null!;
    private RawClient _node = null!;

    private string Address => _listener.LocalEndpoint.ToString()!;

    private string Prompt => $"[{Address}] pbm> ";

    public async Task InitializeAsync()
    {
        _listener.Start();
        _pbm = PbmInTerminal.Start(Address, _state);
        _node = await AcceptAsync();
        await _node.OfferAsync(Palette);
        await _pbm.HasLastRowAsync(Prompt);
    }

    public async Task DisposeAsync()
    {
        await _pbm.DisposeAsync();
        Directory.Delete(_state, recursive: true);
    }

    public void Dispose()
    {
        _node.Dispose();
        _listener.Dispose();
    }

    [Fact]
    public async Task ANodeThatDiesDuringACommandIsToldAfterWhatItSaid()
    {
        await AskAsync();
        await _node.SendAsync(new CommandResponse([Output.LineOf("first")], Final: false));
        await _pbm.ShowsAsync("\nfirst\n");
        _node.Dispose();

        var error = await _pbm.ShowsErrorAsync(Address, "was lost", "closed the connection");
        await _pbm.ShowsAsync($"\n{error}\nconnection to host terminated.\n{Prompt.TrimEnd()}");
        await IsConnectedAgainAsync();
    }

    [Fact]
    public async Task AFrameOfAGigabyteIsRefusedByItsLength()
    {
        await AskAsync();
        await _node.SendBytesAsync(0, 0, 0, 0x40); // little-endian

        await _pbm.ShowsAsync("a frame declares 1,073,741,824 bytes, and the maximum is 65,536\n");
        await _pbm.ShowsAsync($"connection to host terminated.\n{Prompt.TrimEnd()}");
        await IsConnectedAgainAsync();
    }

    [Fact]
    public async Task ANodeThatFallsSilentIsGivenUpAfterTheTimeout()
    {
        await AskAsync(" --timeout 1");

        await _pbm.ShowsAsync("\npbm: \"a b\" timed out after 1 s. Use --timeout to allow more time.\n");
        await _pbm.ShowsAsync($"connection to host terminated.\n{Prompt.TrimEnd()}");
        await IsConnectedAgainAsync();
    }

    [Fact]
    public async Task WhatAnswersInItsPlaceAndIsNoNodeIsToldAndTheSessionStays()
    {
        _node.Dispose();
        await _pbm.ShowsAsync($"connection to host terminated.\n{Prompt.TrimEnd()}");
        await _pbm.TypeAsync("a b\r");
        _node = await AcceptAsync();
        await _node.SendBytesAsync(Encoding.ASCII.GetBytes("HTTP/1.1 400 Bad Request\r\n"));

        var error = await _pbm.ShowsErrorAsync("Cannot connect", Address, "does not use a pbm protocol", "speaks HTTP");
        await _pbm.ShowsAsync($"reconnecting to {Address}\n{error}\n");
        await IsConnectedAgainAsync();
    }

    private async Task AskAsync(string options = "")
    {
        await _pbm.TypeAsync($"a b{options}\r");
        await _node.ReceiveAsync<CommandRequest>();
    }

    /// <summary>Checks that the next command reaches a healthy node.</summary>
    private async Task IsConnectedAgainAsync()
    {
        _node.Dispose();
        await _pbm.TypeAsync("a b\r");
        _node = await AcceptAsync();
        await _node.OfferAsync(Palette);
        await _node.ReceiveAsync<CommandRequest>();
        await _node.SendAsync(new CommandResponse([Output.LineOf("well again")], Final: true));
        await _pbm.ShowsAsync($"\nreconnecting to {Address}\nsuccessfully connected to [127.0.0.1]:{((IPEndPoint)_listener.LocalEndpoint).Port}\n");
        await _pbm.ShowsAsync("\nwell again\n");
        await _pbm.TypeAsync("exit\r");
        Assert.Equal(0, await _pbm.EndedAsync());
    }

    private async Task<RawClient> AcceptAsync() => new(await _listener.AcceptSocketAsync());
}
