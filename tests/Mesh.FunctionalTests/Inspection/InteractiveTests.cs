using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Mesh.Inspection;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>pbm as people use it: the real process in a real pseudo-terminal, with a node's real host.</summary>
public sealed class InteractiveTests : IAsyncLifetime
{
    private const string Up = "\u001b[A";
    private const string CtrlC = "\u0003";
    private const string CtrlD = "\u0004";
    private const string CtrlR = "\u0012";

    private readonly string _state = Directory.CreateTempSubdirectory("pbm-").FullName;
    private readonly TaskCompletionSource _cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private InspectionNode _node = null!;

    private string Prompt => $"[{_node.Address}] pbm> ";

    public async Task InitializeAsync()
    {
        _node = await StartNodeAsync(Ports.Free()); // a parallel test could take an ephemeral port while the node restarts
        await ClientRun.Of($"complete -- {_node.Address} mesh explain s"); // compiles the node's part: pbm's wait for completions is short
    }

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_state, recursive: true);
    }

    [LinuxFact(Requires.Programs)]
    public async Task ASessionGreetsCompletesRunsCommandsAndRemembersThem()
    {
        await using (var pbm = PbmInTerminal.Start(_node.Address, _state))
        {
            await pbm.HasLastRowAsync(Prompt);
            Assert.Contains($"successfully connected to [127.0.0.1]:{_node.EndPoint.Port}\n", pbm.Shown);
            Assert.Contains("Commands downloaded from node1. Type `help` to see what's available.\n", pbm.Shown);

            await pbm.TypeAsync("act\tsy\t\r");
            await pbm.ShowsAsync($"{Prompt}actor system\nakka://mesh\n{Prompt.TrimEnd()}");
            await pbm.TypeAsync("mesh explain \t");
            await pbm.ShowsAsync("\necho  sessions\n");
            await pbm.TypeAsync("s\t\t");
            await pbm.ShowsAsync("\nKEY: the key of the request\n");
            await pbm.HasLastRowAsync($"{Prompt}mesh explain sessions ");
            await pbm.TypeAsync("\"a key\"\r");
            await pbm.ShowsAsync("Request   sessions / a key\n");
            await pbm.TypeAsync("exit\r");
            Assert.Equal(0, await pbm.EndedAsync());
            Assert.DoesNotMatch(@"\e\[[0-9;]*m", pbm.Raw); // no colours, because of NO_COLOR
        }

        await using var second = PbmInTerminal.Start(_node.Address, _state);
        await second.HasLastRowAsync(Prompt);
        await second.TypeAsync(Up + Up);
        await second.HasLastRowAsync($"{Prompt}mesh explain sessions \"a key\"");
        await second.TypeAsync(CtrlC);
        await second.HasLastRowAsync(Prompt);
        await second.TypeAsync($"{CtrlR}sys\r");
        await second.ShowsAsync("\nakka://mesh\n");
        await second.TypeAsync(CtrlD);
        Assert.Equal(0, await second.EndedAsync());
        Assert.Equal(
            ["actor system", "mesh explain sessions \"a key\"", "exit", "actor system"],
            await File.ReadAllLinesAsync(Path.Combine(_state, "pbm", "history")));
    }

    [LinuxFact(Requires.Programs)]
    public async Task CtrlCEndsAStreamAndNotTheSession()
    {
        await using var pbm = PbmInTerminal.Start(_node.Address, _state);
        await pbm.HasLastRowAsync(Prompt);
        await pbm.TypeAsync("test stream\r");
        await pbm.ShowsAsync("\nfirst\n");
        await pbm.TypeAsync(CtrlC);
        await pbm.ShowsAsync("interrupted\n");
        await _cancelled.Task;

        await pbm.TypeAsync("actor system\r");
        await pbm.ShowsAsync("\nakka://mesh\n");
    }

    [LinuxFact(Requires.Programs)]
    public async Task AMistakeAndAFailureAreALineEachAndTheSessionGoesOn()
    {
        await using var pbm = PbmInTerminal.Start(_node.Address, _state);
        await pbm.HasLastRowAsync(Prompt);
        await pbm.TypeAsync("clster show\r");
        await pbm.ShowsErrorAsync("Unknown palette \"clster\"", "palettes: actor, background, cluster, log, mesh, state, test, uptime.");
        await pbm.TypeAsync("mesh explain none k\r");
        await pbm.ShowsErrorAsync("No member offers", "\"none\"", ": echo, sessions.");
        await pbm.TypeAsync("127.0.0.1:9 actor system\r");
        await pbm.ShowsErrorAsync("Cannot use the address \"127.0.0.1:9\"");
        await pbm.TypeAsync("help actor\r");
        await pbm.ShowsAsync("\nactor: Inspects the actors of this node.\n");
        await pbm.TypeAsync($"quit\r");
        Assert.Equal(0, await pbm.EndedAsync());
    }

    [LinuxFact(Requires.Programs)]
    public async Task ANodeThatEndsIsToldAndItsSuccessorIsConnectedTo()
    {
        await using var pbm = PbmInTerminal.Start(_node.Address, _state);
        await pbm.HasLastRowAsync(Prompt);
        var (prompt, port) = (Prompt, _node.EndPoint.Port);
        await _node.DisposeAsync();
        await pbm.ShowsAsync($"connection to host terminated.\n{prompt.TrimEnd()}");

        await pbm.TypeAsync("actor system\r");
        await pbm.ShowsAsync($"\npbm: Cannot connect to 127.0.0.1:{port}: Connection refused\n");
        _node = await StartNodeAsync(port);
        await pbm.TypeAsync(Up + "\r");
        await pbm.ShowsAsync($"reconnecting to 127.0.0.1:{port}\nsuccessfully connected to [127.0.0.1]:{port}\n");
        await pbm.ShowsAsync("\nakka://mesh\n");
    }

    [LinuxFact(Requires.Programs)]
    public async Task WithoutANodeThereIsNoSession()
    {
        using var taken = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        taken.Bind(new IPEndPoint(IPAddress.Loopback, 0)); // bound, so that nothing else gets it, but not listening
        await using var pbm = PbmInTerminal.Start($"{taken.LocalEndPoint}", _state);

        Assert.Equal(3, await pbm.EndedAsync());
        Assert.Equal($"pbm: Cannot connect to {taken.LocalEndPoint}: Connection refused", pbm.Shown.Trim());
    }

    [LinuxTheory(Requires.Programs)]
    [InlineData("test stream | head -1", 0, "first\n")]
    [InlineData("actor system >/dev/full", 1, "pbm: Cannot write the output: No space left on device")]
    public async Task Pbm_OutputIsClosedOrFull_Exits(string line, int exitCode, string said)
    {
        var pbm = Path.Combine(AppContext.BaseDirectory, "pbm.dll");
        var script = $"exec 2>&1; set -o pipefail; timeout 60 dotnet \"{pbm}\" {_node.Address} {line}";
        using var shell = Process.Start(new ProcessStartInfo("bash", ["-c", script]) { RedirectStandardOutput = true })!;

        var output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();

        Assert.StartsWith(said, output, StringComparison.Ordinal);
        Assert.Equal(exitCode, shell.ExitCode);
    }

    private Task<InspectionNode> StartNodeAsync(int port) => InspectionNode.StartAsync(
        services => services.AddSingleton(new Palette(
            "test", "What only this test needs.", [new("stream", "A line, and no end.", [], Stream) { Streams = true, Role = PbmRole.Viewer }])),
        port: port);

    private async IAsyncEnumerable<Output> Stream(CommandContext context)
    {
        yield return "first";
        try
        {
            await Task.Delay(Timeout.Infinite, context.Cancellation);
        }
        finally
        {
            _cancelled.TrySetResult();
        }
    }
}
