using System.Net.Http.Json;

namespace Mesh.Faults.Scenarios;

/// <summary>Upstreams that are given to the API of a cluster, and looked for later.</summary>
internal sealed class StoredUpstreams(ScenarioContext context, Cluster cluster)
{
    private const int Count = 20;

    private static IEnumerable<int> Numbers => Enumerable.Range(0, Count);

    /// <summary>Gives each upstream one instance. Nothing listens there: it is listed all the same.</summary>
    internal async Task RegisterAsync()
    {
        using var http = new HttpClient(); // the first write of a node takes longer than the context's client waits
        foreach (var number in Numbers)
        {
            var address = new Uri(cluster.Nodes[number % cluster.Nodes.Length].Address.Gateway, PathOf(number));
            using var upstream = await http.PutAsJsonAsync(address, new { check = new { path = "/" } });
            upstream.EnsureSuccessStatusCode();
            using var instance = await http.PutAsJsonAsync($"{address}/instances/{InstanceOf(number)}", new { address = Server });
            instance.EnsureSuccessStatusCode();
        }
    }

    /// <summary>Promises that each node has each of them.</summary>
    internal async Task CheckAsync()
    {
        using var http = new HttpClient();
        var found = 0;
        foreach (var (node, number) in cluster.Nodes.SelectMany(_ => Numbers, (node, number) => (node, number)))
        {
            using var answer = await http.GetAsync(new Uri(node.Address.Gateway, PathOf(number)));
            var json = await answer.Content.ReadAsStringAsync();
            found += answer.IsSuccessStatusCode && json.Contains($"\"id\":\"{InstanceOf(number)}\"", StringComparison.Ordinal) ? 1 : 0;
        }

        var wanted = Count * cluster.Nodes.Length;
        context.Promise("each node has each stored upstream", found == wanted, $"{found} of {wanted}");
    }

    private string Server => context.OwnAddress.Gateway.GetLeftPart(UriPartial.Authority);

    private static string PathOf(int number) => $"/v1/upstreams/kept-{number}";

    private static string InstanceOf(int number) => $"server-{number}";
}
