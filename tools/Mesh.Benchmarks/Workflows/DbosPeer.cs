using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Mesh.Benchmarks.Contenders.Postgres;
using Npgsql;

namespace Mesh.Benchmarks.Workflows;

/// <summary>DBOS in a Node.js process, with its caller in that process and a database of its own.</summary>
internal sealed class DbosPeer : IDisposable
{
    private readonly ClusterDatabase _database = new("dbos");
    private readonly Process _process;

    /// <param name="folder">A folder whose <c>node_modules</c> has the package <c>@dbos-inc/dbos-sdk</c>.</param>
    public DbosPeer(DirectoryInfo folder)
    {
        var modules = Path.Combine(folder.FullName, "node_modules");
        Version = JsonElement.Parse(File.ReadAllText(Path.Combine(modules, "@dbos-inc/dbos-sdk/package.json"))).GetProperty("version").GetString()!;
        var address = new NpgsqlConnectionStringBuilder(_database.ConnectionString);
        var script = Path.Combine(AppContext.BaseDirectory, "Workflows/dbos.js");
        _process = Process.Start(new ProcessStartInfo("node", [script, $"postgresql://{address.Username}@{address.Host}:{address.Port}/{address.Database}"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["NODE_PATH"] = modules, ["DO_NOT_TRACK"] = "1" },
        })!;
    }

    public string Version { get; }

    public async Task<LoadResult> MeasureAsync(int inFlight, double seconds)
    {
        await _process.StandardInput.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"{inFlight} {seconds}"));
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.Split(' ') is ["RESULT", var perSecond, var median])
            {
                return new(double.Parse(perSecond, CultureInfo.InvariantCulture), double.Parse(median, CultureInfo.InvariantCulture));
            }
        }

        throw new InvalidOperationException("DBOS has exited without a result.");
    }

    public void Dispose()
    {
        _process.StandardInput.Close();
        if (!_process.WaitForExit(TimeSpan.FromSeconds(10)))
        {
            _process.Kill();
        }

        _process.Dispose();
        _database.Dispose();
    }
}

/// <summary>The throughput and the median latency of a closed loop of workflows.</summary>
internal sealed record LoadResult(double PerSecond, double MedianMilliseconds);
