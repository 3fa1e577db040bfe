using System.Text.Json;
using Mesh.Tests.Support;

namespace Mesh.Tests.Smoke;

/// <summary>Nodes that are killed by SIGKILL while their services store state.</summary>
public sealed class DurableStateTests(PostgresServer postgres) : IClassFixture<PostgresServer>, IDisposable
{
    private const int Keys = 12;

    private readonly HttpClient _http = new() { DefaultRequestHeaders = { { "Mesh-Deadline-Ms", "30000" } } }; // machines may be busy

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Node_KilledAndRestarted_HasEveryAcknowledgedChange()
    {
        var directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
        using var settings = new TemporaryFile($"mesh.state.directory = \"{directory.EscapeForHocon()}\"\nmesh.formation.alone = on");
        var ports = NodePorts.Free();
        await using var load = new VaultLoad(_http, new Uri($"http://127.0.0.1:{ports.Gateway}"), Keys);
        await using (var node = NodeProcess.StartWithVault("node1", ports, [ports], "--config", settings.Path))
        {
            await ReadyAsync(node);
            load.Start();
            await Eventually.Async(() => load.Acknowledged > 300, () => $"{load.Acknowledged}: {load.Failed.FirstOrDefault()}", Patience);
            await node.KillAsync();
        }

        await load.StopAsync();
        await using var next = NodeProcess.StartWithVault("node1", ports, [ports], "--config", settings.Path);
        await ReadyAsync(next);

        Assert.Empty(await load.WrongAsync(next.Gateway));
        Directory.Delete(directory, recursive: true);
    }

    [PostgresFact]
    public Task Owner_KilledWithPostgres_NextOwnerAnswersItsCallers() =>
        KillAnOwnerAsync($"mesh.state.postgres = \"{postgres.ConnectionTo("public")}\"");

    [Fact]
    [Fast]
    public Task Owner_KilledWithTheDefaultStore_NextOwnerAnswersItsCallers() => KillAnOwnerAsync("");

    private async Task KillAnOwnerAsync(string hocon)
    {
        using var settings = new TemporaryFile($"mesh.formation.alone = on\n{hocon}");
        var (one, two) = (NodePorts.Free(), NodePorts.Free());
        await using var survivor = NodeProcess.StartWithVault("node1", one, [one], "--config", settings.Path);
        await ReadyAsync(survivor);
        await using var victim = NodeProcess.StartWithVault("node2", two, [one], "--config", settings.Path);
        await Eventually.Async(
            async () => await victim.IsReadyAsync(_http) && (await survivor.RingAsync(_http, "vault")).Members.Length == 2,
            () => victim.Output,
            Patience);
        var owners = await survivor.OwnersAsync(_http, "vault", Enumerable.Range(0, Keys).Select(number => VaultLoad.KeyOf(number, Keys)));
        Assert.Contains("node2", owners.Values);

        await using var load = new VaultLoad(_http, survivor.Gateway, Keys);
        load.Start();
        await Eventually.Async(() => load.Acknowledged > 300, () => $"{load.Acknowledged}: {load.Failed.FirstOrDefault()}", Patience);
        var first = await AddAsync(survivor, owners.First(owner => owner.Value == "node2").Key, "mine");
        await victim.KillAsync();
        await load.StopAsync(); // each caller waits for its last answer: those of node2's keys until node1 has them

        Assert.Empty(load.Failed);
        Assert.Empty(await load.WrongAsync(survivor.Gateway));
        Assert.Equal(first, await AddAsync(survivor, owners.First(owner => owner.Value == "node2").Key, "mine"));
    }

    private async Task<int> AddAsync(NodeProcess node, string key, string id)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(node.Gateway, $"/v1/services/vault/{key}/add"))
        {
            Content = JsonContent.Create(new { number = -1 }),
        };
        request.Headers.Add("Mesh-Request-Id", id);
        using var answer = await _http.SendAsync(request);
        return JsonSerializer.Deserialize<int>(await answer.Content.ReadAsStringAsync());
    }

    private Task ReadyAsync(NodeProcess node) => Eventually.Async(() => node.IsReadyAsync(_http), () => node.Output, Patience);
}
