using System.Diagnostics;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.FunctionalTests.Processes;

/// <summary>Three nodes share a PostgreSQL, and one that owns keys is lost under load.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Reliability", "CA1001", Justification = "DisposeAsync disposes of them.")]
public sealed class TakeoverTests(PostgresServer postgres, ITestOutputHelper output) : IClassFixture<PostgresServer>, IAsyncLifetime
{
    private const int Keys = 12;
    private const string Victim = "node3";

    private readonly HttpClient _http = new() { DefaultRequestHeaders = { { "Mesh-Deadline-Ms", "30000" } } }; // machines may be busy
    private TemporaryFile _settings = null!;
    private NodeProcess[] _nodes = [];

    public async Task InitializeAsync()
    {
        if (PostgresServer.Missing is not null)
        {
            return;
        }

        // Nobody is removed within a request's deadline, however slow the machine is: only a takeover can answer it.
        _settings = new TemporaryFile($"""
            mesh.state.postgres = "{postgres.ConnectionTo("public")}"
            mesh.lease.exit-after = 2m
            akka.cluster.split-brain-resolver.stable-after = 1m
            """);
        NodePorts[] ports = [NodePorts.Free(), NodePorts.Free(), NodePorts.Free()];
        _nodes = [.. ports.Select((own, index) => NodeProcess.StartWithServices($"node{index + 1}", own, ports, "--config", _settings.Path))];
        await Eventually.Async(IsWholeAsync, () => string.Join(Environment.NewLine, _nodes.Select(node => node.Output)), Patience);
    }

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.DisposeAsync();
        }

        _settings?.Dispose();
        _http.Dispose();
    }

    [PostgresFact]
    public async Task TheKeysOfALostOwnerAreAnsweredLongBeforeItIsRemoved()
    {
        await using var load = new VaultLoad(_http, _nodes[0].Gateway, Keys);
        load.Start();
        await Eventually.Async(() => load.Acknowledged > 300, () => $"{load.Acknowledged}: {load.Failed.FirstOrDefault()}", Patience);

        _nodes[2].Freeze();
        await AnsweredByOthersAsync("frozen", number: -1);
        _nodes[2].Thaw();
        await Eventually.Async(IsWholeAsync, () => _nodes[2].Output, Patience);
        Assert.Empty(await load.WrongAsync(_nodes[2].Gateway)); // it has missed nothing

        await _nodes[2].KillAsync();
        await AnsweredByOthersAsync("killed", number: -2);

        await load.StopAsync();
        output.WriteLine($"{load.Acknowledged} additions were answered, the slowest after {load.Longest.TotalSeconds:0.00} s");
        Assert.Empty(load.Failed);
        Assert.Empty(await load.WrongAsync(_nodes[1].Gateway));
    }

    private async Task<bool> IsWholeAsync()
    {
        foreach (var node in _nodes)
        {
            if (!await node.IsReadyAsync(_http) || (await node.RingAsync(_http, "vault")).Members.Length < _nodes.Length)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Completes when all keys of the victim are answered. The ring must not have changed by then.</summary>
    private async Task AnsweredByOthersAsync(string fate, int number)
    {
        var began = Stopwatch.GetTimestamp();
        var owners = await _nodes[0].OwnersAsync(_http, "vault", Enumerable.Range(0, Keys).Select(key => VaultLoad.KeyOf(key, Keys)));
        var lost = owners.Where(owner => owner.Value == Victim).Select(owner => owner.Key).ToArray();
        Assert.NotEmpty(lost);
        await Task.WhenAll(lost.Select(async key =>
        {
            using var answer = await _http.PostAsJsonAsync(new Uri(_nodes[1].Gateway, $"/v1/services/vault/{key}/add"), new { number });
            Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        }));

        output.WriteLine($"{lost.Length} keys of the {fate} node were answered after {Stopwatch.GetElapsedTime(began).TotalSeconds:0.00} s");
        Assert.Contains(Victim, (await _nodes[0].RingAsync(_http, "vault")).Members);
    }
}
