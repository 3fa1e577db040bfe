using System.Collections.Immutable;
using Mesh.Faults.Networks;

namespace Mesh.Faults.HttpCases;

/// <summary>Runs all cases through each proxy, and writes what came beside what is right.</summary>
internal sealed class HttpCaseTable
{
    private readonly List<(CaseProxy Proxy, ImmutableArray<string?> Found)> _columns = [];

    /// <summary>The cases in which another proxy is right, and Mesh is not.</summary>
    internal ImmutableArray<HttpCase> Lost =>
    [
        .. HttpCaseList.All.Where((_, number) => _columns.Any(column => column.Proxy.Name == CaseProxy.Mesh && column.Found[number] is not null)
            && _columns.Any(column => column.Found[number] is null)),
    ];

    /// <summary>Runs all cases through a proxy.</summary>
    /// <param name="proxy">The proxy.</param>
    /// <param name="progress">Receives a line for each case that failed.</param>
    internal async Task AddAsync(CaseProxy proxy, TextWriter progress)
    {
        await using var first = new ScriptedServer();
        await using var second = new ScriptedServer();
        var port = FreePorts.Next();
        await using var running = await proxy.StartAsync(port, [first.Port, second.Port]).ConfigureAwait(false);
        var trial = new HttpTrial(port, [first, second]);
        var found = ImmutableArray.CreateBuilder<string?>();
        foreach (var one in HttpCaseList.All)
        {
            found.Add(await trial.RunAsync(one).ConfigureAwait(false));
            if (found[^1] is { } wrong)
            {
                await progress.WriteLineAsync($"{proxy.Name}, {one}: {wrong}").ConfigureAwait(false);
            }
        }

        _columns.Add((proxy, found.ToImmutable()));
    }

    /// <summary>Returns the table as Markdown.</summary>
    internal IEnumerable<string> Lines() =>
    [
        $"| Case | Source | {string.Join(" | ", _columns.Select(column => column.Proxy.Name))} |",
        $"|---|---|{string.Concat(_columns.Select(_ => "---|"))}",
        .. HttpCaseList.All.Select((one, number) =>
            $"| {one.What} | {one.Source} | {string.Join(" | ", _columns.Select(column => column.Found[number] ?? "✓"))} |"),
        $"| **Correct, out of {HttpCaseList.All.Length}** | | {string.Join(" | ", _columns.Select(column => column.Found.Count(found => found is null)))} |",
    ];
}
