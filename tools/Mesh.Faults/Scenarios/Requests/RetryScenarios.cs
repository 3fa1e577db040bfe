using System.Globalization;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Callers that send a request again.</summary>
internal static class RetryScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("44", "callers send each request three times under one id", Tier.Change, Needs.Processes, ThreeTimesAsync)
        {
            IsShort = true,
        },
    ];

    private static async Task ThreeTimesAsync(ScenarioContext context)
    {
        const int Requests = 200;
        const long First = 999_000_000;
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo");
        await context.RecordBaselineAsync(cluster);

        var replied = 0;
        for (var number = First; number < First + Requests; number++)
        {
            // Twice at the same time through two gateways, and once more when both have ended.
            var both = await Task.WhenAll(SendAsync(context, cluster[1], number), SendAsync(context, cluster[2], number));
            var third = await SendAsync(context, cluster[3], number);
            replied += both.Append(third).All(said => said.Outcome == OutcomeNames.Replied) ? 1 : 0;
        }

        var runs = ScenarioContext.Executions(cluster)
            .Where(run => run.What == RecordedEvent.Start && run.Service == "effect")
            .CountBy(run => run.Number)
            .ToArray();
        var history = await load.EndAsync();
        context.Promise("each request runs once", runs.Length == Requests && runs.All(run => run.Value == 1),
            $"{runs.Length} ran, {runs.Count(run => run.Value > 1)} of them more than once");
        context.Promise("each caller has its reply", replied == Requests, $"{replied} of {Requests}");
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task<GatewayResponse> SendAsync(ScenarioContext context, FaultyNode through, long number)
    {
        var text = number.ToString(CultureInfo.InvariantCulture);
        using var request = new HttpRequestMessage(
            HttpMethod.Post, new Uri(through.Address.Gateway, $"/v1/services/effect/key-{text}"))
        {
            Content = new StringContent(text),
        };
        request.Headers.Add("Mesh-Request-Id", $"thrice-{text}");
        using var response = await context.Http.SendAsync(request);
        return await GatewayResponse.OfAsync(response, CancellationToken.None);
    }
}
