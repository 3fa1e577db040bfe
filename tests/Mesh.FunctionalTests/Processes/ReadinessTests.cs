using System.Net;
using System.Text.Json;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

/// <summary><c>/health/ready</c> reports the current state, and never an earlier answer.</summary>
[Collection(nameof(ThreeProcesses))]
public sealed class ReadinessTests(ThreeProcesses three)
{
    [LinuxFact(Requires.Signals)]
    public async Task ANodeThatLosesItsMajorityIsNotReadyAndIsAgainWhenItIsBack()
    {
        var nodes = await three.WholeAsync();
        Assert.Equal((HttpStatusCode.OK, "drain pass, member pass, lease pass, links pass, upstreams pass, store pass"), await AskAsync(nodes));

        var last = (Status: HttpStatusCode.OK, Checks: "");
        await Eventually.Async(
            async () =>
            {
                nodes[0].Freeze(); // repeated, because the system resumes stopped processes when the shell that started the run ends
                nodes[1].Freeze();
                return (last = await AskAsync(nodes)).Status == HttpStatusCode.ServiceUnavailable;
            },
            () => last.Checks,
            Patience);
        nodes[0].Thaw();
        nodes[1].Thaw();

        Mentions.All(last.Checks, "drain pass, member pass, lease fail: no lease", "1 of 3 voters", "Start");
        await Eventually.Async(async () => (last = await AskAsync(nodes)).Status == HttpStatusCode.OK, () => last.Checks, Patience);
        Assert.Equal("drain pass, member pass, lease pass, links pass, upstreams pass, store pass", last.Checks);
    }

    private static async Task<(HttpStatusCode Status, string Checks)> AskAsync(NodeProcesses nodes)
    {
        using var answer = await nodes.Http.GetAsync(new Uri(nodes[2].Gateway, "/health/ready"));
        var body = JsonElement.Parse(await answer.Content.ReadAsStringAsync());
        return (answer.StatusCode, string.Join(", ", body.GetProperty("checks").EnumerateArray().Select(Text)));
    }

    private static string Text(JsonElement check) =>
        $"{check.GetProperty("name").GetString()} {check.GetProperty("status").GetString()}"
        + (check.TryGetProperty("reason", out var reason) ? $": {reason.GetString()}" : "");
}
