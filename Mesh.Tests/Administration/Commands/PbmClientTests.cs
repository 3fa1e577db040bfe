using System.Net;
using System.Net.Sockets;
using Mesh.Tests.Support;

namespace Mesh.Tests.Administration;

/// <summary>The whole path: the client's entry point, a real socket, the node's host, and the palettes that every node has.</summary>
[Fast]
public sealed class PbmClientTests : IAsyncLifetime
{
    private InspectionNode _node = null!;

    public async Task InitializeAsync() => _node = await InspectionNode.StartAsync();

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task ActorSystemPrintsItsAddress() =>
        Assert.Equal(new(0, "akka://mesh\n", ""), await ClientRun.Of($"{_node.Address} actor system"));

    [Fact]
    public async Task ExplainSaysWhereARequestGoesAndWhy()
    {
        var run = await ClientRun.Of($"{_node.Address} mesh explain sessions 10.0.0.1");

        Golden.Is("explain-suspect-owner.txt", run.Output);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.All(run.Lines, line => Assert.InRange(line.Length, 0, 80));
    }

    [Fact]
    public async Task ExplainOfAnUnknownServiceFailsAndNamesThoseThatExist() =>
        (await ClientRun.Of($"{_node.Address} mesh explain session 10.0.0.1")).AssertFailed(
            1, "No member offers", "\"session\"", ": echo, sessions.");

    [Fact]
    public async Task ExplainOfAnEmptyKeyFails() =>
        (await ClientRun.Of([_node.Address, "mesh", "explain", "sessions", ""])).AssertFailed(1, "key is empty", "1 to 1,024 bytes");

    [Fact]
    public async Task ExplainOfAKeyThatIsTooLongFailsAndCountsItsBytes() =>
        (await ClientRun.Of([_node.Address, "mesh", "explain", "sessions", new string('ж', 513)])).AssertFailed(
            1, "key", "1026 bytes", "1 to 1,024 bytes");

    [Theory]
    [InlineData("--", "-d")]
    [InlineData("@file")]
    [InlineData("a b\tc")]
    [InlineData("[::1]:9110")]
    public async Task AKeyMayLookLikeAnythingElse(params string[] key)
    {
        var run = await ClientRun.Of([_node.Address, "mesh", "explain", "sessions", .. key]);

        Assert.Equal($"Request   sessions / {key[^1]}", run.Lines[0]);
    }

    [Fact]
    public async Task AKeyThatWouldSteerTheTerminalIsShownHarmless()
    {
        var run = await ClientRun.Of([_node.Address, "mesh", "explain", "sessions", "\u001b[2J\nforged"]);

        Assert.Equal("Request   sessions / \\u001b[2J\\u000aforged", run.Lines[0]);
    }

    [Fact]
    public Task ALineWithoutMeaningIsAUsageError() => Golden.TableAsync(
        "usage-errors.txt",
        [
            "clster show",
            "actor",
            "actor sytem",
            "actor system now",
            "actor hierarchy -x",
            "actor hierarchy -d 1 -d 2",
            "mesh explain",
            "mesh explain sessions",
            "mesh explain sessions a b",
            "help clster",
            "help actor sytem",
        ],
        async line => (await ClientRun.Of($"{_node.Address} {line}")).ErrorOf(2));

    [Fact]
    public async Task ASwitchWithoutItsValueIsAUsageError() =>
        Assert.Equal(2, (await ClientRun.Of($"{_node.Address} actor hierarchy -d")).ExitCode);

    [Theory]
    [InlineData("node1:0 cluster show", "the port is \"0\"; it must be from 1 to 65535")]
    [InlineData("::1 cluster show", "an IPv6 address must be in brackets")]
    public async Task ABadAddressIsAUsageError(string line, string why)
    {
        var run = await ClientRun.Of(line);

        Assert.Equal((2, ""), (run.ExitCode, run.Output));
        Assert.StartsWith($"pbm: \"{line.Split(' ')[0]}\" is not a valid node address: {why}.", run.Error);
    }

    [Theory]
    [InlineData("--timeout 0")]
    [InlineData("--timeout -1")]
    [InlineData("--timeout soon")]
    [InlineData("--timeout NaN")]
    [InlineData("--timeout 86401")]
    [InlineData("--timeout")]
    [InlineData("--timeout 1 --timeout 2")]
    public async Task ABadTimeoutIsAUsageError(string option)
    {
        var run = await ClientRun.Of($"{_node.Address} actor system {option}");

        Assert.Equal((2, ""), (run.ExitCode, run.Output));
        Assert.StartsWith("pbm: --timeout is ", run.Error);
    }

    [Fact]
    public async Task OptionsOfTheClientMayStandAnywhere()
    {
        Assert.Equal("akka://mesh\n", (await ClientRun.Of($"--timeout 60 {_node.Address} actor system")).Output);
        Assert.Equal("akka://mesh\n", (await ClientRun.Of($"{_node.Address} actor --timeout 60 system")).Output);
        Assert.Equal("akka://mesh\n", (await ClientRun.Of($"{_node.Address} actor system --timeout 60")).Output);
    }

    [Fact]
    public async Task NobodyListeningIsAnErrorOfItsOwn()
    {
        using var taken = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        taken.Bind(new IPEndPoint(IPAddress.Loopback, 0)); // bound, so that nothing else gets it, but not listening

        var run = await ClientRun.Of($"{taken.LocalEndPoint} cluster show");

        Assert.Equal((3, ""), (run.ExitCode, run.Output));
        Assert.Equal($"pbm: Cannot connect to {taken.LocalEndPoint}: Connection refused\n", run.Error);
    }

    [Fact]
    public async Task VersionNeedsNoNode() => Assert.Equal(new(0, $"pbm {Mesh.Primitives.MeshVersion.Current}\n", ""), await ClientRun.Of("--version"));

    [Theory]
    [InlineData("help actor hierarchy")]
    [InlineData("actor hierarchy --help")]
    [InlineData("actor -h hierarchy -d")]
    public async Task HelpOfACommandExplainsItsArguments(string line)
    {
        var run = await ClientRun.Of($"{_node.Address} {line}");

        Golden.Is("help-actor-hierarchy.txt", run.Output);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
    }
}
