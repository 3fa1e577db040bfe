using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.FunctionalTests.Processes;

/// <summary>Voters that change while the cluster runs, and a majority that is lost. Nodes that end are started again, as in a deployment.</summary>
public sealed class VotersTests(ITestOutputHelper output) : IAsyncLifetime, IDisposable
{
    private const int Callers = 8;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly NodePorts[] _ports = [.. Enumerable.Range(0, 5).Select(_ => NodePorts.Free())];
    private readonly NodeProcess?[] _nodes = new NodeProcess?[5];
    private readonly HttpClient _http = new();
    private readonly TemporaryFile _settings = new("mesh.drain.announce = 0ms");
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly int[] _answers = new int[Callers];
    private volatile bool _isStarting;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes.OfType<NodeProcess>())
        {
            await node.DisposeAsync();
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        _settings.Dispose();
    }

    [Fact]
    public async Task ThreeVotersBecomeFiveAndThreeAgainUnderLoadWithAKillAtEachStep()
    {
        await StartAsync(0, 1, 2, 3, 4);
        using var stop = new CancellationTokenSource();
        var failed = new ConcurrentQueue<string>();
        var callers = Enumerable.Range(0, Callers).Select(caller => CallAsync(caller, failed, stop.Token)).ToArray();

        await ChangeAsync("add node4", victim: 2);
        await ChangeAsync("add node5", victim: 1);
        Assert.Contains("5 of 5 voters answer. A quorum requires 3.", await VotersAsync(), StringComparison.Ordinal);
        var members = await _http.GetFromJsonAsync<JsonElement>(new Uri(_nodes[4]!.Gateway, "/v1/members"));
        Assert.All(members.GetProperty("members").EnumerateArray(), member => Assert.True(member.GetProperty("voter").GetBoolean()));

        await _nodes[1]!.KillAsync(); // two of the three that were configured
        await OthersAnswerForAsync("node2"); // a request that loses two connections is not sent again, since it may be what ends its nodes
        await _nodes[2]!.KillAsync();
        await Eventually.Async(
            async () => (await _nodes[0]!.MembersAsync(_http)).Up.SequenceEqual(["node1", "node4", "node5"]), () => _nodes[0]!.Output, Patience);
        await Eventually.Async(() => _nodes[0]!.IsReadyAsync(_http), () => _nodes[0]!.Output, Patience);
        Log("node1, node4 and node5 go on without node2 and node3");
        await StartAsync(1, 2);

        await ChangeAsync("remove node5", victim: 3);
        await ChangeAsync("remove node4", victim: 4);
        Assert.Contains("3 of 3 voters answer. A quorum requires 2.", await VotersAsync(), StringComparison.Ordinal);

        await stop.CancelAsync();
        await Task.WhenAll(callers);
        Log($"{_answers.Sum()} requests were answered, {failed.Count} failed");
        Assert.True(failed.IsEmpty, string.Join('\n', failed));
    }

    [Fact]
    public async Task Survivor_AfterQuorumLoss_ResumesWithTheRecoverCommand()
    {
        await StartAsync(0, 1, 2, 3);
        var early = await ClientRun.Of($"{_nodes[0]!.Pbm} mesh voters recover --yes");
        early.AssertFailed(1, "majority of the voters answers", "add, remove or replace");

        await Task.WhenAll(_nodes[1]!.KillAsync(), _nodes[2]!.KillAsync());
        Assert.Equal(ExitCode.Removed, await _nodes[0]!.EndedAsync(Patience));
        Assert.Equal(ExitCode.Removed, await _nodes[3]!.EndedAsync(Patience));
        Log("both survivors have ended with 70");
        await RunsAsync(0);
        await RunsAsync(3);
        await Eventually.Async(
            async () => (await ClientRun.Of($"{_nodes[0]!.Pbm} cluster status")).Error.Contains("1 of 3 voters are available", StringComparison.Ordinal),
            () => _nodes[0]!.Output,
            Patience);

        var asked = await ClientRun.Of($"{_nodes[0]!.Pbm} mesh voters recover");
        Assert.Equal(1, asked.ExitCode);
        Mentions.All(asked.Error, "only voter", $"without {_nodes[1]!.Address}, {_nodes[2]!.Address}.");
        var done = await ClientRun.Of($"{_nodes[0]!.Pbm} mesh voters recover --yes");
        Assert.Equal((0, ""), (done.ExitCode, done.Error));
        Assert.Equal(ExitCode.Removed, await _nodes[0]!.EndedAsync(Patience));
        await StartAsync(0, 3);
        Log("node1 and node4 are a cluster again");

        await StartAsync(1); // it is not lost after all, and learns who votes
        Assert.Contains("1 of 1 voters answer. A quorum requires 1.", await VotersAsync(), StringComparison.Ordinal);
        var added = await ClientRun.Of($"{_nodes[0]!.Pbm} mesh voters add node4");
        Assert.Equal((0, ""), (added.ExitCode, added.Error));
    }

    private async Task ChangeAsync(string change, int victim)
    {
        var changed = ClientRun.Of($"{_nodes[0]!.Pbm} mesh voters {change}");
        await _nodes[victim]!.KillAsync();
        var run = await changed;
        Log($"\"{change}\" while {_nodes[victim]!.Name} was killed: {string.Join(" ", run.Lines.Take(1))}{run.Error}");
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        await StartAsync(victim);
    }

    private async Task<string> VotersAsync()
    {
        var text = "";
        await Eventually.Async(
            async () => !(text = string.Join('\n', (await ClientRun.Of($"{_nodes[0]!.Pbm} mesh voters")).Lines)).Contains("silent", StringComparison.Ordinal),
            () => text,
            Patience);
        return text;
    }

    /// <summary>Starts those of these nodes that do not run, and completes when they are ready.</summary>
    private async Task StartAsync(params int[] nodes)
    {
        _isStarting = true;
        await Eventually.Async(
            async () =>
            {
                foreach (var node in nodes)
                {
                    await RunsAsync(node);
                }

                foreach (var node in nodes)
                {
                    if (_nodes[node]!.HasEnded || !await _nodes[node]!.IsReadyAsync(_http))
                    {
                        return false;
                    }
                }

                return true;
            },
            () => string.Join('\n', nodes.Select(node => _nodes[node]?.Output)),
            Patience);
        _isStarting = false;
    }

    private async Task RunsAsync(int node)
    {
        if (_nodes[node] is not { HasEnded: false })
        {
            if (_nodes[node] is { } ended)
            {
                await ended.DisposeAsync();
            }

            _nodes[node] = NodeProcess.Start(
                $"node{node + 1}", _ports[node], _ports.Take(3), "--config", NodeProcesses.Usual, "--config", _settings.Path);
        }
    }

    /// <summary>Completes when node1 has lost its connection to a node, and each request that was in flight then has been answered.</summary>
    private async Task OthersAnswerForAsync(string killed)
    {
        await Eventually.Async(
            async () => (await _http.GetFromJsonAsync<JsonElement>(new Uri(_nodes[0]!.Gateway, "/v1/members"))).GetProperty("members").EnumerateArray()
                .All(member => member.GetProperty("name").GetString() != killed || !member.GetProperty("connected").GetBoolean()),
            () => _nodes[0]!.Output,
            Patience);
        var before = _answers.ToArray();
        await Eventually.Async(
            () => Task.FromResult(_answers.Zip(before).All(answers => answers.First > answers.Second)), () => string.Join(' ', _answers), Patience);
    }

    private async Task CallAsync(int caller, ConcurrentQueue<string> failed, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            using var payload = new StringContent("hello");
            payload.Headers.Add("Mesh-Idempotent", "true");
            payload.Headers.Add("Mesh-Deadline-Ms", "30000"); // a busy machine may be slow, but must not lose a request
            using var answer = await _http.PostAsync(
                new Uri(_nodes[0]!.Gateway, $"v1/services/echo/{caller}-{_answers[caller] % 100}"), payload, CancellationToken.None);
            if (!answer.IsSuccessStatusCode)
            {
                failed.Enqueue($"{_watch.Elapsed.TotalSeconds:0.0} s: {answer.StatusCode} {await answer.Content.ReadAsStringAsync(CancellationToken.None)}");
            }

            Interlocked.Increment(ref _answers[caller]);

            // While nodes start, the full load would take the processors from them. It is back within 5 ms of their being ready.
            var pauses = 0;
            do
            {
                await Task.Delay(5, CancellationToken.None);
            }
            while (_isStarting && ++pauses < 20);
        }
    }

    private void Log(string text) => output.WriteLine($"{_watch.Elapsed.TotalSeconds:0.0} s: {text}");
}
