using System.Text.Json;
using Mesh.Browser.Samples;
using Mesh.Browser.Scenarios;
using Mesh.Browser.Views;
using Mesh.Tests.Support;
using Microsoft.Playwright;

if (args is ["replica", var description]) // a replica that a scenario can kill
{
    await JsonSerializer.Deserialize<ReplicaApp>(description)!.Build(BalancedReplicas.AddEverything, new()).RunAsync();
    return 0;
}

using var playwright = await Playwright.CreateAsync();
await using var browser = await Chromium.LaunchAsync(playwright);
switch (args)
{
    case ["failover-screenshot", var folder]:
        await new Screenshots(browser, folder).TakeFailoverAsync();
        return 0;
    case ["background-screenshots", var folder, var text] when uint.TryParse(text, out var minutes):
        await new Screenshots(browser, folder).TakeBackgroundWorkAsync(TimeSpan.FromMinutes(minutes));
        return 0;
    case ["run"]:
        var report = new Report();
        await AccessibilityScenario.RunAsync(browser, report);
        await SignInScenario.RunAsync(browser, report);
        await StoredStateScenario.RunAsync(browser, report);
        await using (var work = await SampleWork.StartAsync(DashboardGateway.Tokens))
        {
            await WorkflowScenario.RunAsync(browser, report, work.Host);
            await BackgroundScenario.RunAsync(browser, report, work);
        }

        await LoadBalancerScenario.RunAsync(browser, report);
        await FormScenario.RunAsync(browser, report);
        await LiveNodesScenario.RunAsync(browser, report);
        await SeedOutageScenario.RunAsync(browser, report);
        await ReplicaOutageScenario.RunAsync(browser, report);
        report.Tell();
        return report.ExitCode;
    case ["state", var folder]:
        var ofState = new Report();
        await StoredStateScenario.RunAsync(browser, ofState, folder);
        ofState.Tell();
        return ofState.ExitCode;
    case ["workflows", var folder]:
        var ofWorkflows = new Report();
        await using (var work = await SampleWork.StartAsync(DashboardGateway.Tokens))
        {
            await WorkflowScenario.RunAsync(browser, ofWorkflows, work.Host, folder);
        }

        ofWorkflows.Tell();
        return ofWorkflows.ExitCode;
    case ["background", var folder]:
        var ofBackground = new Report();
        await using (var work = await SampleWork.StartAsync(DashboardGateway.Tokens))
        {
            await BackgroundScenario.RunAsync(browser, ofBackground, work, folder);
        }

        ofBackground.Tell();
        return ofBackground.ExitCode;
    case ["balanced", var folder]:
        var ofBalanced = new Report();
        await LoadBalancerScenario.RunAsync(browser, ofBalanced, folder);
        ofBalanced.Tell();
        return ofBalanced.ExitCode;
    case ["forms", var folder]:
        var ofForms = new Report();
        await FormScenario.RunAsync(browser, ofForms, folder);
        ofForms.Tell();
        return ofForms.ExitCode;
    case ["outages"]:
        var ofOutages = new Report();
        await SeedOutageScenario.RunAsync(browser, ofOutages);
        await ReplicaOutageScenario.RunAsync(browser, ofOutages);
        ofOutages.Tell();
        return ofOutages.ExitCode;
    case ["shop", var project]:
        var ofShop = new Report();
        await LiveOrdersScenario.RunAsync(browser, ofShop, Path.GetFullPath(project));
        ofShop.Tell();
        return ofShop.ExitCode;
    default:
        Console.Error.WriteLine(
            "usage: run | failover-screenshot FOLDER | background-screenshots FOLDER MINUTES | state FOLDER | workflows FOLDER"
            + " | background FOLDER | balanced FOLDER | forms FOLDER | outages | shop PROJECT-FOLDER");
        return 64;
}
