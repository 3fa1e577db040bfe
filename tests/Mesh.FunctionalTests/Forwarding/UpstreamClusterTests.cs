using System.Net;
using System.Text.Json;
using Akka.Actor;
using Akka.DistributedData;
using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;
using Mesh.Upstreams;

namespace Mesh.FunctionalTests.Forwarding;

public sealed class UpstreamClusterTests
{
    [Fact]
    public async Task WhatOneNodeIsToldAllKnowAndItOutlivesThatNode()
    {
        await using var cluster = await ForwardingCluster.StartAsync(nodes: 3, servers: 2);
        await cluster.PutAsync("/v1/upstreams/orders", """{ "key": "cookie sid", "check": { "interval": "1s" } }""", gateway: 2);
        await using var third = await UpstreamServer.StartAsync("c");
        var stored = "";
        await Eventually.Async( // on a busy machine the others may agree late, and the request is repeated
            async () =>
            {
                using var put = await cluster.PutAsync("/v1/upstreams/orders/instances/c", $$"""{ "address": "{{third.Address}}" }""", gateway: 2);
                return (stored = await put.Content.ReadAsStringAsync()) == """{"stored":"agreed"}""";
            },
            () => stored,
            Patience);
        await cluster.HealthyAsync(3);

        await cluster.Nodes.StopAsync(cluster.Nodes[2]);

        foreach (var gateway in cluster.Gateways.Take(2))
        {
            var document = await gateway.GetFromJsonAsync<JsonElement>("/v1/upstreams/orders");
            Assert.Equal(("cookie sid", 3), (document.GetProperty("key").GetString(), document.GetProperty("instances").GetArrayLength()));
        }
    }

