using System.Text.Json.Nodes;
using Akka.Configuration;
using Mesh.FunctionalTests.Inspection;
using Mesh.FunctionalTests.Nodes;
using Mesh.Gateway.Hosting;
using Mesh.Identity;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Gateway;

/// <summary>Two nodes whose gateways require tokens. One node stores tickets and ledgers, and the other offers no service.</summary>
public sealed class QueryCluster : IAsyncLifetime, IDisposable
{
    public const string AllQueries = "mesh.query:*";

    private static readonly string[] Scopes = [AllQueries, "mesh.query:ticket", "mesh.query:ledger", "mesh.invoke:*"];

    private readonly Dictionary<string, string> _tokens = Scopes.ToDictionary(scope => scope, _ => AccessToken.New());
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private readonly HttpClient _http = new() { Timeout = Patience };
    private readonly List<WebApplication> _apps = [];
    private TestCluster _cluster = null!;

    public async Task InitializeAsync()
    {
        var tokens = _tokens.Select((token, number) =>
            $"mesh.access.tokens.c{number} {{ hashes = [\"{AccessToken.HashOf(token.Value)}\"], scopes = [\"{token.Key}\"] }}");
        _cluster = await TestCluster.StartAsync(
            2,
            mesh => mesh.AddService<ITicket, TicketService>().AddService<LedgerNodes.ILedger, LedgerNodes.LedgerService>(),
            string.Join('\n', tokens),
            Build);
        await TicketService.SeedAsync(_cluster[0].Services.GetRequiredService<IMesh>());
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Posts to a path below <c>/v1</c>, checks that both gateways give the same status and code, and returns the answer.</summary>
    internal async Task<(int Status, JsonNode Body)> PostAsync(string path, string body, string scope = AllQueries)
    {
        var direct = await PostAsync(_apps[0], path, body, scope);
        var routed = await PostAsync(_apps[1], path, body, scope);
        Assert.Equal(Summarize(direct), Summarize(routed));
        return routed;

        static string Summarize((int Status, JsonNode Body) answer) => $"{answer.Status} {(answer.Status == 200 ? answer.Body : answer.Body["code"])}";
    }

    /// <summary>Creates a <c>Mesh.Client</c> for the gateway of the node without services.</summary>
    internal ServiceProvider CreateClient()
    {
        var services = new ServiceCollection();
        services.AddMeshClient(client => client.UseGateways(_apps[1].Urls.Single()).UseToken(_tokens[AllQueries]));
        return services.BuildServiceProvider();
    }

    private async Task<(int Status, JsonNode Body)> PostAsync(WebApplication gateway, string path, string body, string scope)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{gateway.Urls.Single()}/v1/{path}") { Content = new StringContent(body) };
        request.Headers.Authorization = new("Bearer", _tokens[scope]);
        using var response = await _http.SendAsync(request);
        return ((int)response.StatusCode, (await response.Content.ReadFromJsonAsync<JsonNode>())!);
    }

    private WebApplication Build(Config config, Action<MeshBuilder> services)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        if (_apps.Count == 0)
        {
            builder.Services.AddMesh(ConfigurationFactory.ParseString($"mesh.state.directory = \"{_directory.EscapeForHocon()}\"").WithFallback(config), services);
        }
        else
        {
            builder.Services.AddMesh(config, _ => { });
        }

        builder.Services.AddMeshGateway(TestGateway.Options());
        _apps.Add(builder.Build().MapMeshGateway());
        return _apps[^1];
    }
}
