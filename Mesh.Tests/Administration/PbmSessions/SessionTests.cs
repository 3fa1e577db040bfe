using System.Text.Json;
using Mesh.Inspection.Protocol;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Tests.Administration;

/// <summary>What a session guarantees of the commands that it runs, and of their output.</summary>
public sealed class SessionTests : SessionTest
{
    [Fact]
    public async Task APaletteOfAServiceAuthorIsOfferedBesideTheBuiltInOnes() =>
        Assert.Contains("\ntest: What only this test needs.\n", (await ClientRun.Of(Node.Address)).Output);

    [Theory]
    [InlineData("test", "test")]
    [InlineData("tset", "actor background cluster log mesh state test uptime")] // so that the client can list them
    [InlineData(null, "actor background cluster log mesh state test uptime")]
    public async Task AClientGetsOnlyThePaletteThatItNamesIfThereIsOne(string? name, string expected)
    {
        using var client = await ConnectAsync();
        await client.SendAsync(new PalettesRequest { Palette = name });

        var names = new List<string>();
        while (await client.ReceiveAsync<Palettes>() is { Final: false } some)
        {
            names.AddRange(some.Items.Select(palette => palette.Name));
        }

        Assert.Equal(expected.Split(' '), names);
    }

    [Fact]
    public async Task ManyLinesArriveInOrderWhateverTheFrames()
    {
        var run = await ClientRun.Of($"{Node.Address} test many 20000");

        Assert.Equal(Enumerable.Range(1, 20_000).Select(i => $"line {i}"), run.Lines);
    }

    [Fact]
    public async Task ALineIsSentBeforeTheHandlerIsWaitedFor()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(new CommandRequest("test", "follow", [], false));

        foreach (var line in new[] { "one", "two", "three" })
        {
            await Feed.Writer.WriteAsync(line);
            var response = await client.ReceiveAsync<CommandResponse>();
            Assert.Equal((line, false), (Text(response), response.Final));
        }

