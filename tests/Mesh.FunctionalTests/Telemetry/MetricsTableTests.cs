using System.Diagnostics.Metrics;
using System.Text;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Telemetry;

/// <summary><c>docs/reference/metrics.md</c> lists what nodes export, and nothing else.</summary>
public sealed class MetricsTableTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private NodePair _nodes = null!;

    public async Task InitializeAsync() => _nodes = await NodePair.StartAsync($"""
        mesh.state.directory = "{_directory.EscapeForHocon()}"
        mesh.detection.max-doubt = 1 # a node that doubts itself learns no round-trip times, and a busy machine makes it doubt
        """);

    public async Task DisposeAsync()
    {
        await _nodes.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task TheTableIsWhatIsExported()
    {
        await UseEverythingAsync();
        var listed = MetricsTable.Rows().Select(row => row.Metric).ToArray();
        Metric[] exported = [];
        await Eventually.Async( // some are measured later, such as the time that a ping takes
            async () =>
            {
                exported = [.. MetricsText.Metrics(await ScrapeAsync(0))];
                return !Missing().Any();
            },
            () => $"not exported: {string.Join(", ", Missing())}",
            TimeSpan.FromMinutes(1));

        Assert.Equal(
            string.Join('\n', listed.OrderBy(metric => metric.Name, StringComparer.Ordinal)),
            string.Join('\n', exported.OrderBy(metric => metric.Name, StringComparer.Ordinal)));

        IEnumerable<string> Missing() => listed.Select(metric => metric.Name).Except(exported.Select(metric => metric.Name));
    }

    [Fact]
    public void TheUnitsAreThoseOfTheInstruments()
    {
        var units = MetricsTable.Rows().ToDictionary(row => row.Metric.Name, row => row.Unit);
        var wrong = new List<string>();
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, _) =>
            {
                if ((instrument.Meter.Scope == _nodes.Factories[0] && instrument.Meter.Name.StartsWith("Mesh.", StringComparison.Ordinal))
                    || instrument.Meter.Name == "System.Runtime")
                {
                    var name = units.Keys.Single(name => IsNameOf(name, instrument));
                    if (units[name] != instrument.Unit)
                    {
                        wrong.Add($"{name}: {instrument.Unit}");
                    }
                }
            },
        };

        listener.Start();

        Assert.Empty(wrong);
    }

    [Fact]
    public async Task RequestsAreCountedExactlyAtTheNodeOfTheirCaller()
    {
        for (var i = 0; i < 20; i++)
        {
            using var answer = await PostAsync($"v1/services/echo/{i}", "x");
        }

        using var failed = await PostAsync("v1/services/moody/k", "throw", idempotent: true);
        using var refused = await PostAsync("v1/services/moody/k", "malformed");
        using var unknown = await PostAsync("v1/services/nobody-knows-it/k", "x");
        var (first, second) = (await ScrapeAsync(0), await ScrapeAsync(1));

        Assert.Equal(
            (20.0, 1.0, 1.0, 1.0, null),
            (Requests(first, "echo", "replied", "none"),
                Requests(first, "moody", "handler-failed", "handler-threw"),
                Requests(first, "moody", "refused", "malformed"),
                Requests(first, "_other", "rejected", "unknown-service"),
                Requests(second, "echo", "replied", "none")));
        Assert.Equal(
            (20.0, 3.0, 1.0),
            (MetricsText.Value(first, "mesh_attempts_total", Label("service", "echo")),
                MetricsText.Value(first, "mesh_attempts_total", Label("service", "moody")),
                MetricsText.Value(first, "mesh_attempt_followups_total", Label("service", "moody"), Label("step", "retry"), Label("reason", "handler-threw"))));
        Assert.Equal(20.0, Came(first, "echo") + Came(second, "echo"));
        Assert.DoesNotContain("nobody-knows-it", first, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TimersAndTheirTicksAreCounted()
    {
        using var started = await PostAsync("v1/services/metronome/k/start", "{}");
        started.EnsureSuccessStatusCode();

        await Eventually.Async(async () => await SumAsync("mesh_service_timer_ticks_total") >= 2, () => "no ticks", TimeSpan.FromMinutes(1));

        Assert.Equal((1.0, 0.0), (await SumAsync("mesh_service_timers"), await SumAsync("mesh_service_timer_ticks_failed_total")));

        async Task<double?> SumAsync(string metric) =>
            (await Task.WhenAll(ScrapeAsync(0), ScrapeAsync(1))).Sum(text => MetricsText.Value(text, metric, Label("service", "metronome")));
    }

    [Fact]
    public async Task AnsweredAndRefusedQueriesAreCounted()
    {
        using var page = await PostAsync("v1/queries/ticket", "{}");
        using var count = await PostAsync("v1/queries/ticket", """{"count":true}""");
        using var refused = await PostAsync("v1/queries/ticket", """{"orderBy":"title"}""");

        var text = await ScrapeAsync(0);

        Assert.Equal(2, MetricsText.Value(text, "mesh_state_queries_total", Label("service", "ticket")));
        Assert.Equal(1, MetricsText.Value(text, "mesh_state_queries_failed_total", Label("service", "ticket")));
    }

    [Fact]
    public async Task APeerThatHasLeftIsGoneFromTheOutput()
    {
        Assert.Equal(1, MetricsText.Value(await ScrapeAsync(0), "mesh_link_up", Label("peer", "node2")));

        await _nodes.StopLastAsync();
        await _nodes.SeenAsync(1);
        var after = "";
        await Eventually.Async( // links and counts follow the view
            async () => !(after = await ScrapeAsync(0)).Contains("\"node2\"", StringComparison.Ordinal)
                && MetricsText.Value(after, "mesh_membership_changes_total", Label("status", "removed")) == 1,
            () => after,
            TimeSpan.FromMinutes(1));
    }

    private static bool IsNameOf(string name, Instrument instrument) =>
        name.StartsWith(instrument.Name.Replace('.', '_'), StringComparison.Ordinal)
        && name[instrument.Name.Length..] is "" or "_total" or "_seconds" or "_bytes" or "_seconds_total" or "_bytes_total";

    private static string Label(string name, string value) => $"mesh_{name}=\"{value}\"";

    private static double? Requests(string text, string service, string outcome, string reason) =>
        MetricsText.Value(text, "mesh_requests_total", Label("service", service), Label("outcome", outcome), Label("reason", reason));

    private static double? Came(string text, string service) =>
        MetricsText.Value(text, "mesh_service_requests_total", Label("service", service));

    private Task<string> ScrapeAsync(int node) => _nodes.Gateways[node].GetStringAsync("metrics");

    private async Task<HttpResponseMessage> PostAsync(string path, string payload, bool idempotent = false)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = new ByteArrayContent(Encoding.UTF8.GetBytes(payload)) };
        request.Headers.Add("Mesh-Idempotent", idempotent ? "true" : "false");
        return await _nodes.Gateways[0].SendAsync(request);
    }

    /// <summary>Causes everything that is only exported after it has happened.</summary>
    private async Task UseEverythingAsync()
    {
        using var failed = await PostAsync("v1/services/moody/k", "throw", idempotent: true);
        using var forwarded = await _nodes.Gateways[0].GetAsync("http/shop/");
        using var queried = await PostAsync("v1/queries/ticket", "{}");
        for (var key = 0; key < 20; key++) // some are node1's
        {
            using var stored = await PostAsync($"v1/services/vault/{key}/add", """{"number":1}""");
            stored.EnsureSuccessStatusCode();
            using var published = await PostAsync($"v1/services/bell/{key}/ring", """{"tune":"ding"}""");
            published.EnsureSuccessStatusCode();
        }

        await _nodes[0].Services.GetRequiredService<IMesh>()
            .SendAsync(messages => messages.To<Inspection.IBell>("sent").Send(bell => bell.Ring("ding")));
        _nodes[0].Services.GetRequiredService<StoreHealth>().Commits.AddShared("vault", calls: 2); // real sharing depends on timing
        _nodes[0].Services.GetRequiredService<StoreHealth>().RowReads.Add("vault", Mesh.Storage.RowReadOutcome.Read);
        _nodes[0].Services.GetRequiredService<ScheduleReports>().Count("nightly", OccurrenceOutcome.Started, 1);
        _nodes[0].Services.GetRequiredService<DelayCounts>().Add("vault", DelayOutcome.Scheduled);
        _nodes[0].Services.GetRequiredService<JobCounts>().Add("vault", MeshJobState.Succeeded);
        _nodes[0].Runtime.Node.Alarms.Raise("test", "node1", "for the count of alarms");
        GC.Collect();
        try
        {
            throw new InvalidOperationException("for the count of exceptions");
        }
        catch (InvalidOperationException)
        {
        }
    }
}
