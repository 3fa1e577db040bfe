using System.Text.Json;
using Mesh.Faults.Monitoring;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>A cluster that is broken and repaired to raise one alert after the other.</summary>
internal sealed class AlertStage
{
    private const double FiresWithin = 120;
    private const double HealsWithin = 120;

    private readonly ScenarioContext _context;
    private readonly Cluster _cluster;
    private readonly PrometheusServer _prometheus;
    private readonly HashSet<string> _raised = [];
    private volatile FaultyNode[] _down = [];

    internal AlertStage(ScenarioContext context, Cluster cluster, PrometheusServer prometheus)
    {
        (_context, _cluster, _prometheus) = (context, cluster, prometheus);
        context.Supervise(cluster, node => _down.Contains(node));
    }

    /// <summary>Waits until no alert fires, apart from that of starved nodes: they share this machine with whatever else it does.</summary>
    internal async Task BeginAsync() => _context.Promise(
        "no alert fires in a healthy cluster",
        FiresWithin,
        await _prometheus.WaitAsync(
            $"(sum(up) == {_cluster.Nodes.Length}) and on () absent_over_time(ALERTS{{alertname!=\"MeshNodeStarved\",alertstate=\"firing\"}}[5s])",
            TimeSpan.FromSeconds(FiresWithin)));

    /// <summary>Breaks something, waits until each of these alerts has fired, and repairs it.</summary>
    /// <param name="fault">What is broken, in a few words.</param>
    /// <param name="alerts">The alerts of Prometheus.</param>
    /// <param name="breakAsync">Breaks it.</param>
    /// <param name="repairAsync">Repairs it.</param>
    /// <param name="alarm">The kind of the alarm that a node has to have as well; null for none.</param>
    internal async Task RaiseAsync(string fault, string[] alerts, Func<Task> breakAsync, Func<Task> repairAsync, string? alarm = null)
    {
        var began = Monotonic.Now;
        await breakAsync();
        foreach (var alert in alerts)
        {
            _raised.Add(alert);
            _context.Promise($"{alert}: {fault}", FiresWithin, await _prometheus.FiresAsync(alert, began, TimeSpan.FromSeconds(FiresWithin)));
        }

        if (alarm is not null)
        {
            _context.Promise($"alarm {alarm}: {fault}", FiresWithin, await HasAlarmAsync(alarm, began));
        }

        await repairAsync();
        LetRun();
        if (await _cluster.AgreeWithinAsync(HealsWithin, _cluster.Nodes) is null)
        {
            throw new InvalidOperationException($"The cluster is not well again after \"{fault}\": {_cluster.Seen}");
        }
    }

    /// <summary>Promises that each alert of the rules was raised.</summary>
    internal void PromiseAll()
    {
        var missing = PrometheusServer.Alerts.Except(_raised).ToArray();
        _context.Promise(
            "every alert in the rules was tested",
            missing.Length == 0 && _raised.Count > 0, missing.Length == 0 ? $"{_raised.Count}" : string.Join(", ", missing));
    }

    /// <summary>Kills nodes, which stay down until <see cref="LetRun"/>.</summary>
    internal async Task KillAsync(params FaultyNode[] nodes)
    {
        _down = nodes;
        await Task.WhenAll(nodes.Select(_context.KillAsync));
    }

    /// <summary>Asks a node to end. It stays down until <see cref="LetRun"/>.</summary>
    internal void Terminate(FaultyNode node)
    {
        _down = [node];
        node.Terminate();
    }

    /// <summary>Lets nodes that are down start again.</summary>
    internal void LetRun() => _down = [];

    /// <summary>Sends a request, which must succeed.</summary>
    internal async Task SendAsync(HttpMethod method, FaultyNode node, string path, string? body)
    {
        using var answer = await RequestAsync(method, node, path, body);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Sends a request, whatever becomes of it.</summary>
    internal async Task TryAsync(HttpMethod method, FaultyNode node, string path, string body)
    {
        try
        {
            using var answer = await RequestAsync(method, node, path, body);
        }
        catch (Exception fault) when (HttpFaults.IsUnanswered(fault))
        {
            // that is what the alert is for
        }
    }

    /// <summary>Returns how long after a moment a node reported an alarm; null if none did in time.</summary>
    private async Task<TimeSpan?> HasAlarmAsync(string kind, long since)
    {
        while (Monotonic.Duration(Monotonic.Now - since) is var time && time.TotalSeconds < FiresWithin)
        {
            var members = await Task.WhenAll(_cluster.Running.Select(node => node.GetJsonAsync("/v1/members")));
            if (members.OfType<JsonElement>().SelectMany(one => one.GetProperty("alarms").EnumerateArray())
                .Any(alarm => alarm.GetProperty("kind").GetString() == kind))
            {
                return time;
            }

            await _context.DelayAsync(0.25);
        }

        return null;
    }

    private async Task<HttpResponseMessage> RequestAsync(HttpMethod method, FaultyNode node, string path, string? body)
    {
        using var request = new HttpRequestMessage(method, new Uri(node.Address.Gateway, path));
        request.Content = body is null ? null : new StringContent(body);
        return await _context.Http.SendAsync(request);
    }
}