        Feed.Writer.Complete();
        Assert.True((await client.ReceiveAsync<CommandResponse>()).Final);
    }

    [Fact]
    public async Task AnInterruptedClientExitsWith130AndTheHandlerIsCancelled()
    {
        using var interruption = new CancellationTokenSource();
        var run = ClientRun.Of([Node.Address, "test", "follow"], interrupted: interruption.Token);
        await Started.Task;
        await interruption.CancelAsync();

        Assert.Equal(new(130, "", ""), await run);
        await Cancelled.Task;
    }

    [Theory]
    [InlineData("test wait", 30)]
    [InlineData("test work", 30)]
    [InlineData("test work --timeout 2.5", 2.5)]
    [InlineData("test wait --timeout 2.5", 2.5)]
    [InlineData("test follow --timeout 2.5", 2.5)]
    public async Task ACommandThatDoesNotEndInTimeIsCancelledAndExitsWith4(string line, double seconds)
    {
        var run = ClientRun.Of([Node.Address, .. line.Split(' ')], Clock);
        await Started.Task;
        Clock.Advance(TimeSpan.FromSeconds(seconds));

        var command = string.Join(' ', line.Split(' ')[..2]);
        var error = FormattableString.Invariant($"pbm: \"{command}\" timed out after {seconds} s. Use --timeout to allow more time.\n");
        Assert.Equal(new(4, "", error), await run);
        await Cancelled.Task;
    }

    [Fact]
    public async Task Command_ReportsProgress_OutlastsTheDefaultTimeout()
    {
        var output = new ReadAlong();
        var run = ClientRun.Of([Node.Address, "test", "work"], Clock, output);
        foreach (var line in new[] { "one", "two", "three" })
        {
            await Feed.Writer.WriteAsync(line);
            await Eventually.Async(() => Task.FromResult($"{output}".Contains(line, StringComparison.Ordinal)), output.ToString, Patience);
            Clock.Advance(TimeSpan.FromSeconds(20));
        }

        Feed.Writer.Complete();
        Assert.Equal(new(0, "one\ntwo\nthree\n", ""), await run);
    }

    [Fact]
    public async Task Command_ReportsProgressWithJson_SendsAnEmptyResponse()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(new CommandRequest("test", "work", [], true));

        await Feed.Writer.WriteAsync("one");

        Assert.True(await client.ReceiveAsync<CommandResponse>() is { Parts: [], Final: false });
    }

    [Fact]
    public async Task ACommandThatStreamsHasNoLimitOfItsOwn()
    {
        var run = ClientRun.Of([Node.Address, "test", "follow"], Clock);
        await Started.Task;
        Clock.Advance(TimeSpan.FromHours(24));
        await Feed.Writer.WriteAsync("still here");
        Feed.Writer.Complete();

        Assert.Equal(new(0, "still here\n", ""), await run);
    }

    [Fact]
    public async Task ANodeThatGoesAwayDuringACommandIsAFailureThatSaysSo()
    {
        var run = ClientRun.Of($"{Node.Address} test follow");
        await Started.Task;
        var stop = Node.StopAsync();

        var ended = await run;
        await stop;
        Assert.Equal((1, ""), (ended.ExitCode, ended.Output));
        Assert.Equal("pbm: The node is stopping.\n", ended.Error);
    }

    [Fact]
    public async Task AHandlerThatThrowsFailsTheCommandAndNotTheSession()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(new CommandRequest("test", "break", [], false));
        var failed = await client.ReceiveAsync<CommandFailed>();
        await client.SendAsync(new CommandRequest("test", "many", [new("count", "1")], false));

        Assert.Equal("\"test break\" failed with InvalidDataException: out of\nrange", failed.Text);
        Assert.Equal("line 1", Text(await client.ReceiveAsync<CommandResponse>()));
    }

    [Fact]
    public async Task AFailureOfSeveralLinesIsPrintedInFull() => Assert.Equal(
        new(1, "", "pbm: \"test break\" failed with InvalidDataException: out of\npbm: range\n"),
        await ClientRun.Of($"{Node.Address} test break"));

    [Fact]
    public async Task ALineThatIsTooLongIsCutAndSaysSo() => Assert.Equal(
        new string('x', 8_000) + "... (1 characters cut)\n", (await ClientRun.Of($"{Node.Address} test wide")).Output);

    [Fact]
    public async Task TextThatHasNoUtf8FormDoesNotEndTheSession()
    {
        var run = await ClientRun.Of($"{Node.Address} test halves");

        Assert.Equal(0, run.ExitCode);
        Assert.Equal([new string('x', 7_999) + "\ufffd... (1 characters cut)", "\ufffd"], run.Lines);
    }

    [Fact]
    public async Task WhatATerminalWouldObeyArrivesHarmless() => Assert.Equal(
        ["\\u001b]0;owned\\u0007", "two", "lines"], (await ClientRun.Of($"{Node.Address} test hostile")).Lines);

    [Fact]
    public async Task EveryCommandAnswersInJson()
    {
        Assert.Equal("\"akka://mesh\"\n", (await ClientRun.Of($"{Node.Address} actor system --json")).Output);
        Assert.Equal("{\"a\":1}\n", (await ClientRun.Of($"{Node.Address} test table --json")).Output);
        Assert.Equal("\"a\"\n\"b\"\n", (await ClientRun.Of($"{Node.Address} test node -n a -n b --json")).Output);
    }

    [Fact]
    public async Task ADocumentOfAnyLengthArrivesAsOneLine()
    {
        var run = await ClientRun.Of($"{Node.Address} test long --json");

        Assert.Equal(new string('ж', 100_000), JsonSerializer.Deserialize<string>(Assert.Single(run.Lines)));
    }

    [Fact]
    public async Task ATableIsAlignedAndEndsWhereALineFollows() => Assert.Equal(
        "NODE    COUNT\na           1\nlonger     20\nand so on\n", (await ClientRun.Of($"{Node.Address} test table")).Output);

    [Fact]
    public async Task ASwitchMayBeRepeatedWhereTheCommandSaysSo() => Assert.Equal(
        ["a", "b", "c"], (await ClientRun.Of($"{Node.Address} test node -n a --node b --node=c")).Lines);
}
