using System.Text.Json.Nodes;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>Two nodes that share an SQLite store with the tickets of <see cref="TicketService.SeedAsync"/>.</summary>
public sealed class TicketNodes : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private LedgerNodes _nodes = null!;

    internal IMesh Mesh => _nodes.Services.GetRequiredService<IMesh>();

    public async Task InitializeAsync()
    {
        _nodes = await LedgerNodes.StartAsync(
            2, $"mesh.state.directory = \"{_directory.EscapeForHocon()}\"", mesh => mesh.AddService<ITicket, TicketService>());
        await TicketService.SeedAsync(Mesh);
    }

    public async Task DisposeAsync()
    {
        await _nodes.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>Runs <c>pbm state</c> with the given words.</summary>
    internal Task<ClientRun> RunAsync(params string[] words) => ClientRun.Of([_nodes.Addresses[1], "state", .. words]);

    /// <summary>Returns the output of a <c>pbm state</c> command that must succeed.</summary>
    internal async Task<string> GetOutputAsync(params string[] words)
    {
        var run = await RunAsync(words);
        Assert.True(run is { ExitCode: 0, Error: "" }, $"Exit code {run.ExitCode}: {run.Error}");
        return run.Output;
    }

    internal async Task<JsonNode> GetJsonAsync(params string[] words) => JsonNode.Parse(await GetOutputAsync([.. words, "--json"]))!;

    /// <summary>Returns the keys of a JSON array of items or entries, separated by spaces.</summary>
    internal static string JoinKeys(JsonNode? items) => string.Join(' ', items!.AsArray().Select(item => (string?)item!["key"]));
}
