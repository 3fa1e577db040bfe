using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Mesh.Faults.Networks;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Monitoring;

/// <summary>
/// A Prometheus of a scenario's own, with the rules of <c>samples/Observability</c>. It looks each second, and alerts fire after one second in
/// the place of their <c>for</c>.
/// </summary>
internal sealed partial class PrometheusServer : IAsyncDisposable
{
    private static readonly TimeSpan StartsWithin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(250);

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(10) };
    private readonly Uri _address;
    private readonly ChildProcess _process;

    private PrometheusServer(Uri address, ChildProcess process) => (_address, _process) = (address, process);

    /// <summary>Whether this machine has Prometheus.</summary>
    internal static bool IsInstalled => File.Exists("/usr/bin/prometheus");

    /// <summary>The names of all alerts.</summary>
    internal static IEnumerable<string> Alerts => Directory.EnumerateFiles(Rules, "*.yml")
        .SelectMany(File.ReadLines)
        .Select(line => Alert().Match(line))
        .Where(match => match.Success)
        .Select(match => match.Groups[1].Value);

    private static string Rules => Path.Combine(AppContext.BaseDirectory, "rules");

    /// <summary>Starts it, and waits until it answers.</summary>
    /// <param name="folder">The folder for its files.</param>
    /// <param name="address">Where it listens.</param>
    /// <param name="nodes">The nodes that it asks for their metrics.</param>
    internal static async Task<PrometheusServer> StartAsync(string folder, NodeAddress address, IEnumerable<FaultyNode> nodes)
    {
        folder = Directory.CreateDirectory(Path.Combine(folder, "prometheus")).FullName;
        foreach (var file in Directory.EnumerateFiles(Rules, "*.yml"))
        {
            var rules = await File.ReadAllTextAsync(file).ConfigureAwait(false);
            await File.WriteAllTextAsync(Path.Combine(folder, Path.GetFileName(file)), For().Replace(rules, "for: 1s")).ConfigureAwait(false);
        }

        var settings = Path.Combine(folder, "prometheus.yaml");
        await File.WriteAllTextAsync(settings, $$"""
            global: { scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s }
            rule_files: ["*.yml"]
            scrape_configs:
              - job_name: mesh
                static_configs: [{ targets: ["{{string.Join("\", \"", nodes.Select(node => node.Address.Gateway.Authority))}}"] }]
            """).ConfigureAwait(false);
        var server = new PrometheusServer(address.Gateway, ChildProcess.Start(
            new ProcessStartInfo("prometheus", [
                $"--config.file={settings}", $"--storage.tsdb.path={Path.Combine(folder, "data")}", $"--web.listen-address={address.Gateway.Authority}",
            ]),
            Path.Combine(folder, "prometheus.log")));
        if (await server.WaitAsync("vector(1)", StartsWithin).ConfigureAwait(false) is null)
        {
            await server.DisposeAsync().ConfigureAwait(false);
            throw new InvalidOperationException($"Prometheus does not answer: see {folder}");
        }

        return server;
    }

    /// <summary>Waits until an alert has fired since a moment.</summary>
    /// <returns>How long after that moment this was seen; null if it did not fire in time.</returns>
    internal async Task<TimeSpan?> FiresAsync(string alert, long since, TimeSpan patience)
    {
        while (Monotonic.Duration(Monotonic.Now - since) is var time && time < patience)
        {
            var seconds = Math.Max(1, (int)time.TotalSeconds);
            if (await HasAsync(string.Create(
                CultureInfo.InvariantCulture, $"count_over_time(ALERTS{{alertname=\"{alert}\",alertstate=\"firing\"}}[{seconds}s])")).ConfigureAwait(false))
            {
                return time;
            }

            await Task.Delay(Look).ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>Waits until an expression has a result.</summary>
    /// <returns>How long it took; null if it had none in time.</returns>
    internal async Task<TimeSpan?> WaitAsync(string expression, TimeSpan patience)
    {
        var began = Monotonic.Now;
        while (!await HasAsync(expression).ConfigureAwait(false))
        {
            if (Monotonic.Duration(Monotonic.Now - began) > patience)
            {
                return null;
            }

            await Task.Delay(Look).ConfigureAwait(false);
        }

        return Monotonic.Duration(Monotonic.Now - began);
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync().ConfigureAwait(false);
        _http.Dispose();
    }

    private async Task<bool> HasAsync(string expression)
    {
        try
        {
            var answer = await _http.GetStringAsync(new Uri(_address, $"/api/v1/query?query={Uri.EscapeDataString(expression)}")).ConfigureAwait(false);
            using var document = JsonDocument.Parse(answer);
            return document.RootElement.GetProperty("data").GetProperty("result").GetArrayLength() > 0;
        }
        catch (Exception fault) when (HttpFaults.IsUnanswered(fault))
        {
            return false;
        }
    }

    [GeneratedRegex(@"^ *- alert: (\w+)$")]
    private static partial Regex Alert();

    [GeneratedRegex(@"\bfor: \w+")]
    private static partial Regex For();
}
