using Mesh.Browser.Scenarios;
using Mesh.Browser.Views;
using Microsoft.Playwright;

using var playwright = await Playwright.CreateAsync();
await using var browser = await Chromium.LaunchAsync(playwright);
switch (args)
{
    case ["screenshots", var folder]:
        await Screenshots.TakeAsync(browser, folder);
        return 0;
    case ["run"]:
        var report = new Report();
        await AccessibilityScenario.RunAsync(browser, report);
        await SignInScenario.RunAsync(browser, report);
        await StoredStateScenario.RunAsync(browser, report);
        await WorkflowScenario.RunAsync(browser, report);
        await LiveNodesScenario.RunAsync(browser, report);
        report.Tell();
        return report.ExitCode;
    case ["state", var folder]:
        var ofState = new Report();
        await StoredStateScenario.RunAsync(browser, ofState, folder);
        ofState.Tell();
        return ofState.ExitCode;
    case ["workflows", var folder]:
        var ofWorkflows = new Report();
        await WorkflowScenario.RunAsync(browser, ofWorkflows, folder);
        ofWorkflows.Tell();
        return ofWorkflows.ExitCode;
    case ["shop", var project]:
        var ofShop = new Report();
        await LiveOrdersScenario.RunAsync(browser, ofShop, Path.GetFullPath(project));
        ofShop.Tell();
        return ofShop.ExitCode;
    default:
        Console.Error.WriteLine("usage: run | screenshots FOLDER | state FOLDER | workflows FOLDER | shop PROJECT-FOLDER");
        return 64;
}
