using Mesh.Inspection.Protocol;
using Mesh.Tests.Support;

namespace Mesh.Tests.Administration;

/// <summary>What a session does with clients that cancel, leave, stay silent or break the protocol.</summary>
public sealed class SessionProtocolTests : SessionTest
{
    [Theory]
    [InlineData("nothing", "x", "Unknown palette \"nothing\"", "palettes: actor, background, cluster, log, mesh, state, test, uptime.")]
    [InlineData("actor", "x", "\"actor\"", "no command \"x\"", "commands: system, hierarchy.")]
    [InlineData("actor", "system", "Unknown argument", "\"colour\"", "takes no arguments")]
    [InlineData("test", "many", "Unknown argument", "\"colour\"", "takes count.", "\nCOUNT is missing", "how many")]
    public async Task WhatAnOldClientStillKnowsIsRefusedWithWhatExists(string palette, string command, params string[] reason)
    {
        using var client = await ConnectAsync();
        await client.SendAsync(new CommandRequest(palette, command, [new("colour", "red")], false));

        var text = (await client.ReceiveAsync<CommandFailed>()).Text;
        Mentions.All(text, reason);
        Assert.Equal(reason.Count(part => part[0] == '\n'), text.Count(letter => letter == '\n')); // a line for each fault
    }

    [Fact]
    public async Task ACancelledCommandEndsAndTheSessionGoesOn()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(new CommandRequest("test", "follow", [], false));
        await Started.Task;
        await client.SendAsync(new Cancel());

        Assert.Equal("\"test follow\" was canceled.", (await client.ReceiveAsync<CommandFailed>()).Text);
        await Cancelled.Task;
        await client.SendAsync(new Cancel()); // too late to have an effect
        await client.SendAsync(new CommandRequest("actor", "system", [], false));
        Assert.Equal("akka://mesh", Text(await client.ReceiveAsync<CommandResponse>()));
    }

    [Fact]
    public async Task RequestsOneAfterTheOtherAreNeverTakenForACancel()
    {
        using var client = await ConnectAsync();
        for (var i = 0; i < 500; i++)
        {
            await client.SendAsync(new CommandRequest("actor", "system", [], false));
            Assert.Equal("akka://mesh", Text(await client.ReceiveAsync<CommandResponse>()));
        }
    }

    [Fact]
    public async Task ASecondCommandAtTheSameTimeEndsTheSession()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(new CommandRequest("test", "follow", [], false));
        await Started.Task;
        await client.SendAsync(new CommandRequest("actor", "system", [], false));

        Assert.Equal("\"test follow\" was canceled.", (await client.ReceiveAsync<CommandFailed>()).Text);
        Assert.Contains("while a command was still running", (await client.ReceiveAsync<CommandFailed>()).Text);
        Assert.Null(await client.ReceiveAsync());
    }

    [Fact]
    public async Task AClientThatLeavesEndsItsCommand()
    {
        var client = await ConnectAsync();
        await client.SendAsync(new CommandRequest("test", "follow", [], false));
        await Started.Task;
        client.Dispose();

        await Cancelled.Task;
    }

    [Theory]
    [InlineData(2, 9)]
    [InlineData(0, 0)]
    public async Task AClientOfAnotherVersionIsRefusedWithTheReason(int min, int max)
    {
        using var client = await Node.ConnectAsync();
        await client.SendAsync(new Hello(min, max, "test"));

        Mentions.All((await client.ReceiveAsync<HelloRefused>()).Reason, "client", $"versions {min} to {max}", "node", "1 to 1");
        Assert.Null(await client.ReceiveAsync());
    }

    [Fact]
    public async Task AWrongFirstMessageIsRefused()
    {
        using var client = await Node.ConnectAsync();
        await client.SendAsync(new PalettesRequest());

        Mentions.All((await client.ReceiveAsync<HelloRefused>()).Reason, "first message", "PalettesRequest", "Hello", "closed the connection");
        Assert.Null(await client.ReceiveAsync());
    }

    [Fact]
    public async Task AMessageThatOnlyANodeMaySendIsRefused()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(new CommandFailed("no"));

        Assert.StartsWith("Protocol error: a client sent CommandFailed", (await client.ReceiveAsync<CommandFailed>()).Text);
        Assert.Null(await client.ReceiveAsync());
    }

    [Theory]
    [InlineData(new byte[] { 0, 0, 0, 0 }, "length of 0")]
    [InlineData(new byte[] { 0xFF, 0xFF, 0xFF, 0xFF }, "4,294,967,295 bytes")]
    [InlineData(new byte[] { 0, 0, 0, 0x40 }, "1,073,741,824 bytes")]
    [InlineData(new byte[] { 3, 0, 0, 0, 1, 2, 3 }, "not contain a valid pbm message")]
    public async Task GarbageIsRefusedWithTheReasonAndTheNodeServesOthers(byte[] bytes, string reason)
    {
        using var client = await Node.ConnectAsync();
        await client.SendBytesAsync(bytes);

        Mentions.All((await client.ReceiveAsync<HelloRefused>()).Reason, "frame", reason);
        Assert.Null(await client.ReceiveAsync());
        Assert.Equal(0, (await ClientRun.Of($"{Node.Address} actor system")).ExitCode);
    }

    [Fact]
    public async Task AConnectionThatSaysNothingIsClosedAfterTenSeconds()
    {
        using var client = await Node.ConnectAsync();

        await AdvanceUntilAsync(client.ReceiveAsync<HelloRefused>(), TimeSpan.FromSeconds(10));
        Assert.Null(await client.ReceiveAsync());
    }

    [Fact]
    public async Task ASessionThatIsIdleIsClosedAfterFiveMinutes()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(new CommandRequest("actor", "system", [], false));
        await client.ReceiveAsync<CommandResponse>();

        var farewell = await AdvanceUntilAsync(client.ReceiveAsync<CommandFailed>(), TimeSpan.FromMinutes(5));
        Assert.Contains("idle for too long", farewell.Text);
        Assert.Null(await client.ReceiveAsync());
    }

    [Fact]
    public async Task TheSeventeenthSessionIsRefusedAndAPlaceBecomesFreeAgain()
    {
        var clients = new List<RawClient>();
        for (var i = 0; i < 16; i++)
        {
            clients.Add(await ConnectAsync());
        }

        var refused = await ClientRun.Of($"{Node.Address} actor system");
        Assert.Equal((3, ""), (refused.ExitCode, refused.Output));
        Assert.Contains("the node refused the session: the limit of 16 open pbm sessions is reached", refused.Error);

        clients.ForEach(client => client.Dispose());
        await UntilSessionsAsync(0);
        Assert.Equal(0, (await ClientRun.Of($"{Node.Address} actor system")).ExitCode);
    }

    private async Task UntilSessionsAsync(int count)
    {
        while (Node.Handler.Sessions != count)
        {
            await Task.Yield();
        }
    }

    // The host sets its timer slightly after its last answer, so that one step may come too early for it.
    private async Task<T> AdvanceUntilAsync<T>(Task<T> arrival, TimeSpan step)
    {
        while (!arrival.IsCompleted)
        {
            Clock.Advance(step);
            await Task.Yield();
        }

        return await arrival;
    }
}