    [Fact]
    public async Task NodesWithoutAGatewayAreNotAskedToAgree()
    {
        await using var cluster = await ForwardingCluster.StartAsync(nodes: 1, others: 2);

        using var put = await cluster.PutAsync("/v1/upstreams/orders/instances/a", """{ "address": "http://127.0.0.1:9" }""");

        Assert.Equal("""{"stored":"agreed"}""", await put.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Nodes_WithoutAGateway_AreNotChosenAsProbers()
    {
        await using var cluster = await ForwardingCluster.StartAsync(
            nodes: 1, servers: 6, others: 2, hocon: "mesh.upstream-defaults.check { probers = 1, interval = 200ms }");

        await Eventually.Async(() => cluster.Servers.All(server => !server.Probes.IsEmpty), () => "some are not probed", Patience);
    }

    [Fact]
    public async Task WhatANodeHasSaidEndsWithItsProcess()
    {
        await using var server = await UpstreamServer.StartAsync("a");
        await using var cluster = await ForwardingCluster.StartAsync(nodes: 1, hocon: "mesh.upstream-defaults.check.interval = 200ms");
        var first = cluster.Nodes[0];
        var second = await cluster.Nodes.AddAsync("node2", $$"""mesh.upstreams.old.instances.a.address = "{{server.Address}}" """);
        server.Health = 500;
        await cluster.PutAsync("/v1/upstreams/orders/instances/a", $$"""{ "address": "{{server.Address}}" }""");
        await Eventually.Async(
            async () => first.Upstreams.View.Find("old") is not null && await VotesOfAsync(first, "node2") is [_, _], () => "nothing is known", Patience);

        await cluster.Nodes.StopAsync(second);
        await Eventually.Async(() => first.Upstreams.Gateways.Count() == 1, () => "its gateway's address is still taken", Patience);
        server.Health = 200;
        await cluster.Nodes.AddAsync("node2");

        await Eventually.Async(() => first.Upstreams.Gateways.Count() == 2, () => "it is not back", Patience);
        await Eventually.Async(() => first.Upstreams.View.Find("old") is null, () => "what it declared is back", Patience);
        await Eventually.Async(async () => await VotesOfAsync(first, "node2") is [], () => "its vote is back", Patience);
    }

    [Fact]
    public async Task AFewNodesProbeAndWhatTheyFindHoldsForAll()
    {
        await using var cluster = await ForwardingCluster.StartAsync(
            nodes: 3, servers: 3, hocon: "mesh.upstream-defaults.check { probers = 1, interval = 200ms }");
        foreach (var server in cluster.Servers)
        {
            Assert.Single(server.Probes);
        }

        cluster.Servers[0].Health = 500;
        await cluster.HealthyAsync(2);
        cluster.Servers[0].Health = 200;
        await cluster.HealthyAsync(3);
    }

    [Fact]
    public async Task ARegistrationWithATimeToLiveNeedsHeartbeats()
    {
        await using var cluster = await ForwardingCluster.StartAsync(nodes: 2, servers: 1);
        await using var server = await UpstreamServer.StartAsync("b");
        var word = $$"""{ "address": "{{server.Address}}", "ttl": "4s" }""";
        var (last, before) = (TimeProvider.System.GetTimestamp(), 0L);
        await cluster.PutAsync("/v1/upstreams/orders/instances/b", word);
        for (var beat = 1; beat <= 12; beat++) // 12 heartbeats of half a second last longer than the time to live
        {
            await Task.Delay(500);
            var instances = await CountAsync(cluster, 1);
            if (beat > 1 && TimeProvider.System.GetElapsedTime(before) < TimeSpan.FromSeconds(4)) // else a busy machine was late
            {
                Assert.Equal(2, instances);
            }

            (before, last) = (last, TimeProvider.System.GetTimestamp());
            await cluster.PutAsync("/v1/upstreams/orders/instances/b", word, gateway: beat % 2);
        }

        await Eventually.Async(
            async () => await CountAsync(cluster, 0) == 1 && await CountAsync(cluster, 1) == 1, () => "still there", Patience);
    }

    [Fact]
    public async Task AnInstanceThatIsRemovedFinishesWhatItHas()
    {
        await using var cluster = await ForwardingCluster.StartAsync(nodes: 2, servers: 2);
        var late = new TaskCompletionSource();
        foreach (var server in cluster.Servers)
        {
            server.Answer = _ => late.Task;
        }

        var under = Enumerable.Range(0, 10).Select(_ => cluster.Gateway.GetAsync("/http/orders/")).ToArray();
        await Eventually.Async(() => cluster.Servers.All(server => !server.Got.IsEmpty), () => "nothing came", Patience);
        Assert.True((await cluster.Gateways[1].DeleteAsync("/v1/upstreams/orders/instances/a")).IsSuccessStatusCode);
        await cluster.HealthyAsync(1);
        late.SetResult();

        Assert.All(await Task.WhenAll(under), response => Assert.Equal(HttpStatusCode.OK, response.StatusCode));
        Assert.Equal(HttpStatusCode.NotFound, (await cluster.Gateway.DeleteAsync("/v1/upstreams/orders/instances/a")).StatusCode);
    }

    [Fact]
    public async Task WhatIsConfiguredIsRemovedThere()
    {
        await using var server = await UpstreamServer.StartAsync("a");
        await using var cluster = await ForwardingCluster.StartAsync(
            nodes: 1, hocon: $$"""mesh.upstreams.orders.instances.a.address = "{{server.Address}}" """);
        await cluster.HealthyAsync(1);

        Assert.Equal(HttpStatusCode.Conflict, (await cluster.Gateway.DeleteAsync("/v1/upstreams/orders/instances/a")).StatusCode);
        Assert.Equal(HttpStatusCode.Conflict, (await cluster.Gateway.DeleteAsync("/v1/upstreams/orders")).StatusCode);

        var registry = cluster.Nodes[0].Upstreams;
        registry.Declare([], registry.Declared.Settings);
        await Eventually.Async(() => registry.View.ByName.Count == 0, () => "still there", Patience);
    }

    [Fact]
    public async Task AFourthInstanceMovesAQuarterOfTheKeysAndNoneBetweenTheOldThree()
    {
        await using var cluster = await ForwardingCluster.StartAsync(
            nodes: 3, servers: 3, hocon: "mesh.upstream-defaults { key = \"header X-Key\", slow-start = 0s }");
        var before = await OwnersAsync(cluster);

        await cluster.AddServerAsync("d");
        await cluster.HealthyAsync(4);
        var after = await OwnersAsync(cluster);

        var moved = before.Zip(after).Where(pair => pair.First != pair.Second).ToArray();
        Assert.All(moved, pair => Assert.Equal("d", pair.Second));
        Assert.InRange(moved.Length / (double)before.Length, 0.25 / 1.24, 0.25 * 1.24);
    }

    /// <summary>
    /// Returns which instance answers for each of many keys, through any gateway. It sends one request at a time: all at once
    /// would make the instances look unhealthy on a busy machine.
    /// </summary>
    private static async Task<string[]> OwnersAsync(ForwardingCluster cluster)
    {
        var owners = new string[500];
        for (var number = 0; number < owners.Length; number++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, "/http/orders/");
            request.Headers.Add("X-Key", $"key-{number}");
            using var response = await cluster.Gateways[number % 3].SendAsync(request);
            owners[number] = await response.Content.ReadAsStringAsync();
        }

        return owners;
    }

    /// <summary>The instances that a node finds suspect, as another one has it in the distributed data.</summary>
    private static async Task<string[]?> VotesOfAsync(TestNode asked, string node) =>
        await asked.System.ActorSelection($"/system/{UpstreamEntry.ReplicatorName}")
            .Ask<IGetResponse>(Dsl.Get(EntryBuckets.OfSuspects(node), ReadLocal.Instance), Patience)
            is GetSuccess { Data: LWWDictionary<string, UpstreamEntry> bucket }
        && bucket.TryGetValue(node, out var entry) ? [.. ((SuspectsEntry)entry).Instances] : null;

    private static async Task<int> CountAsync(ForwardingCluster cluster, int gateway) =>
        (await cluster.Gateways[gateway].GetFromJsonAsync<JsonElement>("/v1/upstreams/orders")).GetProperty("instances").GetArrayLength();
}
