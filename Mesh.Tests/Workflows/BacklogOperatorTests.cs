using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Mesh.Tests.Dashboard;
using Mesh.Tests.Support;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Workflows;

[MeshService("export")]
internal interface IEndlessExport : IWorkflow<bool>;

/// <summary>The backlog of jobs in <c>pbm</c> and in the dashboard.</summary>
public sealed class BacklogOperatorTests
{
    [Fact]
    public async Task Backlog_MoreJobsThanWorkers_TellsScheduledQueuedAndRunningApart()
    {
        await using var host = await StoredStateHost.StartAsync(
            "mesh.workflows.stop-grace = 0s",
            addServices: mesh => mesh.AddWorkflow<IEndlessExport, EndlessExport>(job => job.MaxConcurrentSteps = 1));
        for (var job = 0; job < 6; job++)
        {
            await host.Services.GetRequiredService<IMesh>().Get<IEndlessExport>($"{job}").StartAsync(job >= 4);
        }

        var browser = host.CreateBrowser();
        await ShowsAsync(async () => (await host.RunPbmAsync("state", "backlog")).Output, "export +2 +3 .* s +0 +- +1");
        await ShowsAsync(async () => (await HtmlPage.GetAsync(browser, "")).Html, "data-label=\"Queued\"[^>]*>3<");
        var export = JsonNode.Parse(await host.GetPbmOutputAsync("state", "backlog", "--json"))!["workflows"]![0]!;
        Assert.Equal((2, 3, 1), ((int)export["scheduled"]!, (int)export["queuedForWorker"]!["count"]!, (int)export["running"]!));
        Mentions.All(await host.GetPbmOutputAsync("workflows", "show", "export", "3"), "queued for a worker");
        Mentions.All((await HtmlPage.GetAsync(browser, "workflows/instance?service=export&key=3")).Text, "queued for a worker");
    }

    private static async Task ShowsAsync(Func<Task<string>> read, string pattern)
    {
        var text = "";
        await Eventually.Async(async () => Regex.IsMatch(text = await read(), pattern), () => text, Patience);
    }

    /// <summary>Holds a worker for ever. If the input is true, it sleeps for a day first.</summary>
    internal sealed class EndlessExport : IWorkflowDefinition<bool>
    {
        public async Task RunAsync(IWorkflowContext context, bool input, CancellationToken cancellationToken)
        {
            if (input)
            {
                await context.SleepAsync("delay", TimeSpan.FromDays(1), cancellationToken);
            }

            await context.StepAsync("export", step => Task.Delay(Timeout.Infinite, step.CancellationToken), cancellationToken);
        }
    }
}
