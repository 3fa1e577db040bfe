using System.Text.Json;
using Mesh.Tests.Layers;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Forwarding;

public sealed class StoreTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("mesh-store-");

    [Fact]
    public async Task WhatWasRegisteredIsThereWhenAllNodesWereStopped()
    {
        var hocon = $"mesh.http.store = \"{_directory.FullName.EscapeForHocon()}\"";
        await using (var cluster = await ForwardingCluster.StartAsync(servers: 2, hocon: hocon))
        {
            Assert.True((await cluster.PutAsync("/v1/upstreams/orders", """{ "key": "cookie sid" }""")).IsSuccessStatusCode);
            Assert.True((await cluster.Gateway.DeleteAsync("/v1/upstreams/orders/instances/b")).IsSuccessStatusCode);
        }

        await using var again = await ForwardingCluster.StartAsync(hocon: hocon);
        var registry = again.Nodes.Nodes[0].Upstreams;
        await Eventually.Async(() => registry.IsLoaded, () => "the upstreams are not loaded", Patience);

        var document = await again.Gateway.GetFromJsonAsync<JsonElement>("/v1/upstreams/orders");
        Assert.Equal("cookie sid", document.GetProperty("key").GetString());
        Assert.Equal(
            "a", Assert.Single(document.GetProperty("instances").EnumerateArray().Select(instance => instance.GetProperty("id").GetString())));
    }

    /// <summary>The files name the type and the assembly of their entries.</summary>
    [Fact]
    public async Task Files_OfAnEarlierRelease_AreRead()
    {
        foreach (var file in new DirectoryInfo(Path.Combine(SourceUses.Repository, "tests/StoredData/0.9.0/fixtures/upstreams")).GetFiles())
        {
            file.CopyTo(Path.Combine(_directory.FullName, file.Name));
        }

        await using var cluster = await ForwardingCluster.StartAsync(hocon: $"mesh.http.store = \"{_directory.FullName.EscapeForHocon()}\"");

        Assert.Equal("http://127.0.0.36:36010", (await cluster.InstanceAsync("bank1", "front")).GetProperty("address").GetString());
    }

    public void Dispose() => _directory.Delete(recursive: true);
}
